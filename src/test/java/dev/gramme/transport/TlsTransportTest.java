package dev.gramme.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.it.harness.Relay;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.Message;
import dev.gramme.testing.FreePorts;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tls.Credentials;
import dev.gramme.tls.Issuer;
import dev.gramme.tls.NodeTls;
import dev.gramme.transport.frame.BridgeFrames;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** TLS between nodes: who is let in, who is not and why, and how a cluster changes its certificates. */
@Tag("slow")
class TlsTransportTest {
    private static final String CLUSTER = "shop";
    private static final Issuer OURS = new Issuer();
    private static final Issuer OTHER = new Issuer();
    private static final Message SOME = Node.carrying(1, new byte[] {1, 2, 3});

    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(Node::close);
    }

    @Test
    void nodes_of_one_cluster_talk_over_tls() {
        Node n1 = secured("n1", OURS.node(CLUSTER, OURS));
        Node n2 = secured("n2", OURS.node(CLUSTER, OURS));

        assertTalk(n1, n2);
        assertEquals(0, n2.transport.counts().plainConnections.intValue());
    }

    @Test
    void a_damaged_record_is_not_blamed_on_the_certificates() throws IOException {
        Node n1 = secured("n1", OURS.node(CLUSTER, OURS));
        Node n2 = secured("n2", OURS.node(CLUSTER, OURS));
        int port = FreePorts.next();
        try (Relay relay = new Relay().forward(port, n2.port())) {
            n1.knows(n2.id, port);

            Node.soon().until(() -> {
                n1.transport.send(n2.id, SOME);
                relay.damageNext();
                n1.transport.send(n2.id, Node.carrying(2, new byte[5_000]));
                return n2.transport
                        .counts()
                        .damagedFrames
                        .recent(System.nanoTime())
                        .containsKey("n1");
            });
            Node.soon().until(() -> !n1.to(n2.id).lastError().isEmpty());
            assertEquals("", n1.to(n2.id).refusal());
        }
    }

    @Test
    void a_node_without_tls_is_refused_and_both_sides_say_why() {
        Node n1 = secured("n1", OURS.node(CLUSTER, OURS));
        Node plain = add(Node.settings("n2", 0));

        plain.knows(n1);
        awaitError(plain, n1, "needs TLS: start the other one with --tls");
        n1.knows(plain);
        awaitError(n1, plain, "does not use TLS");
        assertTrue(n1.transport.counts().refusedFrames.intValue() > 0);
    }

    @Test
    void a_node_with_a_certificate_of_another_authority_is_refused_and_both_sides_say_why() {
        Node n1 = secured("n1", OURS.node(CLUSTER, OURS));
        Node stranger = secured("n2", OTHER.node(CLUSTER, OTHER));

        stranger.knows(n1);
        awaitError(stranger, n1, "no CA in ca.crt vouches for it");
        Node.soon().until(() -> n1.transport.counts().refusedHandshakes.intValue() > 0);
    }

    @Test
    void a_node_that_trusts_the_cluster_but_is_not_trusted_learns_that() {
        Node n1 = secured("n1", OURS.node(CLUSTER, OURS));
        Node stranger = secured("n2", OTHER.node(CLUSTER, OTHER, OURS));

        stranger.knows(n1);
        awaitError(stranger, n1, "does not accept this node's certificate");
        Node.soon().until(() -> n1.transport.counts().refusedHandshakes.intValue() > 0);
    }

    @Test
    void a_certificate_of_the_same_authority_for_something_else_opens_nothing() {
        Node n1 = secured("n1", OURS.node(CLUSTER, OURS));
        NodeTls elsewhere = NodeTls.of(OURS.node("another", OURS), "another");
        Node other = add(Node.settings("n2", 0).withTls(() -> elsewhere, false));

        n1.knows(other);
        awaitError(n1, other, "lacks the name gramme://shop/node");
        assertEquals(List.of(), other.received);
    }

    @Test
    void a_client_with_a_certificate_of_the_same_authority_is_refused() throws Exception {
        Node n1 = secured("n1", OURS.node(CLUSTER, OURS));
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(
                Credentials.of(OURS.node("another"))
                        .options()
                        .getKeyManagerFactory(null)
                        .getKeyManagers(),
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        try (Socket socket = client.getSocketFactory().createSocket("127.0.0.1", n1.port())) {
            SSLException refusal = assertThrows(SSLException.class, () -> {
                socket.getOutputStream().write(BridgeFrames.ping().getBytes());
                socket.getInputStream().read();
            });
            assertTrue(refusal.getMessage().contains("certificate_unknown"), refusal.getMessage());
        }
        Node.soon().until(() -> n1.transport.counts().refusedHandshakes.intValue() == 1);
    }

    @Test
    void renewed_certificates_are_used_for_new_connections_and_open_ones_stay() {
        AtomicReference<NodeTls> certificates = new AtomicReference<>(tls(OURS.node(CLUSTER, OURS)));
        Node n1 = add(Node.settings("n1", 0).withTls(certificates::get, false));
        Node n2 = secured("n2", OURS.node(CLUSTER, OURS));
        assertTalk(n2, n1);

        certificates.set(tls(OURS.node(CLUSTER, OURS)));
        n1.transport.certificatesChanged();

        assertTalk(secured("n3", OURS.node(CLUSTER, OURS)), n1);
        assertEquals(0, n2.transport.counts().reconnects.intValue());
        assertEquals(2, n1.transport.counts().inboundConnections.intValue());
    }

    @Test
    void while_an_authority_is_replaced_both_are_trusted_and_then_only_the_new_one() {
        AtomicReference<NodeTls> certificates = new AtomicReference<>(tls(OURS.node(CLUSTER, OURS, OTHER)));
        Node n1 = add(Node.settings("n1", 0).withTls(certificates::get, false));
        Node old = secured("n2", OURS.node(CLUSTER, OURS, OTHER));
        Node renewed = secured("n3", OTHER.node(CLUSTER, OURS, OTHER));
        assertTalk(old, n1);
        assertTalk(renewed, n1);

        certificates.set(tls(OTHER.node(CLUSTER, OTHER)));
        n1.transport.certificatesChanged();

        awaitError(old, n1, "does not accept this node's certificate");
        assertEquals(0, renewed.transport.counts().reconnects.intValue());
        assertTalk(renewed, n1);
    }

    @Test
    void while_a_cluster_moves_to_tls_nodes_with_it_talk_to_all_others() {
        Node plain = add(Node.settings("n1", 0));
        Node both = add(Node.settings("n2", 0).withTls(always(OURS.node(CLUSTER, OURS)), true));
        Node closed = secured("n3", OURS.node(CLUSTER, OURS));

        assertTalk(plain, both);
        assertEquals(1, both.transport.counts().plainConnections.intValue());
        assertTalk(both, plain);
        assertTalk(both, closed);
        assertTalk(closed, both);
        assertEquals(0, closed.transport.counts().plainConnections.intValue());
        assertEquals(1, both.transport.counts().plainConnections.intValue());
    }

    @Test
    void bytes_that_only_begin_like_tls_are_refused() throws IOException {
        Node n1 = secured("n1", OURS.node(CLUSTER, OURS));
        try (RawClient client = new RawClient(n1.port())) {
            client.write(new byte[] {0x16, 3, 1, 0, 8, 1, 2, 3, 4, 5, 6, 7, 8});
            assertTrue(client.isClosedByServer());
        }
        Node.soon().until(() -> n1.transport.counts().refusedHandshakes.intValue() == 1);
    }

    @Test
    void while_the_cluster_key_is_replaced_both_keys_are_accepted() {
        Bytes next = Bytes.utf8("the next secret of all nodes");
        Node first = add(keyed("n1", Node.CLUSTER_KEY, next));
        Node second = add(keyed("n2", next, Node.CLUSTER_KEY));
        assertTalk(first, second);
        assertTalk(second, first);

        Node third = add(keyed("n3", next));
        assertTalk(second, third);
        assertTalk(third, second);
        third.knows(first);
        first.reaches(third);
        first.transport.send(third.id, SOME);
        awaitError(first, third, "another key");
        Node.soon().until(() -> third.to(first.id).sendsWrongKey());
    }

    @Test
    void a_caller_with_another_key_is_noticed_although_it_is_no_peer() {
        Node caller = add(keyed("n1", Node.CLUSTER_KEY));
        Node alone = add(keyed("n3", Bytes.utf8("the key that a lone node has created")));
        caller.reaches(alone);
        caller.transport.send(alone.id, SOME);
        Node.soon().until(() -> alone.transport.wrongKeyCallers().contains(caller.id));
    }

    private static TransportSettings keyed(String name, Bytes... keys) {
        return Node.bounded(TransportSettings.of(new NodeId(name), new HostAndPort("127.0.0.1", 0), keys), Node.QUICK);
    }

    @Test
    void a_transport_without_a_key_is_refused() {
        assertThrows(IllegalArgumentException.class, () -> keyed("n1"));
    }

    private static NodeTls tls(CertificateFiles files) {
        return NodeTls.of(files, CLUSTER);
    }

    private static Supplier<NodeTls> always(CertificateFiles files) {
        NodeTls tls = tls(files);
        return () -> tls;
    }

    private Node secured(String name, CertificateFiles files) {
        return add(Node.settings(name, 0).withTls(always(files), false));
    }

    private Node add(TransportSettings settings) {
        Node node = Node.open(settings);
        nodes.add(node);
        return node;
    }

    private static void assertTalk(Node from, Node to) {
        int before = to.received.size();
        from.reaches(to);
        from.transport.send(to.id, SOME);
        Node.soon().until(() -> to.received.size() == before + 1);
    }

    private static void awaitError(Node from, Node to, String reason) {
        Node.soon().until(() -> from.to(to.id).lastError().contains(reason));
        Node.soon().until(() -> !from.to(to.id).refusal().isEmpty());
    }
}
