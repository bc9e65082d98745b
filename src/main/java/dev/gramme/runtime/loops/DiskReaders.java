package dev.gramme.runtime.loops;

import dev.gramme.protocol.core.reads.ReadLane;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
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

    private record Lane(ThreadPoolExecutor threads, Semaphore permits) {}

    private final Map<ReadLane, Lane> lanes = new EnumMap<>(ReadLane.class);
    private final Consumer<Throwable> onFailure;

    /** When each read in progress began. */
    private final Map<Thread, Long> beganNanos = new ConcurrentHashMap<>();

    private final LongAdder smallReads = new LongAdder();
    private final LongAdder smallReadNanos = new LongAdder();

    private volatile boolean isClosed;

    public DiskReaders(long heapBytes, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        int largeReads = Math.clamp(heapBytes / HEAP_BYTES_PER_LARGE_READ, MIN_LARGE_READS, MAX_LARGE_READS);
        for (ReadLane lane : ReadLane.values()) {
            int width = switch (lane) {
                case SMALL -> SMALL_READS;
                case RECORDS -> RECORD_READS;
                case LARGE, BACKGROUND, BULK -> largeReads;
            };
            String name = "gramme-read-" + lane.name().toLowerCase(Locale.ROOT) + "-";
            ThreadPoolExecutor threads = new ThreadPoolExecutor(
                    width,
                    width,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name(name, 0).daemon().factory(),
                    new ThreadPoolExecutor.DiscardPolicy());
            threads.allowCoreThreadTimeOut(true);
            lanes.put(lane, new Lane(threads, new Semaphore(width)));
        }
    }

    /** Runs a read as soon as its lane has a permit. {@link #release} must follow. */
    void submit(ReadLane lane, Runnable read) {
        Lane chosen = Objects.requireNonNull(lanes.get(lane));
        chosen.threads.execute(() -> {
            chosen.permits.acquireUninterruptibly();
            if (isClosed) {
                chosen.permits.release();
                return;
            }
            long began = System.nanoTime();
            beganNanos.put(Thread.currentThread(), began);
            try {
                read.run();
            } catch (RuntimeException | Error failure) {
                onFailure.accept(failure);
            } finally {
                beganNanos.remove(Thread.currentThread());
                if (lane == ReadLane.SMALL) {
                    smallReadNanos.add(System.nanoTime() - began);
                    smallReads.increment();
                }
            }
        });
    }

    /** The age of the oldest read in progress; 0 if there is none. */
    public long oldestReadNanos() {
        long nowNanos = System.nanoTime();
        long oldest = 0;
        for (long began : beganNanos.values()) {
            oldest = Math.max(oldest, nowNanos - began);
        }
        return oldest;
    }

    public long smallReads() {
        return smallReads.sum();
    }

    /** The time that all {@link #smallReads} have taken together. */
    public long smallReadNanos() {
        return smallReadNanos.sum();
    }

    void release(ReadLane lane) {
        Objects.requireNonNull(lanes.get(lane)).permits.release();
    }

    /** Waits for the reads that have begun. They are not interrupted, because that would close their files. */
    @Override
    public void close() {
        isClosed = true;
        for (Lane lane : lanes.values()) {
            // The loops return no permits any more. Each waiting thread passes this one on as it gives up.
            lane.permits.release();
            lane.threads.shutdown();
        }
        try {
            for (Lane lane : lanes.values()) {
                lane.threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
