package dev.gramme.storage.partition;

import dev.gramme.storage.run.RunFile;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Tells the disk's budget how far the copy of a partition's file has come. Thread-safe. */
public final class RunningCopy {
    private final RunFile original;
    private final Path path;
    private final long liveBytes;
    private final long writtenToOriginal;
    private final AtomicLong writtenBytes = new AtomicLong();

    RunningCopy(RunFile original, Path path) {
        this.original = original;
        this.path = path;
        this.liveBytes = original.shape().neededBytes();
        this.writtenToOriginal = original.writtenBytes();
    }

    /** The live data at the start, and the flushes since, with which the copy must catch up. */
    public long expectedBytes() {
        return liveBytes + Math.max(0, original.writtenBytes() - writtenToOriginal);
    }

    /** Keeps its value after the rename, while the original still takes its space. */
    public long writtenBytes() {
        return writtenBytes.accumulateAndGet(path.toFile().length(), Math::max);
    }
}
