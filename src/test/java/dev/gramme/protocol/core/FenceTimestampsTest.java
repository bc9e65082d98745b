package dev.gramme.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;

class FenceTimestampsTest {
    private static final long NOON = 1_767_268_800_000L;
    private static final long MARGIN = FenceTimestamps.CLOCK_MARGIN_MILLIS;

    @Test
    void a_backup_is_older_than_the_fence_of_any_purge_of_later_tombstones() {
        Random random = new Random(7);
        for (int i = 0; i < 10_000; i++) {
            long latest = NOON + random.nextInt(5_000);
            long made = latest + MARGIN - random.nextInt(5_000);
            assertTrue(
                    FenceTimestamps.ofBackup(made) < FenceTimestamps.next(0, latest, random.nextLong()),
                    latest + " " + made);
        }
    }

    @Test
    void a_backup_made_a_margin_after_the_purged_tombstones_is_newer_than_the_purge() {
        Random random = new Random(8);
        for (int i = 0; i < 10_000; i++) {
            long latest = NOON + random.nextInt(5_000);
            long fence = FenceTimestamps.next(0, latest, random.nextLong());
            assertTrue(FenceTimestamps.ofBackup(latest + MARGIN + 2_000) > fence, Long.toString(latest));
        }
    }

    @Test
    void a_new_fence_is_higher_than_all_known_ones() {
        long highest = 0;
        Random random = new Random(9);
        for (int i = 0; i < 10_000; i++) {
            long next = FenceTimestamps.next(highest, NOON - random.nextInt(1_000_000), random.nextLong());
            assertTrue(next > highest);
            highest = next;
        }
        assertTrue(FenceTimestamps.next(5L << 31, NOON, -1) > 5L << 31, "one of an older program, which has no time");
    }

    @Test
    void a_backup_by_a_clock_that_was_never_set_has_the_oldest_fence() {
        assertEquals(0, FenceTimestamps.ofBackup(0));
        assertEquals(0, FenceTimestamps.ofBackup(MARGIN));
    }

    @Test
    void a_fence_has_eighteen_digits_at_most() {
        long year2100 = 4_102_444_800_000L;
        assertTrue(FenceTimestamps.next(0, year2100, -1) < 1_000_000_000_000_000_000L);
    }
}
