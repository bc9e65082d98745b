package dev.gramme.storage.checkpoint;

import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundBudgets;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.storage.background.FilePause;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.memory.Cells;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.storage.space.SpaceMonitor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Slows two kinds of background work down, so that clients' requests find the disk free: checkpoints, which write
 * pending changes from memory to the data files, and the compaction of the hint file. It pauses after each file or
 * part, until the {@link BackgroundBudget}, which shrinks while clients are busy, allows more work. It does not pause
 * while the pending changes or the commit log are too large, because writes would then have to wait.
 */
final class CheckpointPace {
    /**
     * Bounds the pause that follows each file even while the budget is open. It leaves the disk free for the log's
     * fsyncs.
     */
    private static final long LEAST_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final StorageSettings settings;

    /** The memory that holds the pending changes. */
    private final Cells unflushed;

    private final LogWriter log;
    private final SpaceMonitor space;
    private final FilePause pause;
    private final FilePause compactionPause;
    private final AtomicInteger waitingThreads = new AtomicInteger();
    private volatile boolean stopping;
    private volatile boolean isUrgent;

    CheckpointPace(StorageSettings settings, Cells unflushed, LogWriter log, SpaceMonitor space) {
        this.settings = settings;
        this.unflushed = unflushed;
        this.log = log;
        this.space = space;
        this.pause = new FilePause(settings.partitions());
        this.compactionPause = new FilePause(/* files= */ 1);
    }

    void setBudgets(BackgroundBudgets given) {
        pause.setBudget(given.of(BackgroundWork.CHECKPOINTS));
        compactionPause.setBudget(given.of(BackgroundWork.CHECKPOINTS));
    }

    /** Suspends all pauses, or resumes them. */
    void setUrgent(boolean urgent) {
        isUrgent = urgent;
    }

    /** Ends all pauses, for a shutdown. */
    void stop() {
        stopping = true;
    }

    /** Runs work that waits for the checkpoint in progress, which leaves no gaps between files meanwhile. */
    boolean awaitedBy(BooleanSupplier work) {
        waitingThreads.incrementAndGet();
        try {
            return work.getAsBoolean();
        } finally {
            waitingThreads.decrementAndGet();
        }
    }

    /**
     * Pauses after a file was written or deleted: as long as that took, up to {@link #LEAST_REST_NANOS}, and then until
     * the budget is open. If nothing is waiting for the checkpoint, it also leaves a gap between files, so that the
     * log's fsyncs don't queue behind hundreds of its own.
     *
     * @param startNanos when the file was begun
     */
    void rest(long startNanos, long writtenBytes) {
        // On a nearly full disk, a pending write takes room twice, in the log and for its flush, until this checkpoint
        // ends.
        if (!mayRest() || space.needsCheckpoint()) {
            return;
        }
        LockSupport.parkNanos(Math.min(System.nanoTime() - startNanos, LEAST_REST_NANOS));
        long cost = writtenBytes + BackgroundBudget.FSYNC_COST_BYTES;
        // No gap if another thread waits for this checkpoint, or if the disk or the memory is waiting to be freed.
        if (waitingThreads.get() > 0 || space.isFull() || settings.mustWriteSome(waitingBytes())) {
            pause.afterBytes(cost, this::mayRest);
        } else {
            pause.afterFile(cost, this::mayRest);
        }
    }

    /**
     * Pauses after a part of a compaction.
     *
     * @return false if the compaction must be given up, because the node stops
     */
    boolean restInCompaction(long bytes) {
        compactionPause.afterBytes(bytes, this::mayRest);
        return !stopping;
    }

    private boolean mayRest() {
        return !stopping && !isUrgent && !settings.mustHurry(waitingBytes());
    }

    private long waitingBytes() {
        return Math.max(unflushed.usedBytes(), log.bytes());
    }
}
