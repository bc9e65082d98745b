package dev.gramme.model.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;

class PurgeFenceTest {
    private static final long NOON = 1_767_268_800_000L;
    private static final long MARGIN = PurgeFence.CLOCK_MARGIN_MILLIS;

    @Test
    void a_backup_is_older_than_the_fence_of_any_purge_of_later_tombstones() {
        Random random = new Random(7);
        for (int i = 0; i < 10_000; i++) {
            long latest = NOON + random.nextInt(5_000);
            long made = latest + MARGIN - random.nextInt(5_000);
            assertTrue(
                    PurgeFence.ofBackup(made).isOlderThan(PurgeFence.NONE.next(latest, random.nextLong())),
                    latest + " " + made);
        }
    }

    @Test
    void a_backup_made_a_margin_after_the_purged_tombstones_is_newer_than_the_purge() {
        Random random = new Random(8);
        for (int i = 0; i < 10_000; i++) {
            long latest = NOON + random.nextInt(5_000);
            PurgeFence fence = PurgeFence.NONE.next(latest, random.nextLong());
            assertTrue(PurgeFence.ofBackup(latest + MARGIN + 2_000).isNewerThan(fence), Long.toString(latest));
        }
    }

    @Test
    void a_new_fence_is_higher_than_all_known_ones() {
        PurgeFence highest = PurgeFence.NONE;
        Random random = new Random(9);
        for (int i = 0; i < 10_000; i++) {
            PurgeFence next = highest.next(NOON - random.nextInt(1_000_000), random.nextLong());
            assertTrue(next.isNewerThan(highest));
            highest = next;
        }
        assertTrue(
                PurgeFence.of(5L << 31).next(NOON, -1).isNewerThan(PurgeFence.of(5L << 31)),
                "one of an older version, which has no time");
    }

    @Test
    void a_backup_by_a_clock_that_was_never_set_has_the_oldest_fence() {
        assertEquals(PurgeFence.NONE, PurgeFence.ofBackup(0));
        assertEquals(PurgeFence.NONE, PurgeFence.ofBackup(MARGIN));
    }

    @Test
    void a_fence_has_eighteen_digits_at_most() {
        long year2100 = 4_102_444_800_000L;
        assertTrue(PurgeFence.NONE.next(year2100, -1).isOlderThan(PurgeFence.of(1_000_000_000_000_000_000L)));
    }
}
