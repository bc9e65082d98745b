package dev.gramme.sim.availability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LaterAttemptsTest {
    private static final NodeId COORDINATOR = new NodeId("n1");
    private static final NodeId A = new NodeId("n2");
    private static final NodeId B = new NodeId("n3");

    private final LaterAttempts later = new LaterAttempts();

    @Test
    void an_owner_that_was_passed_over_has_its_own_timeout() {
        send(1, A, null, 0);
        send(1, B, null, 400);
        assertFalse(later.includes(A));
        assertTrue(later.includes(B));
    }

    @Test
    void an_owner_that_becomes_a_fallback_has_its_own_timeout() {
        send(1, A, null, 0);
        send(1, B, null, 0);
        send(2, B, A, 400);
        assertTrue(later.includes(B));
    }

    @Test
    void repeats_and_other_puts_of_the_key_add_no_timeout() {
        send(1, A, null, 0);
        send(1, B, null, 0);
        send(1, A, null, 50);
        send(2, B, null, 100);
        assertFalse(later.includes(A));
        assertFalse(later.includes(B));
    }

    @Test
    void a_hint_of_a_concurrent_put_adds_no_timeout() {
        send(1, A, null, 0);
        send(1, B, null, 0);
        send(2, B, A, VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(7, 1), 1, Content.delete())), 400);
        assertFalse(later.includes(B));
    }

    @Test
    void a_put_that_has_turned_to_a_silent_node_waits_one_timeout_more() {
        send(1, A, null, 0);
        send(1, B, A, 1_700);
        assertEquals(2_150, later.longestWaitNanos(COORDINATOR, B::equals, 450));
        assertEquals(1_700, later.longestWaitNanos(COORDINATOR, A::equals, 450));
        assertEquals(0, later.longestWaitNanos(A, any -> true, 450));
    }

    private void send(long id, NodeId to, @Nullable NodeId hintFor, long nowNanos) {
        send(id, to, hintFor, VersionSet.EMPTY, nowNanos);
    }

    private void send(long id, NodeId to, @Nullable NodeId hintFor, VersionSet state, long nowNanos) {
        Key key = Key.of("carts", "one");
        later.sent(COORDINATOR, to, new Message.ReplicaPut(id, key, state, hintFor, PurgeFence.NONE, 0), nowNanos);
    }
}
