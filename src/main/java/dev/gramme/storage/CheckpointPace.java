package dev.gramme.storage;

import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.memory.Cells;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Slows two kinds of background work down, so that clients' requests find the disk free: checkpoints, which write
 * pending changes from memory to the data files, and the compaction of the hint file. It pauses after each file or
 * part, until the {@link BackgroundBudget}, which shrinks while clients are busy, allows more work. It does not pause
 * while the pending changes or the commit log are too large, because writes would then have to wait.
 */
final class CheckpointPace {
    /** The longest wait for the budget, however busy clients are. */
    private static final int MAX_REST_MILLIS = 100;

    private static final long LEAST_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The fixed cost of committing and fsyncing a file, expressed in bytes written. */
    private static final int FILE_COST_BYTES = 32 << 10;

    private final StorageSettings settings;
    /** The memory that holds the pending changes. */
    private final Cells unflushed;

    private final LogWriter log;
    private volatile boolean stopping;
    private volatile @Nullable BackgroundBudget budget;

    CheckpointPace(StorageSettings settings, Cells unflushed, LogWriter log) {
        this.settings = settings;
        this.unflushed = unflushed;
        this.log = log;
    }

    void setBudget(BackgroundBudget given) {
        budget = given;
    }

    /** Ends all pauses, for a shutdown. */
    void stop() {
        stopping = true;
    }

    /**
     * Pauses after a file: as long as it took, up to {@link #LEAST_REST_NANOS}, and then until the budget is open.
     *
     * @param startNanos when the file was begun
     * @param unflushedBefore the unflushed bytes at that time
     */
    void rest(long startNanos, long unflushedBefore) {
        if (!mayRest()) {
            return;
        }
        LockSupport.parkNanos(Math.min(System.nanoTime() - startNanos, LEAST_REST_NANOS));
        // Zero or negative if new writes have outpaced the checkpoint.
        long written = unflushedBefore - unflushed.usedBytes();
        BackgroundBudget given = budget;
        if (given != null && written > 0) {
            rest(given, written + FILE_COST_BYTES);
        }
    }

    /**
     * Pauses after a part of a compaction.
     *
     * @return false if the compaction must be given up: the node stops, or a checkpoint is urgent and can't run during
     *     it
     */
    boolean restInCompaction(long bytes) {
        BackgroundBudget given = budget;
        if (given != null && mayRest()) {
            rest(given, bytes);
        }
        return mayRest();
    }

    private void rest(BackgroundBudget given, long bytes) {
        given.used(bytes, System.nanoTime());
        long latest = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_REST_MILLIS);
        while (mayRest() && System.nanoTime() - latest < 0 && !given.isOpen(System.nanoTime())) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BackgroundBudget.RETRY_MILLIS));
        }
    }

    private boolean mayRest() {
        return !stopping && !settings.mustHurry(Math.max(unflushed.usedBytes(), log.bytes()));
    }
}
