package dev.gramme.storage.partition.files;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.replica.UnreadableFiles;
import dev.gramme.storage.file.StorageContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The partition files that have read errors. Their readable parts stay in use. But a disk may spend many seconds on
 * each attempt at a bad sector, so after a slow failure the whole file is refused for a while. Thread-safe.
 */
final class UnreadablePartitions implements UnreadableFiles {
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A file is refused for this many times as long as its failure took. */
    private static final int PAUSE_FACTOR = 10;

    private record Pause(long endNanos, StoreBrokenException failure) {}

    private final StorageContext context;
    private final PartitionQuarantine quarantine;
    private final Map<Integer, Pause> pauses = new ConcurrentHashMap<>();

    UnreadablePartitions(StorageContext context, PartitionQuarantine quarantine) {
        this.context = context;
        this.quarantine = quarantine;
    }

    @Override
    public boolean mayHaveAny() {
        return context.unavailableFiles().areAny();
    }

    @Override
    public boolean contains(int partition) {
        return mayHaveAny() && context.unavailableFiles().hasReadError(context.partitionFile(partition));
    }

    @Override
    public boolean setAside(int partition) {
        return quarantine.replaceUnreadable(partition);
    }

    /** Runs a read of the partition's file, or repeats its last failure if that was slow and recent. */
    <T> @Nullable T unlessPaused(int partition, Supplier<@Nullable T> read) {
        long startNanos = System.nanoTime();
        if (contains(partition) && pauses.get(partition) instanceof Pause pause && startNanos - pause.endNanos < 0) {
            throw new StoreBrokenException(String.valueOf(pause.failure.getMessage()), pause.failure);
        }
        try {
            return read.get();
        } catch (StoreBrokenException failure) {
            long nowNanos = System.nanoTime();
            if (nowNanos - startNanos >= SLOW_NANOS && contains(partition)) {
                pauses.put(partition, new Pause(nowNanos + PAUSE_FACTOR * (nowNanos - startNanos), failure));
            }
            throw failure;
        }
    }
}
