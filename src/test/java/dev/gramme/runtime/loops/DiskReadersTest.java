package dev.gramme.runtime.loops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.reads.ReadLane;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DiskReadersTest {
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final DiskReaders readers = new DiskReaders(256 << 20, failure::complete);

    @AfterEach
    void close() {
        readers.close();
    }

    @Test
    void many_small_reads_wait_for_the_disk_at_once() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(DiskReaders.SMALL_READS);
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        for (int i = 0; i < DiskReaders.SMALL_READS; i++) {
            readers.submit(ReadLane.SMALL, () -> {
                begun.countDown();
                disk.join();
            });
        }
        begun.await();
        disk.complete(true);
    }

    @Test
    void a_large_read_keeps_its_place_until_its_result_is_taken() throws InterruptedException {
        Semaphore results = new Semaphore(0);
        for (int i = 0; i < 100; i++) {
            readers.submit(ReadLane.LARGE, results::release);
        }
        results.acquire(2);
        readers.release(ReadLane.LARGE);
        results.acquire();
        readers.close();
        assertThat(results.availablePermits()).isZero();
    }

    @Test
    void an_unexpected_exception_is_reported() {
        readers.submit(ReadLane.BACKGROUND, () -> {
            throw new IllegalStateException("a bug");
        });
        assertThat(failure.join()).hasMessage("a bug");
    }
}
