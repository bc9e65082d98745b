package dev.gramme.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.Message;
import dev.gramme.transport.frame.BatchFormat;
import dev.gramme.transport.frame.BridgeFrames;
import dev.gramme.transport.seal.MessageSeal;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests messages to an address whose node is not known. */
class UnidentifiedPeerTest {
    private static final Message SOME = new Message.CataloguePage(List.of());

    private final Node n1 = Node.open("n1");
    private final Node n2 = Node.open("n2");

    @AfterEach
    void close() {
        n1.close();
        n2.close();
    }

    @Test
    void a_seed_is_reached_over_one_connection_that_is_closed_when_idle() {
        n1.transport.contact(at(n2), SOME);
        Node.soon().until(() -> n2.received.size() == 1);
        n1.transport.contact(at(n2), SOME);
        n1.transport.contact(at(n2), SOME);
        Node.soon().until(() -> n2.received.equals(List.of(SOME, SOME, SOME)));
        assertTrue(n2.transport.counts().inboundConnections.intValue() <= 1);
        assertEquals(3, n2.transport.counts().receivedMessages.sum());
        Node.soon().until(() -> n2.transport.counts().inboundConnections.intValue() == 0);
        assertTrue(Node.contactErrors(n1.transport).isEmpty());
        n1.transport.contact(at(n2), SOME);
        Node.soon().until(() -> n2.received.size() == 4);
    }

    @Test
    void an_unreachable_address_is_reported_for_a_while_with_the_reason() throws IOException {
        HostAndPort unusedAddress = new HostAndPort("127.0.0.1", unusedPort());
        n1.transport.contact(unusedAddress, SOME);
        String error = Node.soon()
                .until(() -> Node.contactErrors(n1.transport), now -> now.containsKey(unusedAddress))
                .get(unusedAddress);
        assertTrue(error.startsWith("can't connect: Connection refused"), error);
        Node.soon().until(() -> n1.transport.contacts().isEmpty());
    }

    @Test
    void a_seed_that_starts_later_is_reached_by_the_next_message_and_its_error_disappears() {
        Node late = Node.open("n3");
        HostAndPort address = at(late);
        late.close();
        n1.transport.contact(address, SOME);
        Node.soon().until(() -> Node.contactErrors(n1.transport).containsKey(address));
        try (Node again = Node.open("n3", address.port(), Node.QUICK)) {
            n1.transport.contact(address, SOME);
            Node.soon().until(() -> again.received.size() == 1);
            Node.soon().until(() -> Node.contactErrors(n1.transport).isEmpty());
        }
    }

    @Test
    void a_seed_with_another_cluster_key_refuses_and_the_sender_learns_why() {
        Vertx vertx = Vertx.vertx();
        PeerTransport unknownSender = Node.join(PeerTransport.open(
                vertx,
                Node.bounded(
                        TransportSettings.of(
                                new NodeId("n3"), new HostAndPort("127.0.0.1", 0), Bytes.utf8("another key")),
                        Node.QUICK),
                (from, message) -> {},
                (to, message) -> {}));
        unknownSender.contact(at(n1), SOME);
        Node.soon()
                .until(() -> String.valueOf(Node.contactErrors(unknownSender).get(at(n1)))
                        .contains("it refuses messages of this node: a batch sealed with another key"));
        assertTrue(n1.received.isEmpty());
        unknownSender.close();
        Node.join(vertx.close());
    }

    @Test
    void a_node_that_contacts_its_own_address_receives_its_own_message() {
        n1.transport.contact(at(n1), SOME);
        Node.soon().until(() -> n1.received.equals(List.of(SOME)));
        assertTrue(Node.contactErrors(n1.transport).isEmpty());
    }

    @Test
    void only_messages_between_members_may_be_sent_to_an_unknown_node() throws IOException {
        Message aboutKeys = Node.carrying(1, new byte[1]);
        assertThrows(IllegalArgumentException.class, () -> n1.transport.contact(at(n2), aboutKeys));
        try (RawClient client = new RawClient(n2.port())) {
            BatchFormat format = new BatchFormat(new NodeId("n3"), Node.CLUSTER_KEY);
            client.write(BridgeFrames.send(format.write(
                            BatchFormat.ANY_NODE,
                            List.of(MessageCodec.encode(aboutKeys), MessageCodec.encode(SOME)),
                            MessageSeal.HMAC))
                    .getBytes());
            Node.soon().until(() -> n2.received.equals(List.of(SOME)));
            assertEquals(1, n2.transport.counts().malformedMessages.intValue());
        }
    }

    @Test
    void a_refused_node_that_is_not_a_peer_is_told_over_its_own_connection() {
        Message.Refusal refusal = new Message.Refusal(n2.id, 7, true, "because");
        n2.transport.send(n1.id, refusal);
        Node.soon().until(() -> n2.undelivered.equals(List.of(refusal)));
        n1.transport.contact(at(n2), SOME);
        Node.soon().until(() -> n2.received.equals(List.of(SOME)));
        n2.transport.send(n1.id, refusal);
        Node.soon().until(() -> n1.received.equals(List.of(refusal)));
        assertEquals(List.of(refusal), n2.undelivered);
        assertTrue(Node.contactErrors(n1.transport).isEmpty());
    }

    @Test
    void a_refusal_reaches_both_processes_with_the_refused_id() {
        try (Node twin = Node.open("n1")) {
            n1.reaches(n2);
            twin.reaches(n2);
            n1.transport.send(n2.id, SOME);
            twin.transport.send(n2.id, SOME);
            Node.soon().until(() -> n2.received.size() == 2);
            n2.reaches(n1);
            Message.Refusal refusal = new Message.Refusal(n2.id, 7, true, "because");
            n2.transport.send(n1.id, refusal);
            Node.soon().until(() -> twin.received.contains(refusal) && n1.received.contains(refusal));
            assertTrue(n1.to(n2.id).connected() && twin.to(n2.id).connected());
        }
    }

    @Test
    void a_new_address_replaces_only_one_without_a_connection() throws IOException {
        HostAndPort unusedAddress = new HostAndPort("127.0.0.1", unusedPort());
        n1.transport.contact(unusedAddress, SOME);
        Node.soon().until(() -> !Node.contactErrors(n1.transport).isEmpty());
        for (int i = 0; i < 2 * Node.QUICK.maxContacts(); i++) {
            n1.transport.contact(new HostAndPort("127.0.0.1", unusedPort()), SOME);
            assertTrue(n1.transport.contacts().size() <= Node.QUICK.maxContacts());
        }
        n1.transport.contact(at(n2), SOME);
        Node.soon().until(() -> {
            n1.transport.contact(at(n2), SOME);
            return !n2.received.isEmpty();
        });
        assertTrue(n1.transport.contacts().size() <= Node.QUICK.maxContacts());
    }

    private static HostAndPort at(Node node) {
        return new HostAndPort("127.0.0.1", node.port());
    }

    private static int unusedPort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
