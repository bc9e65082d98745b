package dev.gramme.runtime.loops;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReaderPoolTest {
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long nowNanos;
    private final ReaderPool pool = new ReaderPool(64, threads::add, timers::add, () -> nowNanos);

    private void submit(int reads, long nanosEach) {
        for (int i = 0; i < reads; i++) {
            pool.add(() -> {
                nowNanos += nanosEach;
                pool.release();
            });
            pool.dispatch();
        }
    }

    private void runOneByOne(int reads, long nanosEach) {
        for (int i = 0; i < reads; i++) {
            submit(1, nanosEach);
            threads.remove().run();
        }
    }

    @BeforeEach
    void read_from_the_page_cache() {
        runOneByOne(200, 10_000);
    }

    @Test
    void fast_reads_share_threads() {
        submit(2 * ReaderPool.FAST_READS_PER_THREAD, 0);

        assertThat(threads).hasSize(2);
    }

    @Test
    void after_a_few_slow_reads_each_permit_gets_a_thread() {
        runOneByOne(8, 1_000_000);
        submit(100, 0);

        assertThat(threads).hasSize(64);
    }

    @Test
    void reads_behind_a_hung_one_get_their_own_threads() {
        pool.add(() -> {
            timers.remove().run();
            assertThat(threads).isEmpty();
            nowNanos += 3_000_000;
            timers.remove().run();
        });
        submit(5, 0);
        threads.remove().run();

        assertThat(threads).hasSize(5);
        assertThat(timers).isEmpty();
    }
}
