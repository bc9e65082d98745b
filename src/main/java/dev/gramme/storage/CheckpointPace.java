package dev.gramme.storage;

import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.storage.log.LogWriter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Rests between the files of a checkpoint, and between the parts of a compaction, so that clients' requests find the
 * disk free. It does not rest while memory fills up, or while the log grows long.
 */
final class CheckpointPace {
    /** A checkpoint goes on after this time even if clients leave little of the disk. */
    private static final int MAX_REST_MILLIS = 100;

    private static final long LEAST_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The cost of committing and forcing a file, besides its states, as the number of bytes that cost as much. */
    private static final int FILE_COST_BYTES = 32 << 10;

    private final StorageSettings settings;
    private final AtomicLong unflushedBytes;
    private final LogWriter log;
    private volatile boolean stopping;
    private volatile @Nullable BackgroundBudget budget;

    CheckpointPace(StorageSettings settings, AtomicLong unflushedBytes, LogWriter log) {
        this.settings = settings;
        this.unflushedBytes = unflushedBytes;
        this.log = log;
    }

    void follow(BackgroundBudget given) {
        budget = given;
    }

    /** Rests no more. */
    void stop() {
        stopping = true;
    }

    /**
     * Rests after a file: as long as it took, up to {@link #LEAST_REST_NANOS}, and then until the budget is open.
     *
     * @param startNanos when the file was begun
     * @param unflushedBefore the unflushed bytes at that time
     */
    void rest(long startNanos, long unflushedBefore) {
        if (!mayRest()) {
            return;
        }
        LockSupport.parkNanos(Math.min(System.nanoTime() - startNanos, LEAST_REST_NANOS));
        // Not positive if more has come meanwhile than was written.
        long written = unflushedBefore - unflushedBytes.get();
        BackgroundBudget given = budget;
        if (given != null && written > 0) {
            rest(given, written + FILE_COST_BYTES);
        }
    }

    /**
     * Rests after a part of a compaction.
     *
     * @return whether there is time to go on with it: checkpoints wait for its end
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
        return !stopping && !settings.mustHurry(Math.max(unflushedBytes.get(), log.bytes()));
    }
}
