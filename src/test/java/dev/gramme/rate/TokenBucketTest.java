package dev.gramme.rate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class TokenBucketTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void a_bucket_holds_the_tokens_of_one_second_and_fills_again() {
        long now = -5;
        TokenBucket rate = new TokenBucket(4, now);
        for (int i = 0; i < 4; i++) {
            assertEquals(0, rate.waitNanos(now));
            assertEquals(0, rate.take(1, now));
        }
        assertEquals(SECOND / 4, rate.waitNanos(now));
        assertEquals(0, rate.waitNanos(now + SECOND / 4));
        assertEquals(0, rate.take(1, now + SECOND / 4));
        assertEquals(SECOND / 4, rate.waitNanos(now + SECOND / 4));
        assertEquals(0, rate.take(4, now + 100 * SECOND), "full again, and not fuller");
        assertEquals(SECOND / 4, rate.take(1, now + 100 * SECOND));
    }

    @Test
    void tokens_of_the_future_are_waited_for() {
        TokenBucket rate = new TokenBucket(1_000, 0);
        assertEquals(9 * SECOND, rate.take(10_000, 0));
        assertEquals(SECOND / 1_000, rate.waitNanos(9 * SECOND));
    }

    @Test
    void a_refused_attempt_takes_no_token() {
        TokenBucket rate = new TokenBucket(1, 0);
        assertTrue(rate.tryTake(0));
        assertFalse(rate.tryTake(SECOND - 1));
        assertTrue(rate.tryTake(SECOND));
    }
}
