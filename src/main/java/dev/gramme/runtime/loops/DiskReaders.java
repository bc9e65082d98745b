package dev.gramme.runtime.loops;

import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.transport.Burst;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The thread pools that read from the disk for all data loops, so that these can serve other keys meanwhile.
 *
 * <p>Each lane has its own pool and a fixed number of permits, so that none delays another. A read holds its permit
 * until its loop has taken the result, so the permits also bound the memory that results take. The loops themselves
 * bound the number of reads that wait for a permit.
 */
public final class DiskReaders implements AutoCloseable {
    /** A cloud volume needs about this many reads in flight to reach its throughput. */
    static final int SMALL_READS = 64;

    /** A page of records holds up to twice as many bytes as a small state. */
    private static final int RECORD_READS = 32;

    /**
     * Each of the other lanes gets one permit per this much heap. A read may hold two copies of all siblings of the
     * largest key.
     */
    private static final long HEAP_BYTES_PER_LARGE_READ = 128 << 20;

    private static final int MIN_LARGE_READS = 2;
    private static final int MAX_LARGE_READS = 32;
    private static final int IDLE_SECONDS = 30;
    private static final int CLOSE_SECONDS = 5;

    /** How often a pool with queued reads checks whether a slow one holds them up. */
    private static final int CHECK_MILLIS = 3;

    private final Map<ReadLane, ReaderPool> lanes = new EnumMap<>(ReadLane.class);
    /** One object for each lane, so that a {@link Burst} runs it once for all its reads. */
    private final Map<ReadLane, Runnable> dispatches = new EnumMap<>(ReadLane.class);

    private final Consumer<Throwable> onFailure;

    /** The permits bound their number. The thread that has worked last is called first, because its caches are warm. */
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name("gramme-read-", 0).daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1,
            Thread.ofPlatform().name("gramme-read-timer").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    public DiskReaders(long heapBytes, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        int largeReads = Math.clamp(heapBytes / HEAP_BYTES_PER_LARGE_READ, MIN_LARGE_READS, MAX_LARGE_READS);
        for (ReadLane lane : ReadLane.values()) {
            int permits = switch (lane) {
                case SMALL -> SMALL_READS;
                case RECORDS -> RECORD_READS;
                case LARGE, BACKGROUND, BULK -> largeReads;
            };
            ReaderPool pool = new ReaderPool(permits, threads, this::checkLater, System::nanoTime);
            lanes.put(lane, pool);
            dispatches.put(lane, reportingFailure(pool::dispatch));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void checkLater(Runnable check) {
        timer.schedule(reportingFailure(check), CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Runs a read as soon as its lane has a permit. {@link #release} must follow. */
    void submit(ReadLane lane, Runnable read) {
        poolOf(lane).add(reportingFailure(read));
        dispatch(lane);
    }

    void release(ReadLane lane) {
        if (poolOf(lane).release()) {
            dispatch(lane);
        }
    }

    /** An event loop first runs its other requests, so that their reads can share a thread. */
    private void dispatch(ReadLane lane) {
        Burst.atEnd(Objects.requireNonNull(dispatches.get(lane)));
    }

    private Runnable reportingFailure(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                onFailure.accept(failure);
            }
        };
    }

    /** The age of the oldest read in progress; 0 if there is none. */
    public long oldestReadNanos() {
        return lanes.values().stream()
                .mapToLong(ReaderPool::oldestReadNanos)
                .max()
                .orElse(0);
    }

    public long smallReads() {
        return poolOf(ReadLane.SMALL).endedReads();
    }

    /** The time that all {@link #smallReads} have taken together. */
    public long smallReadNanos() {
        return poolOf(ReadLane.SMALL).endedNanos();
    }

    private ReaderPool poolOf(ReadLane lane) {
        return Objects.requireNonNull(lanes.get(lane));
    }

    /** Waits for the reads that have begun. They are not interrupted, because that would close their files. */
    @Override
    public void close() {
        lanes.values().forEach(ReaderPool::close);
        timer.shutdown();
        threads.shutdown();
        try {
            threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
