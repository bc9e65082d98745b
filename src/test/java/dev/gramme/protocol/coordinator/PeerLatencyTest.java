package dev.gramme.protocol.coordinator;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.hedge.RequestKind;
import org.junit.jupiter.api.Test;

class PeerLatencyTest {
    private static final NodeId PEER = new NodeId("peer");

    private final PeerLatency latency = new PeerLatency(2);

    @Test
    void a_peer_has_room_for_a_limited_number_of_unanswered_messages() {
        latency.sent(PEER, RequestKind.STORE, 0);
        assertTrue(latency.hasRoom(PEER));
        latency.sent(PEER, RequestKind.STORE, 0);
        assertFalse(latency.hasRoom(PEER));
        latency.ended(PEER, RequestKind.STORE);
        assertTrue(latency.hasRoom(PEER));
        latency.ended(PEER, RequestKind.STORE);
        assertThrows(IllegalStateException.class, () -> latency.ended(PEER, RequestKind.STORE));
    }

    @Test
    void a_peer_that_was_slow_once_is_tried_again_in_the_end() {
        latency.measured(PEER, 50_000_000);
        for (int i = 0; i < 10_000; i++) {
            latency.skipped(PEER);
        }
        assertTrue(latency.meanNanos(PEER) < 10_000);
    }
}
