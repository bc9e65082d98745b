package dev.gramme.protocol.deletion;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.ActorLine;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import org.junit.jupiter.api.Test;

class DeleteCutoffTest {
    private static final long MILLIS = 1_000_000;
    private static final long FORMER = 0xE6EF_C21A_EBBF_0E43L;
    private static final long CURRENT = ActorLine.next(FORMER, 0x1234_5678_9ABC_DEF0L);
    private static final long NEXT = ActorLine.next(CURRENT, -1);

    private final DeleteCutoff cutoff = new DeleteCutoff(CausalContext.of(new Dot(CURRENT, 7)), MILLIS);

    private static Version version(long actor, long counter, long wallMillis) {
        Content content = Content.value(Bytes.utf8("v"), "text/plain");
        return new Version(new Dot(actor, counter), HybridLogicalClock.firstOf(wallMillis), content);
    }

    @Test
    void a_version_of_the_node_s_former_actor_is_earlier_although_its_clock_was_ahead() {
        assertTrue(cutoff.isAfter(version(FORMER, 9, MILLIS + 60_000)));
    }

    @Test
    void a_version_of_the_node_s_next_actor_is_later_although_its_clock_is_behind() {
        assertFalse(cutoff.isAfter(version(NEXT, 1, MILLIS - 60_000)));
    }

    @Test
    void the_counter_tells_the_versions_of_the_current_actor_apart() {
        assertTrue(cutoff.isAfter(version(CURRENT, 7, MILLIS + 60_000)));
        assertFalse(cutoff.isAfter(version(CURRENT, 8, MILLIS - 60_000)));
    }

    @Test
    void the_time_decides_about_versions_of_an_unknown_node() {
        assertTrue(cutoff.isAfter(version(1, 1, MILLIS - 1)));
        assertFalse(cutoff.isAfter(version(1, 1, MILLIS + 1)));
    }
}
