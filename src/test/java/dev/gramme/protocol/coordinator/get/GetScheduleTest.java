package dev.gramme.protocol.coordinator.get;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.protocol.coordinator.Operation;
import org.junit.jupiter.api.Test;

class GetScheduleTest {
    private static final long MILLI = 1_000_000;
    private static final long BEGIN = 7 * MILLI;
    private static final int TIMEOUT_MILLIS = 400;

    private final GetSchedule timers = new GetSchedule(BEGIN, BEGIN + 5_000 * MILLI, TIMEOUT_MILLIS, 0);

    @Test
    void another_owner_is_asked_after_the_hedge_delay_for_those_that_were_asked() {
        timers.armHedge(BEGIN, 3 * MILLI, false);
        assertFalse(timers.isHedgeDue(BEGIN + 3 * MILLI - 1));
        assertTrue(timers.isHedgeDue(BEGIN + 3 * MILLI));
    }

    @Test
    void a_fallback_is_not_asked_before_a_put_would_have_given_it_a_hint() {
        timers.armHedge(BEGIN, 3 * MILLI, true);
        assertFalse(timers.isHedgeDue(BEGIN + (TIMEOUT_MILLIS - 1) * MILLI));
        assertTrue(timers.isHedgeDue(BEGIN + TIMEOUT_MILLIS * MILLI));
    }

    @Test
    void a_fallback_is_asked_after_half_of_a_short_deadline() {
        GetSchedule hurried = new GetSchedule(BEGIN, BEGIN + 100 * MILLI, TIMEOUT_MILLIS, 0);
        hurried.armHedge(BEGIN, 0, true);
        assertEquals(BEGIN + 50 * MILLI, hurried.dueNanos());
    }

    @Test
    void silent_replicas_are_asked_again_after_waits_that_double() {
        long first = BEGIN + TIMEOUT_MILLIS * MILLI;
        assertEquals(first, timers.dueNanos());
        assertTrue(timers.isRepeatDue(first));
        timers.repeated(first);
        assertEquals(first + 2 * TIMEOUT_MILLIS * MILLI, timers.dueNanos());
    }

    @Test
    void an_answered_get_asks_no_more() {
        timers.armHedge(BEGIN, 3 * MILLI, false);
        timers.stop();
        assertEquals(Operation.NEVER, timers.dueNanos());
    }

    @Test
    void another_replica_is_asked_in_time_for_a_short_deadline() {
        GetSchedule schedule = new GetSchedule(0, 80 * MILLI, 400, 0);
        assertFalse(schedule.isLate(19 * MILLI));
        assertTrue(schedule.isLate(20 * MILLI));
    }

    @Test
    void an_answer_that_is_still_arriving_postpones_further_requests() {
        timers.armHedge(BEGIN, 3 * MILLI, false);
        timers.postpone(BEGIN + MILLI);

        assertEquals(BEGIN + (1 + TIMEOUT_MILLIS) * MILLI, timers.dueNanos());
        assertEquals(timers.dueNanos(), timers.ownersNanos());
    }
}
