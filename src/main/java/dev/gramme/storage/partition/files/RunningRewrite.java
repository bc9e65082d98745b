package dev.gramme.storage.partition.files;

import dev.gramme.storage.sstable.PartitionFile;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The progress of the rewrite of a partition's file, for the disk's budget and the pace of writers. After its first
 * pass, a rewrite catches up in <em>rounds</em> with what was flushed during the previous one. The merge thread changes
 * this object, and any thread may read it.
 */
public final class RunningRewrite {
    /** A round of up to this size is the last one. It runs under the lock, so flushes wait for it. */
    public static final int LAST_ROUND_BYTES = 4 << 20;

    /**
     * A round is <em>slow</em> if it has more than half as much to copy as the one before, so that the rewrite might
     * never catch up. From the second on, each slow round holds writers back for this much more of the time.
     */
    private static final double THROTTLE_PER_SLOW_ROUND = 0.25;

    /** By then writers are held back as far as possible, so waiting for a small round could take for ever. */
    private static final int MAX_SLOW_ROUNDS = 6;

    private final PartitionFile original;
    private final Path path;
    private final long liveBytes;
    private final long writtenToOriginal;
    private final AtomicLong writtenBytes = new AtomicLong();
    private volatile long roundBytes = Long.MAX_VALUE;
    private final AtomicInteger slowRounds = new AtomicInteger();

    RunningRewrite(PartitionFile original, Path path) {
        this.original = original;
        this.path = path;
        this.liveBytes = original.shape().neededBytes();
        this.writtenToOriginal = original.writtenBytes();
    }

    /**
     * Begins a round, and returns whether it is the last one. If flushes follow each other without a gap although
     * writers are held back, the last round may be as large as one of them.
     *
     * @param bytes flushed since the previous round began
     * @param maxFlushBytes the most that the memtables can hold
     */
    boolean beginRound(long bytes, long maxFlushBytes) {
        if (bytes > roundBytes / 2) {
            slowRounds.incrementAndGet();
        }
        roundBytes = bytes;
        return bytes <= LAST_ROUND_BYTES || (slowRounds.get() >= MAX_SLOW_ROUNDS && bytes <= maxFlushBytes);
    }

    /** Whether the first pass has ended. Any pause of the rewrite now adds to its work. */
    public boolean isCatchingUp() {
        return roundBytes != Long.MAX_VALUE;
    }

    /** The share of the time for which writers should wait, so that the rewrite can catch up. It may exceed 1. */
    public double throttle() {
        return Math.max(0, slowRounds.get() - 1) * THROTTLE_PER_SLOW_ROUND;
    }

    /** The live data at the start, and the flushes since, with which the rewrite must catch up. */
    public long expectedBytes() {
        return liveBytes + Math.max(0, original.writtenBytes() - writtenToOriginal);
    }

    /** Keeps its value after the rename, while the original still takes its space. */
    public long writtenBytes() {
        return writtenBytes.accumulateAndGet(path.toFile().length(), Math::max);
    }
}
