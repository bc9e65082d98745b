package dev.gramme.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.transport.frame.BatchFormat;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerTransportTest {
    private static final NodeId UNKNOWN_SENDER = new NodeId("stranger");
    private static final Message REPLY = new Message.ReplicaPutReply(1, ReplicaStatus.OK);

    private final Node n1 = Node.open("n1");
    private final Node n2 = Node.open("n2");
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        n1.close();
        n2.close();
        Node.join(vertx.close());
    }

    @Test
    void messages_of_any_size_and_content_arrive_unchanged() {
        // On a busy machine, megabytes may take longer than the time after which the nodes of the other tests give a
        // silent peer up.
        try (Node sender = Node.open("n3", 0, TransportBounds.DEFAULT);
                Node receiver = Node.open("n4", 0, TransportBounds.DEFAULT)) {
            sender.reaches(receiver);
            assertArriveAsSent(sender, receiver);
        }
    }

    private static void assertArriveAsSent(Node sender, Node receiver) {
        Random random = new Random(1);
        List<Message> sent = new ArrayList<>();
        for (int size : new int[] {0, 1, 2, 3, 256, 1_024, 65_536, (256 << 10) + 1, (1 << 20) + 7, 2_500_000}) {
            byte[] value = new byte[size];
            random.nextBytes(value);
            for (int i = 0; i < Math.min(256, size); i++) {
                value[i] = (byte) i;
            }
            sent.add(Node.carrying(size, value));
        }
        sent.forEach(message -> sender.transport.send(receiver.id, message));
        Node.soon().until(() -> receiver.received.size() == sent.size());
        assertEquals(sent, receiver.received);
        assertTrue(sender.undelivered.isEmpty());
    }

    @Test
    void messages_arrive_in_order_and_share_frames() {
        n1.reaches(n2);
        List<Message> sent = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            sent.add(Node.carrying(i, new byte[i % 100]));
        }
        sent.forEach(message -> n1.transport.send(n2.id, message));
        Node.soon().until(() -> n2.received.size() == sent.size());
        assertEquals(sent, n2.received);
        TransportCounts counts = n1.transport.counts();
        assertEquals(sent.size(), counts.sentMessages.sum());
        assertTrue(counts.sentFrames.sum() < sent.size() / 2, counts.sentFrames::toString);
        assertEquals(0, n1.to(n2.id).queuedBytes());
        assertEquals(counts.sentBytes.sum(), n2.transport.counts().receivedBytes.intValue());
    }

    @Test
    void a_message_before_there_is_a_connection_is_undeliverable_at_once() {
        Message message = Node.carrying(1, new byte[1]);
        n1.transport.send(n2.id, message);
        assertEquals(List.of(message), n1.undelivered);
        n1.knows(UNKNOWN_SENDER, 1);
        n1.transport.send(UNKNOWN_SENDER, message);
        assertEquals(List.of(message, message), n1.undelivered);
        Node.soon().until(() -> n1.to(UNKNOWN_SENDER).lastError().startsWith("can't connect"));
        assertFalse(n1.to(UNKNOWN_SENDER).connected());
    }

    @Test
    void a_peer_that_restarts_on_its_port_is_reached_again_and_messages_meanwhile_are_undeliverable() {
        Node first = Node.open("n3");
        n1.reaches(first);
        first.close();
        Node.soon().until(() -> !n1.to(first.id).connected());
        Message meanwhile = Node.carrying(1, new byte[1]);
        n1.transport.send(first.id, meanwhile);
        assertEquals(List.of(meanwhile), n1.undelivered);
        assertFalse(n1.to(first.id).lastError().isEmpty());
        try (Node second = Node.open("n3", first.port(), Node.QUICK)) {
            Node.soon().until(() -> n1.to(second.id).connected());
            Message message = Node.carrying(2, new byte[1]);
            n1.transport.send(second.id, message);
            Node.soon().until(() -> second.received.equals(List.of(message)));
            assertEquals(1, n1.transport.counts().reconnects.intValue());
        }
    }

    @Test
    void one_message_of_a_restarted_peer_ends_the_wait_to_reconnect() {
        int minutes = 600_000;
        TransportBounds longBackoff = new TransportBounds(
                4 << 20, 256 << 10, 8 << 20, 1 << 20, 8, 3, 100, 64, 500, 50, 400, minutes, minutes);
        try (Node waiting = Node.open("n4", 0, longBackoff)) {
            Node first = Node.open("n3");
            waiting.reaches(first);
            first.close();
            Node.soon().until(() -> !waiting.to(first.id).connected());
            try (Node second = Node.open("n3", first.port(), Node.QUICK)) {
                second.reaches(waiting);
                second.transport.send(waiting.id, Node.carrying(1, new byte[1]));
                Node.soon().until(() -> !waiting.received.isEmpty());
                waiting.transport.send(second.id, REPLY);
                Node.soon().until(() -> second.received.contains(REPLY));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_reply_waits_for_the_connection_that_is_being_opened_but_a_request_does_not(boolean opens)
            throws IOException {
        try (Node asked = Node.open("n4", 0, TransportBounds.DEFAULT)) {
            Message request = Node.carrying(1, new byte[1]);
            n1.reaches(asked);
            try (FakeBridge slow = new FakeBridge()) {
                asked.knows(n1.id, slow.port());
                slow.accept();
                n1.transport.send(asked.id, request);
                Node.soon().until(() -> !asked.received.isEmpty());

                asked.transport.send(n1.id, REPLY);
                asked.transport.send(n1.id, request);
                assertEquals(List.of(request), asked.undelivered);

                if (opens) {
                    slow.answerPings(1);
                    Node.soon()
                            .until(() -> asked.transport.counts().sentMessages.sum() == 1);
                }
            }
            Node.soon().until(() -> !asked.to(n1.id).lastError().isEmpty());
            assertEquals(opens ? List.of(request) : List.of(request, REPLY), asked.undelivered);
        }
    }

    @Test
    void the_queue_to_a_peer_that_stops_reading_is_limited_and_further_messages_are_undeliverable() {
        List<NetSocket> stopped = new ArrayList<>();
        n1.knows(UNKNOWN_SENDER, bridgeThat(socket -> {
            stopped.add(socket);
            answer(socket, "pong");
            socket.pause();
        }));
        Node.soon().until(() -> n1.to(UNKNOWN_SENDER).connected());
        byte[] value = new byte[1 << 20];
        Node.soon().until(() -> {
            n1.transport.send(UNKNOWN_SENDER, Node.carrying(1, value));
            PeerStatus status = n1.to(UNKNOWN_SENDER);
            assertTrue(status.queuedBytes() <= Node.QUICK.maxQueuedBytes(), status::toString);
            return !n1.undelivered.isEmpty();
        });
        Node.soon().until(() -> !n1.to(UNKNOWN_SENDER).connected());
        Node.soon().until(() -> n1.to(UNKNOWN_SENDER).queuedBytes() == 0);
        Node.soon().until(() -> n1.transport.counts().undeliverable.sum() == n1.undelivered.size());
    }

    @Test
    void a_connection_without_answers_is_cut_and_opened_again() {
        n1.knows(UNKNOWN_SENDER, bridgeThat(socket -> answer(socket, "pong")));
        Node.soon().until(() -> n1.transport.counts().reconnects.intValue() >= 2);
        assertTrue(n1.to(UNKNOWN_SENDER).lastError().startsWith("its bridge has not answered for"));
    }

    @Test
    void a_node_that_paused_keeps_its_connections() {
        n1.reaches(n2);
        n1.pause(2L * Node.QUICK.silentMillis());
        n1.transport.send(n2.id, Node.carrying(1, new byte[1]));
        Node.soon().until(() -> n2.received.size() == 1);
        assertEquals(0, n1.transport.counts().reconnects.intValue());
    }

    @Test
    void a_peer_that_accepts_but_never_answers_does_not_count_as_connected() {
        n1.knows(UNKNOWN_SENDER, bridgeThat(socket -> {}));
        Node.soon().until(() -> n1.to(UNKNOWN_SENDER).lastError().startsWith("its bridge has not answered for"));
        assertFalse(n1.to(UNKNOWN_SENDER).connected());
        assertEquals(0, n1.transport.counts().reconnects.intValue());
    }

    @Test
    void a_peer_that_is_not_a_gramme_node_is_recognised() {
        n1.knows(UNKNOWN_SENDER, bridgeThat(socket -> socket.write("HTTP/1.1 400 Bad Request\r\n\r\n")));
        Node.soon().until(() -> n1.to(UNKNOWN_SENDER).lastError().contains("which no Gramme node sends"));
        assertFalse(n1.to(UNKNOWN_SENDER).connected());
    }

    @Test
    void a_node_at_a_wrong_address_refuses_and_the_sender_learns_why() {
        n1.knows(UNKNOWN_SENDER, n2.port());
        Node.soon().until(() -> n1.to(UNKNOWN_SENDER).connected());
        n1.transport.send(UNKNOWN_SENDER, Node.carrying(1, new byte[1]));
        Node.soon().until(() -> n1.to(UNKNOWN_SENDER).lastError().contains("a batch for stranger, but this is n2"));
        assertTrue(n1.to(UNKNOWN_SENDER).lastError().startsWith("it refuses messages of this node"));
        assertTrue(n2.received.isEmpty());
        assertEquals(1, n2.transport.counts().refusedFrames.intValue());
    }

    @Test
    void a_node_with_another_cluster_key_is_refused_and_learns_why() {
        PeerTransport other = Node.join(PeerTransport.open(
                vertx,
                Node.bounded(
                        TransportSettings.of(
                                new NodeId("n3"), new HostAndPort("127.0.0.1", 0), Bytes.utf8("another key")),
                        Node.QUICK),
                (from, message) -> {},
                (to, message) -> {}));
        TreeMap<NodeId, HostAndPort> peers = new TreeMap<>();
        peers.put(n1.id, new HostAndPort("127.0.0.1", n1.port()));
        other.peers(peers);
        Node.soon().until(() -> other.peers().get(n1.id).connected());
        other.send(n1.id, Node.carrying(1, new byte[1]));
        Node.soon().until(() -> other.peers().get(n1.id).lastError().contains("sealed with another key"));
        assertTrue(n1.received.isEmpty());
        other.close();
    }

    @Test
    void a_message_that_is_too_long_is_undeliverable_and_the_same_connection_takes_the_longest_one() {
        try (Node big = Node.open("n3", 0, TransportBounds.DEFAULT);
                Node taker = Node.open("n4", 0, TransportBounds.DEFAULT)) {
            big.reaches(taker);
            big.transport.send(taker.id, Node.carrying(1, new byte[TransportBounds.DEFAULT.maxFrameBytes() * 3 / 4]));
            assertEquals(1, big.undelivered.size());
            int longest = BatchFormat.largestMessageBytes(TransportBounds.DEFAULT.maxFrameBytes());
            big.transport.send(taker.id, Node.carrying(2, new byte[longest - 200]));
            Node.soon().until(() -> taker.received.size() == 1);
            assertEquals(0, big.transport.counts().reconnects.intValue());
        }
    }

    @Test
    void a_receiver_that_throws_loses_only_that_message() {
        List<Message> taken = new CopyOnWriteArrayList<>();
        PeerTransport.Receiver choosy = (from, message) -> {
            if (message.equals(Node.carrying(1, new byte[1]))) {
                throw new IllegalStateException("not this one");
            }
            taken.add(message);
        };
        PeerTransport taker = Node.join(PeerTransport.open(vertx, Node.settings("n3", 0), choosy, (to, message) -> {}));
        NodeId n3 = new NodeId("n3");
        n1.knows(n3, taker.port());
        Node.soon().until(() -> n1.to(n3).connected());
        n1.transport.send(n3, Node.carrying(1, new byte[1]));
        n1.transport.send(n3, Node.carrying(2, new byte[1]));
        Node.soon().until(() -> taken.equals(List.of(Node.carrying(2, new byte[1]))));
        assertEquals(0, n1.transport.counts().reconnects.intValue());
    }

    @Test
    void a_vertx_instance_carries_one_transport() {
        PeerTransport first = Node.join(
                PeerTransport.open(vertx, Node.settings("n3", 0), (from, message) -> {}, (to, message) -> {}));
        CompletionException failure = assertThrows(
                CompletionException.class,
                () -> Node.join(
                        PeerTransport.open(vertx, Node.settings("n4", 0), (from, message) -> {}, (to, message) -> {})));
        assertTrue(failure.getMessage().contains("carries a transport already"), failure::getMessage);
        n1.knows(new NodeId("n3"), first.port());
        Node.soon().until(() -> n1.to(new NodeId("n3")).connected());
    }

    @Test
    void a_removed_peer_is_disconnected() {
        n1.reaches(n2);
        assertEquals(1, n2.transport.counts().inboundConnections.intValue());
        n1.transport.peers(new TreeMap<>());
        Node.soon().until(() -> n2.transport.counts().inboundConnections.intValue() == 0);
        assertTrue(n1.transport.peers().isEmpty());
        n1.transport.send(n2.id, Node.carrying(1, new byte[1]));
        assertEquals(1, n1.undelivered.size());
    }

    @Test
    void a_port_in_use_is_named() {
        CompletionException failure =
                assertThrows(CompletionException.class, () -> Node.open("n3", n1.port(), Node.QUICK));
        assertEquals(
                "n3 can't listen for its peers on 127.0.0.1:" + n1.port() + ": the port is in use by another program",
                failure.getCause().getMessage());
    }

    @Test
    void a_stopped_transport_frees_its_port_and_delivers_nothing_more() {
        n1.reaches(n2);
        n2.transport.close();
        n2.transport.send(n1.id, Node.carrying(1, new byte[1]));
        assertEquals(1, n2.undelivered.size());
        Node.open("n3", n2.port(), Node.QUICK).close();
    }

    /** @return the port of a server that greets each connection in this way and then stays silent */
    private int bridgeThat(Consumer<NetSocket> greets) {
        NetServer server = vertx.createNetServer().connectHandler(greets::accept);
        return Node.join(server.listen(0, "127.0.0.1")).actualPort();
    }

    private static void answer(NetSocket socket, String type) {
        byte[] json = ("{\"type\":\"" + type + "\"}").getBytes(StandardCharsets.US_ASCII);
        socket.write(Buffer.buffer().appendInt(json.length).appendBytes(json));
    }
}
