package dev.gramme.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefusalBudgetTest {
    private static final long DAY = TimeUnit.DAYS.toNanos(1);

    private final RefusalBudget budget = new RefusalBudget(0);

    @Test
    void a_flood_gets_a_bounded_number_of_lines_a_day() {
        long lines = 0;
        for (long now = 0; now < 2 * DAY; now += DAY / 200_000) {
            lines += budget.take(now) >= 0 ? 1 : 0;
        }
        assertTrue(lines <= 3 * RefusalBudget.LINES_PER_DAY, lines + " lines in two days");
    }

    @Test
    void the_next_line_counts_the_requests_that_got_none() {
        for (int i = 0; i < RefusalBudget.LINES_PER_DAY; i++) {
            assertEquals(0, budget.take(0));
        }
        assertEquals(-1, budget.take(0));
        assertEquals(-1, budget.take(0));
        assertEquals(2, budget.take(DAY));
        assertEquals(0, budget.take(DAY));
    }
}
