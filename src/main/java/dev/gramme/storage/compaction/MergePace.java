package dev.gramme.storage.compaction;

import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.storage.background.FilePause;
import dev.gramme.storage.log.LogPause;
import dev.gramme.storage.partition.files.RunningRewrite;
import dev.gramme.storage.sstable.MergePolicy;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Balances clients against the {@link Compactor}, the thread that merges the SSTables which writes add to
 * each partition's file. Too many SSTables slow reads down. There are three stages. While merges keep up, they pause
 * whenever clients need the disk. When they fall behind, they stop pausing. When they fall further behind, the commit
 * log pauses for a growing share of the time, so that writers slow down gradually.
 *
 * <p>The backlog is measured as the number of overlapping SSTables that wait for a merge, in the worst file. The
 * SSTables written while a partition arrives from another node cover different tokens and don't overlap, so they do not
 * slow clients down. Nor do the SSTables that are being merged, however long that takes.
 */
final class MergePace {
    /** With this backlog, merges stop pausing for clients. */
    private static final int HURRY_SSTABLES = MergePolicy.TIER_SSTABLES * 3 / 2;

    /** Beyond this backlog, the log pauses for {@link #THROTTLE_PER_SSTABLE} of the time for each further SSTable. */
    private static final int THROTTLE_SSTABLES = 3 * MergePolicy.TIER_SSTABLES;

    private static final double THROTTLE_PER_SSTABLE = 0.025;

    /** Below 1, so that writers slow down but never stop. */
    private static final double MAX_THROTTLE = 0.9;
    /** The log pauses for a part of each such period. */
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final FilePause pause;
    private volatile int waitingSstables;
    private volatile boolean isTaskUrgent;
    /**
     * The share of the time for which the log must pause, so that a rewrite can catch up with the flushes to its file.
     */
    private volatile double rewriteThrottle;

    private volatile boolean isSpaceUrgent;
    /**
     * From 0 to 1: how nearly writers have used up the disk while a rewrite frees space. The log pauses for this share
     * of the time, so that the rewrite ends before writes must be refused.
     */
    private volatile double tightness;

    MergePace(int files) {
        this.pause = new FilePause(files);
    }

    void setBudget(@Nullable BackgroundBudget given) {
        pause.setBudget(given);
    }

    /**
     * Rewrites that free space go through the same stages as merges.
     *
     * @param isUrgent whether garbage piles up, or the disk is short of space
     * @param tightnessNow from 0 to 1: how close writers are to being refused before the rewrite in progress ends
     */
    void setSpace(boolean isUrgent, double tightnessNow) {
        isSpaceUrgent = isUrgent;
        tightness = tightnessNow;
    }

    /**
     * Describes the task in progress.
     *
     * @param dueSstables the overlapping SSTables that are due for a merge in its file, including its own
     * @param rewrite null unless the task is a rewrite
     */
    void setTask(int dueSstables, @Nullable RunningRewrite rewrite) {
        // A long merge must not pause while it leaves reads slow, although its SSTables don't count as waiting. Nor
        // must a rewrite that is catching up with flushes, because each pause gives it more to catch up with.
        isTaskUrgent = dueSstables >= HURRY_SSTABLES || (rewrite != null && rewrite.isCatchingUp());
        rewriteThrottle = rewrite == null ? 0 : rewrite.throttle();
    }

    /** @param sstables 0 while no merge is running, because slower writes would not help then */
    void setWaitingSstables(int sstables) {
        waitingSstables = sstables;
    }

    /** The share of the time for which the log pauses. */
    double throttle() {
        return Math.clamp(Math.max(mergeThrottle(), Math.max(rewriteThrottle, tightness)), 0, MAX_THROTTLE);
    }

    private double mergeThrottle() {
        return (waitingSstables - THROTTLE_SSTABLES) * THROTTLE_PER_SSTABLE;
    }

    /** The cause that decides the {@link #throttle}. */
    LogPause reason() {
        if (mergeThrottle() >= Math.max(rewriteThrottle, tightness)) {
            return LogPause.MERGES;
        }
        return rewriteThrottle > tightness ? LogPause.COPY : LogPause.SPACE;
    }

    boolean holdsLogBack(long nowNanos) {
        return Math.floorMod(nowNanos, PERIOD_NANOS) < throttle() * PERIOD_NANOS;
    }

    /**
     * Pauses after a step of a merge, until the budget for background work, which shrinks while clients are busy,
     * allows more.
     */
    void rest(long bytes) {
        pause.afterBytes(bytes, this::mayRest);
    }

    /** Pauses after a task. Files are flushed together, so hundreds of them may be due at once. */
    void restAfterFile() {
        pause.afterFile(BackgroundBudget.FSYNC_COST_BYTES, this::mayRest);
    }

    private boolean mayRest() {
        return waitingSstables < HURRY_SSTABLES && !isTaskUrgent && !isSpaceUrgent;
    }
}
