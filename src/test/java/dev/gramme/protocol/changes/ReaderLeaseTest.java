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

    private ReaderLease instance() {
        long offset = random.nextLong();
        return new ReaderLease("instance " + offset, new Unreliable(), () -> nowNanos + offset);
    }

    @Test
    void a_successor_gets_the_last_position_and_acts_only_after_the_requests_of_its_predecessor_have_ended() {
        List<ReaderLease> instances = Arrays.asList(instance(), instance(), instance());
        ReaderLease last = null;
        long actedNanos = -100 * SECOND;
        String position = "";
        int takeovers = 0;
        for (int step = 0; step < 20_000; step++) {
            nowNanos += random.nextLong(4 * SECOND);
            ReaderLease instance = instances.get(random.nextInt(instances.size()));
            if (!instance.holds() && !(instance.tryAcquire() && instance.holds())) {
                continue;
            }
            if (instance != last) {
                takeovers++;
                assertThat(nowNanos - actedNanos).isGreaterThan(10 * SECOND);
                assertThat(instance.position()).isEqualTo(position);
            }
            last = instance;
            actedNanos = nowNanos;
            if (random.nextBoolean()) {
                position = "at " + step;
                assertThat(instance.save(position)).isTrue();
            }
        }
        assertThat(takeovers).isGreaterThan(20);
    }

    @Test
    void a_released_lease_is_free_at_once() {
        ReaderLease first = instance();
        assertThat(first.tryAcquire()).isTrue();
        assertThat(instance().tryAcquire()).isFalse();
        first.release();

        assertThat(instance().tryAcquire()).isTrue();
        assertThat(first.holds()).isFalse();
    }
}
