package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.Terminal;
import dev.gramme.it.harness.AcknowledgedKey;
import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.LoadPeriod;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.ReadBack;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.tls.CertificateAuthority;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tls.Credentials;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An open cluster of five nodes gets TLS and access keys one node at a time, renews its certificates, and refuses nodes
 * without a certificate of its own, by the steps in docs/operate/security.md. Each request succeeds, if need be at the
 * next node.
 */
@Tag("native-in-ci")
class TlsIT {
    private static final int SOME_REQUESTS = 40;
    private static final int REFUSED = 3;
    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void a_running_cluster_is_secured_and_renews_its_certificates() throws Exception {
        Path certificates = directory.resolve("certificates");
        command("tls", "init", certificates.toString(), "--hosts", "localhost");
        String tls = certificates.resolve("localhost").toString();
        String ca = certificates.resolve("ca.crt").toString();
        String firstKey = Files.writeString(directory.resolve("first.key"), TestNode.SECRET)
                .toString();

        try (TestCluster cluster = TestCluster.start(directory, 5, "--drain-timeout", "1000", "--partitions", "32");
                Load load = Load.start(cluster, "", 6, 40, "open")) {
            load.awaitRequests(SOME_REQUESTS);
            load.period("moving to TLS and keys");
            for (TestNode node : List.copyOf(cluster.nodes())) {
                // The clients of the load stay with the plain port.
                List<String> flags = new ArrayList<>(List.of("--tls", tls, "--first-key-file", firstKey));
                flags.addAll(List.of("--client-ca", ca));
                // When the last node restarts, none without TLS is left, so it takes both steps of the manual at once.
                boolean isLast = node.id().equals("n5");
                flags.addAll(
                        isLast
                                ? List.of("--cluster-key-file", tls + "/cluster.key,derived")
                                : List.of("--plain-bridge", "accept"));
                Place place = new Place(List.of(), node.http(), node.bridge(), node.url()).withTls();
                restart(cluster, node.moveTo(place).with(flags.toArray(String[]::new)));
            }
            TestNode closed = cluster.node("n5");
            assertThat(closed.get("/q/metrics").body()).containsPattern("(?m)^gramme_bridge_plain_connections 0");

            LoadPeriod renewing = load.period("renewing certificates");
            command("tls", "renew", certificates.toString());
            Awaitility.await("all nodes use the new certificates")
                    .atMost(SOON)
                    .until(() -> cluster.nodes().stream()
                            .allMatch(node -> node.log().contains("the new certificates in " + tls + " are in use")));
            load.awaitRequests(SOME_REQUESTS);
            List<AcknowledgedKey> acknowledged = load.stop();
            assertThat(load.wrong()).as(load.table()).isEmpty();
            assertThat(renewing.longestRun()).as(load.table()).isLessThanOrEqualTo(1);

            String url = "https://" + closed.http();
            // On a busy machine the first TLS handshake of a process can take longer than a command waits.
            Awaitility.await("a node answers by https")
                    .atMost(SOON)
                    .untilAsserted(() -> command("status", "--url", url, "--ca", ca, "--key", firstKey));
            assertThat(closed.send("/v1/cluster/status", asked -> asked.setHeader("Authorization", "Bearer x"))
                            .statusCode())
                    .isEqualTo(401);
            assertRefusesRenegotiation(closed);
            command("tls", "client", certificates.toString(), "billing");
            command(
                    "key add billing --bucket bills/a* --right read,write --certificate billing --url %s --ca %s --key %s"
                            .formatted(url, ca, firstKey)
                            .split(" "));
            a_client_is_known_by_its_certificate(
                    cluster.node("n1"), certificates.resolve("clients").resolve("billing"));
            others_are_refused_and_both_sides_say_why(closed, certificates);
            ReadBack.everywhere(cluster.nodes(), acknowledged, "?r=2");
        }
    }

    private static void a_client_is_known_by_its_certificate(TestNode node, Path certificate) {
        String[] url = {"--url", "https://" + node.http(), "--cert", certificate.toString()};
        Awaitility.await("another node knows the key")
                .atMost(SOON)
                .untilAsserted(() -> command("put", "bills", "a1", "paid", url[0], url[1], url[2], url[3]));
        assertThat(Terminal.run("get", "bills", "b1", url[0], url[1], url[2], url[3])
                        .err())
                .contains(
                        "the key billing has the permission read in the bucket bills only for keys that begin with a");
    }

    private void others_are_refused_and_both_sides_say_why(TestNode closed, Path certificates) throws Exception {
        Path ofAnotherCa = directory.resolve("another-ca");
        command("tls", "init", ofAnotherCa.toString(), "--hosts", "localhost");
        Path ofClient = clientCertificate(certificates);
        try (TestNode plain = stranger("x1", closed);
                TestNode foreign = stranger(
                        "x2", closed, "--tls", ofAnotherCa.resolve("localhost").toString());
                TestNode client = stranger("x3", closed, "--tls", ofClient.toString())) {
            assertThat(client.awaitEnd()).isEqualTo(REFUSED);
            assertThat(client.log())
                    .contains("tls.crt can't be used between nodes", "lacks the name gramme://gramme/node");
            Awaitility.await("both sides say why").atMost(SOON).untilAsserted(() -> {
                connectAs(ofClient, closed);
                assertThat(plain.log()).contains("start the other one with --tls");
                assertThat(foreign.log()).contains("no CA in ca.crt vouches for it");
                assertThat(closed.log())
                        .contains("a frame without TLS")
                        .contains("does not accept this node's certificate")
                        .contains("is not for a node of this cluster");
                assertThat(closed.log().lines()).noneMatch(line -> line.startsWith("FORGED"));
            });
        }
    }

    /** Starts a node that looks for the cluster at {@code member}. */
    private TestNode stranger(String id, TestNode member, String... flags) {
        List<String> seeds = List.of("--seeds", member.bridge());
        return new TestNode(id, Place.onLoopback(), directory.resolve(id), directory.resolve(id + ".log"), seeds)
                .with(flags)
                .start();
    }

    /** Makes a certificate by the cluster's CA that is not a node's of this cluster. */
    private Path clientCertificate(Path certificates) throws IOException {
        CertificateAuthority.Issued issued =
                CertificateAuthority.read(certificates).issue("another", List.of("client\nFORGED"), Duration.ofDays(1));
        Path files = Files.createDirectory(directory.resolve("client"));
        Files.writeString(files.resolve("tls.crt"), issued.certificate());
        Files.writeString(files.resolve("tls.key"), issued.key());
        Files.copy(certificates.resolve("ca.crt"), files.resolve("ca.crt"));
        return files;
    }

    /** Otherwise a client could make the node sign again and again on one connection. */
    private static void assertRefusesRenegotiation(TestNode node) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLSv1.2");
        tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        int port = Integer.parseInt(node.http().substring(node.http().lastIndexOf(':') + 1));
        try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.startHandshake();
            assertThatThrownBy(() -> {
                        socket.startHandshake();
                        socket.getInputStream().read();
                    })
                    .isInstanceOf(SSLException.class);
        }
    }

    /** Connects to the bridge as a client that trusts every server. */
    private static void connectAs(Path certificate, TestNode node) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                Credentials.of(CertificateFiles.read(certificate))
                        .options()
                        .getKeyManagerFactory(null)
                        .getKeyManagers(),
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        int port = Integer.parseInt(node.bridge().substring(node.bridge().lastIndexOf(':') + 1));
        try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", port)) {
            assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SSLException.class);
        }
    }

    private static void restart(TestCluster cluster, TestNode node) throws InterruptedException {
        cluster.forget(node);
        assertThat(node.stop()).isIn(0, 143);
        node.start().awaitReady();
        cluster.remember(node);
        Members.awaitAllUp(cluster);
    }

    private static void command(String... words) throws IOException {
        Terminal.Run run = Terminal.run(words);
        assertThat(run.status()).as(run.err()).isZero();
    }
}
