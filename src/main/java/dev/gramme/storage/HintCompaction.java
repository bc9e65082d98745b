package dev.gramme.storage;

import dev.gramme.storage.hint.HintFile;
import dev.gramme.storage.log.LogWriter;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Reclaims the space of delivered and replaced hints, by replacing the hint file with a copy of its live data. It runs
 * between checkpoints (which write recent changes to the files), on their thread. A copy costs as much as several
 * checkpoints, so the threshold is higher while clients write, unless the disk is nearly full. When clients are quiet,
 * it also deletes the files that the commit log keeps for reuse.
 */
final class HintCompaction {
    private static final System.Logger LOG = System.getLogger(HintCompaction.class.getName());
    private static final double TIMES_WHEN_BUSY = 4;
    private static final double TIMES_WHEN_QUIET_OR_SHORT = 1.25;
    private static final int RETRY_MILLIS = 60_000;

    private final HintFile hints;
    private final LogWriter log;
    private final SpaceMonitor space;
    private final CheckpointPace pace;
    private long notBeforeNanos = System.nanoTime();

    HintCompaction(StateAndHintStores stores, LogWriter log, CheckpointPace pace, SpaceMonitor space) {
        this.space = space;

        this.hints = stores.hintFile();
        this.log = log;
        this.pace = pace;
    }

    void runIfDue(boolean isQuiet) {
        if (System.nanoTime() - notBeforeNanos < 0) {
            return;
        }
        if (isQuiet && !log.deleteSpares()) {
            waitBeforeRetry();
        }
        try {
            compact(isQuiet || space.tightness() > 0 ? TIMES_WHEN_QUIET_OR_SHORT : TIMES_WHEN_BUSY);
        } catch (IOException | RuntimeException | Error failure) {
            // If the file is damaged, its next reader reports it. Checkpoints must go on after any failure.
            LOG.log(System.Logger.Level.WARNING, "The hints could not be compacted: {0}", failure.toString());
            waitBeforeRetry();
        }
    }

    /** Compacts the file if it is {@code times} as large as its live data. */
    void compact(double times) throws IOException {

        if (hints.isWorthCompacting(times)
                && hints.liveBytes() <= room()
                && !hints.compact(bytes ->
                        pace.restInCompaction(bytes) && !space.measure().isExhausted())) {
            waitBeforeRetry();
        }
    }

    /** The copy must not make the node full, but may use the reserve if it is full already. */
    private long room() {
        DiskBudget budget = space.measure();
        return space.isFull() ? budget.room() : budget.headroom();
    }

    private void waitBeforeRetry() {
        notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
    }
}
