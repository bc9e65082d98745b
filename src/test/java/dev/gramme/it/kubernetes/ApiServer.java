package dev.gramme.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import dev.gramme.testing.FreePorts;
import dev.gramme.testing.KubernetesTools;
import dev.gramme.tls.ClientTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A Kubernetes API server with its etcd and its controller manager. All listen on loopback only. */
final class ApiServer implements AutoCloseable {
    static final String NAMESPACE = "shop";
    static final String CORE = "/api/v1/namespaces/" + NAMESPACE;

    /** Less than a pod waits for an owner that is down, so that a needless wait fails the test. */
    static final Duration PATIENCE = Duration.ofMinutes(8);

    private final Path directory;
    private final KubernetesTools tools;
    private final List<Integer> ports = FreePorts.next(3);
    private final String token = UUID.randomUUID().toString();
    private final List<Process> processes = new ArrayList<>();
    private @Nullable HttpClient client;

    ApiServer(Path directory, KubernetesTools tools) {
        this.directory = directory;
        this.tools = tools;
    }

    void start() throws Exception {
        writeCredentials();
        String etcd = "http://127.0.0.1:" + ports.get(1);
        String peer = "http://127.0.0.1:" + ports.get(2);
        launch(
                "etcd",
                "--data-dir=etcd",
                "--unsafe-no-fsync",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=default=" + peer);
        launch(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port(),
                "--cert-dir=.",
                "--endpoint-reconciler-type=none",
                "--service-cluster-ip-range=10.96.0.0/24",
                "--authorization-mode=RBAC",
                "--token-auth-file=tokens.csv",
                "--service-account-issuer=" + url(),
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key");
        // The server writes its key after its certificate.
        await("the API server's certificate")
                .atMost(PATIENCE)
                .until(() -> Files.exists(directory.resolve("apiserver.key")));
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(ClientTls.context(certificate(), null))
                .build();
        await("the API server")
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> send("GET", "/readyz", "").statusCode() == 200);
        launch(
                "kube-controller-manager",
                "--kubeconfig=" + tools.kubeconfig(),
                "--secure-port=0",
                "--bind-address=127.0.0.1",
                "--leader-elect=false",
                "--controllers=statefulset,disruption,serviceaccount,garbagecollector");
        must("POST", "/api/v1/namespaces", """
                {"metadata": {"name": "%s", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}
                """.formatted(NAMESPACE));
    }

    private void writeCredentials() throws Exception {
        KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
        keys.initialize(2048);
        String key = Base64.getMimeEncoder()
                .encodeToString(keys.generateKeyPair().getPrivate().getEncoded());
        Files.writeString(
                directory.resolve("accounts.key"),
                "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted("PRIVATE KEY", key));
        Files.writeString(directory.resolve("tokens.csv"), token + ",test,test,system:masters\n");
        Files.writeString(tools.kubeconfig(), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
                users: [{name: test, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
                current-context: test
                """.formatted(url(), certificate(), token, NAMESPACE));
    }

    private void launch(String... command) throws IOException {
        processes.add(tools.process(List.of(command))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(command[0] + ".log").toFile())
                .start());
    }

    int port() {
        return ports.getFirst();
    }

    private String url() {
        return "https://127.0.0.1:" + port();
    }

    Path certificate() {
        return directory.resolve("apiserver.crt");
    }

    HttpResponse<String> send(String method, String path, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .timeout(PATIENCE)
                .build();
        return Objects.requireNonNull(client).send(request, HttpResponse.BodyHandlers.ofString());
    }

    JsonNode must(String method, String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, json);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(200, 202);
        return Values.json(response.body());
    }

    /** Returns the files of a secret by name. */
    Map<String, String> secret(String name) throws IOException, InterruptedException {
        Map<String, String> files = new TreeMap<>();
        for (Map.Entry<String, JsonNode> file :
                must("GET", CORE + "/secrets/" + name, "").path("data").properties()) {
            files.put(
                    file.getKey(),
                    new String(Base64.getDecoder().decode(file.getValue().asText()), StandardCharsets.UTF_8));
        }
        return files;
    }

    @Override
    public void close() {
        processes
                .reversed()
                .forEach(process -> process.destroyForcibly().onExit().join());
    }
}
