package dev.gramme.storage;

import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.storage.run.MergePolicy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Balances merges against clients. While merges keep up, they give way. When they fall behind they stop pausing, and
 * then they hold the log back for a growing share of the time, so that writers slow down gradually.
 *
 * <p>The measure is the most runs that any file has waiting for one merge, at any one token. So the runs of a
 * transfer, which lie side by side, do not slow clients down.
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

    void follow(BackgroundBudget given) {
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

    /** Pauses after a step of a merge, until the budget is open. */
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
