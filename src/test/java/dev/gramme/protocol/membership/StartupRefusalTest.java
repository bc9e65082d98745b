package dev.gramme.protocol.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message.Refusal;
import org.junit.jupiter.api.Test;

class StartupRefusalTest {
    private static final long BOOT_ID = 7;

    private final StartupRefusal startupRefusal = new StartupRefusal(BOOT_ID, Timings.DEFAULT, 0);

    @Test
    void a_young_process_that_no_member_accepts_stops_after_a_while() {
        assertEquals("", refusedFrom(100, 2_500, BOOT_ID, true));
        assertEquals("refused by node b: no", refusedFrom(2_600, 2_700, BOOT_ID, true));
    }

    @Test
    void a_refusal_of_another_process_and_one_that_is_not_fatal_are_ignored() {
        assertEquals("", refusedFrom(0, 5_000, BOOT_ID + 1, true));
        assertEquals("", refusedFrom(0, 5_000, BOOT_ID, false));
    }

    @Test
    void an_old_process_does_not_stop() {
        assertEquals("", refusedFrom(10_000, 20_000, BOOT_ID, true));
    }

    @Test
    void a_process_that_was_accepted_meanwhile_does_not_stop() {
        refusedFrom(0, 1_000, BOOT_ID, true);
        assertEquals("", startupRefusal.reasonToStop(true, nanos(1_100)));
        assertEquals("", startupRefusal.reasonToStop(false, nanos(2_600)));
    }

    @Test
    void a_process_does_not_stop_for_a_refusal_that_is_not_repeated() {
        refusedFrom(0, 500, BOOT_ID, true);
        assertEquals("", startupRefusal.reasonToStop(false, nanos(3_000)));
    }

    /** Refuses the process every quarter of a second, and returns whether it must stop at the end. */
    private String refusedFrom(long fromMillis, long toMillis, long bootId, boolean fatal) {
        String decision = "";
        for (long millis = fromMillis; millis <= toMillis; millis += 250) {
            startupRefusal.handle(new Refusal(new NodeId("b"), bootId, fatal, "no"), nanos(millis));
            decision = startupRefusal.reasonToStop(false, nanos(toMillis));
        }
        return decision;
    }

    private static long nanos(long millis) {
        return millis * 1_000_000;
    }
}
