package dev.gramme.storage;

import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.storage.run.MergePolicy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Balances clients against the {@link Compactor}, the thread that merges the sorted runs (SSTables) which writes add to
 * each partition's file. Too many runs slow reads down. There are three stages. While merges keep up, they pause
 * whenever clients need the disk. When they fall behind, they stop pausing. When they fall further behind, the commit
 * log pauses for a growing share of the time, so that writers slow down gradually.
 *
 * <p>The backlog is measured as the number of overlapping runs that wait for a merge, in the worst file. The runs
 * written while a partition arrives from another node cover different tokens and don't overlap, so they do not slow
 * clients down.
 */
final class MergePace {
    private static final int HURRY_RUNS = MergePolicy.TIER_RUNS * 3 / 2;
    private static final int THROTTLE_RUNS = 3 * MergePolicy.TIER_RUNS;
    private static final double THROTTLE_PER_RUN = 0.025;
    private static final double MAX_THROTTLE = 0.9;
    /** The log pauses for a part of each such period. */
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The longest wait for the budget after a step, however busy clients are. */
    private static final int MAX_REST_MILLIS = 100;

    private volatile @Nullable BackgroundBudget budget;
    private volatile int waitingRuns;

    void setBudget(BackgroundBudget given) {
        budget = given;
    }

    /** @param runs 0 while nothing is merged, because slower writes would not help then */
    void setWaitingRuns(int runs) {
        waitingRuns = runs;
    }

    /** The share of the time for which the log pauses. */
    double throttle() {
        return Math.clamp((waitingRuns - THROTTLE_RUNS) * THROTTLE_PER_RUN, 0, MAX_THROTTLE);
    }

    boolean holdsLogBack(long nowNanos) {
        return Math.floorMod(nowNanos, PERIOD_NANOS) < throttle() * PERIOD_NANOS;
    }

    /**
     * Pauses after a step of a merge, until the budget for background work, which shrinks while clients are busy,
     * allows more.
     */
    void rest(long bytes) {
        BackgroundBudget given = budget;
        if (given == null || waitingRuns >= HURRY_RUNS) {
            return;
        }
        given.used(bytes, System.nanoTime());
        long latest = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_REST_MILLIS);
        while (System.nanoTime() - latest < 0 && !given.isOpen(System.nanoTime())) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BackgroundBudget.RETRY_MILLIS));
        }
    }
}
