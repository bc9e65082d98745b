package dev.gramme.protocol.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import org.junit.jupiter.api.Test;

class SuspicionTest {
    /** Six periods of 250 ms, with up to ten members. */
    private static final long LEAST = 1_500_000_000L;

    private static final Timings TIMINGS = Timings.DEFAULT;

    @Test
    void each_confirmation_shortens_a_suspicion_and_three_are_enough() {
        Suspicion suspicion = new Suspicion(node(0), 10, TIMINGS, 0);
        assertEquals(3 * LEAST, suspicion.timeoutNanos());
        assertFalse(suspicion.confirm(node(0)), "the same again confirms nothing");
        long before = suspicion.timeoutNanos();
        for (int i = 1; i <= 3; i++) {
            assertTrue(suspicion.confirm(node(i)));
            assertTrue(suspicion.timeoutNanos() < before);
            before = suspicion.timeoutNanos();
        }
        assertEquals(LEAST, suspicion.timeoutNanos());
        assertFalse(suspicion.confirm(node(4)));
    }

    @Test
    void a_suspicion_ends_in_time_and_a_pause_of_this_node_does_not_count() {
        Suspicion suspicion = new Suspicion(node(0), 2, TIMINGS, 100);
        assertFalse(suspicion.isExpired(99 + LEAST));
        assertTrue(suspicion.isExpired(100 + LEAST));
        suspicion.extendDeadlines(7);
        assertFalse(suspicion.isExpired(100 + LEAST));
        assertTrue(suspicion.isExpired(107 + LEAST));
    }

    @Test
    void a_suspicion_that_no_other_member_can_confirm_is_short() {
        assertEquals(LEAST, new Suspicion(node(0), 2, TIMINGS, 0).timeoutNanos());
        assertEquals(3 * LEAST, new Suspicion(node(0), 3, TIMINGS, 0).timeoutNanos());
    }

    @Test
    void suspicions_grow_with_the_logarithm_of_the_members() {
        Timings plain = PlainSwim.of(TIMINGS);
        assertEquals(LEAST, new Suspicion(node(0), 10, plain, 0).timeoutNanos());
        assertEquals(2 * LEAST, new Suspicion(node(0), 100, plain, 0).timeoutNanos());
        assertEquals(3 * LEAST, new Suspicion(node(0), 1_000, plain, 0).timeoutNanos(), 1_000);
    }

    private static NodeId node(int number) {
        return new NodeId("n" + number);
    }
}
