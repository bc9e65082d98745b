package dev.gramme.protocol.changes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReaderLeaseTest {
    private static final long SECOND = 1_000_000_000;

    private final Random random = new Random(1);
    private ReaderLease.Entry stored = new ReaderLease.Entry("", 0, "");
    private long nowNanos;

    /** Its answers are sometimes slow, and sometimes deny a write that has succeeded. */
    private final class Unreliable implements ReaderLease.Register {
        private ReaderLease.Entry seen;

        @Override
        public ReaderLease.Entry read() {
            seen = stored;
            return seen;
        }

        @Override
        public boolean write(ReaderLease.Entry entry) {
            if (!stored.equals(seen)) {
                return false;
            }
            stored = entry;
            nowNanos += random.nextInt(10) == 0 ? 20 * SECOND : 0;
            seen = random.nextInt(10) == 0 ? seen : entry;
            return seen.equals(entry);
        }
    }

    private ReaderLease copy() {
        long offset = random.nextLong();
        return new ReaderLease("copy " + offset, new Unreliable(), () -> nowNanos + offset);
    }

    @Test
    void a_successor_gets_the_last_position_and_acts_only_after_the_requests_of_its_predecessor_have_ended() {
        List<ReaderLease> copies = Arrays.asList(copy(), copy(), copy());
        ReaderLease last = null;
        long actedNanos = -100 * SECOND;
        String position = "";
        int takeovers = 0;
        for (int step = 0; step < 20_000; step++) {
            nowNanos += random.nextLong(4 * SECOND);
            ReaderLease copy = copies.get(random.nextInt(copies.size()));
            if (!copy.holds() && !(copy.tryAcquire() && copy.holds())) {
                continue;
            }
            if (copy != last) {
                takeovers++;
                assertThat(nowNanos - actedNanos).isGreaterThan(10 * SECOND);
                assertThat(copy.position()).isEqualTo(position);
            }
            last = copy;
            actedNanos = nowNanos;
            if (random.nextBoolean()) {
                position = "at " + step;
                assertThat(copy.save(position)).isTrue();
            }
        }
        assertThat(takeovers).isGreaterThan(20);
    }

    @Test
    void a_released_lease_is_free_at_once() {
        ReaderLease first = copy();
        assertThat(first.tryAcquire()).isTrue();
        assertThat(copy().tryAcquire()).isFalse();
        first.release();

        assertThat(copy().tryAcquire()).isTrue();
        assertThat(first.holds()).isFalse();
    }
}
