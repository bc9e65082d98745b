package dev.gramme.storage.checkpoint;

import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.storage.background.ThreadShutdown;
import dev.gramme.storage.file.BackgroundReads;
import dev.gramme.storage.hint.HintFile;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.space.SpaceMonitor;
import dev.gramme.storage.stores.StateAndHintStores;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reclaims the space of delivered and replaced hints, by rewriting the hint file with only its live data. The
 * checkpoints' thread decides when, and the rewrite runs in a thread of its own, so that neither waits for the other.
 * The threshold is higher while clients write, unless the disk is nearly full. When clients are quiet, this class also
 * deletes the files that the commit log keeps for reuse.
 */
final class HintCompaction {
    private static final System.Logger LOG = System.getLogger(HintCompaction.class.getName());

    /** The file is rewritten when it is this many times as large as its live data. */
    private static final double TIMES_WHEN_BUSY = 2;

    /** Higher for a small file: if a few hints are replaced all the time, each checkpoint would double it. */
    private static final double TIMES_WHEN_BUSY_AND_SMALL = 4;

    private static final int SMALL_BYTES = 8 << 20;
    private static final double TIMES_WHEN_QUIET_OR_SHORT = 1.25;
    private static final int RETRY_MILLIS = 60_000;

    private final HintFile hints;
    private final BackgroundReads reads;
    private final LogWriter log;
    private final SpaceMonitor space;
    private final CheckpointPace pace;
    private final String threadName;
    private volatile long notBeforeNanos = System.nanoTime();
    private volatile @Nullable Thread thread;

    HintCompaction(StateAndHintStores stores, LogWriter log, CheckpointPace pace, SpaceMonitor space) {
        this.threadName = "gramme-hints-" + stores.context().settings().node();
        this.space = space;
        this.hints = stores.hintFile();
        this.reads = stores.context().buffers().backgroundReads();
        this.log = log;
        this.pace = pace;
    }

    /** Begins a compaction if one is due, and none is in progress. */
    void startIfDue(boolean isQuiet) {
        if (System.nanoTime() - notBeforeNanos < 0 || (thread instanceof Thread last && last.isAlive())) {
            return;
        }
        // Under load, deleting the spare files would delay writes, and the log would have to fill new ones with zeros.
        // A failure logs a warning, so it must not be repeated at each poll.
        if (isQuiet && !log.deleteSpares()) {
            waitBeforeRetry();
        }
        double whenBusy = hints.liveBytes() < SMALL_BYTES ? TIMES_WHEN_BUSY_AND_SMALL : TIMES_WHEN_BUSY;
        double times = isQuiet || space.tightness() > 0 ? TIMES_WHEN_QUIET_OR_SHORT : whenBusy;
        // Checked here too, so that no thread is started in vain at each poll.
        if (isDue(times)) {
            thread = Thread.ofPlatform().name(threadName).daemon().start(() -> tryToCompact(times));
        }
    }

    /** Waits for the compaction in progress, which gives up once the {@link CheckpointPace} is stopped. */
    void await() {
        if (thread instanceof Thread last) {
            ThreadShutdown.await(last);
        }
    }

    /** The new file needs room next to the old one, so a rewrite that would not fit is not due. */
    private boolean isDue(double times) {
        return hints.isWorthCompacting(times)
                && hints.liveBytes() <= space.measure().rewriteRoom(space.isFull());
    }

    private void tryToCompact(double times) {
        try (var counted = reads.of(BackgroundWork.CHECKPOINTS)) {
            compact(times);
        } catch (IOException | RuntimeException | Error failure) {
            // If the file is damaged, its next reader reports it.
            LOG.log(System.Logger.Level.WARNING, "The hints could not be compacted: {0}", failure.toString());
            waitBeforeRetry();
        }
    }

    /**
     * Compacts the file if it is {@code times} as large as its live data. It gives up if the node stops, or if the new
     * file is about to take the disk's last room, which the metadata files need. Another attempt would probably end the
     * same way, so it has to wait.
     */
    synchronized void compact(double times) throws IOException {
        if (isDue(times) && !rewrite()) {
            waitBeforeRetry();
        }
    }

    /** Rewrites the file however little that frees. Returns whether it holds no earlier garbage any more. */
    synchronized boolean erase() throws IOException {
        return !hints.openOrDelete() || (hints.liveBytes() <= space.measure().rewriteRoom(space.isFull()) && rewrite());
    }

    private boolean rewrite() throws IOException {
        return hints.compact(
                bytes -> pace.restInCompaction(bytes) && !space.measure().isExhausted());
    }

    private void waitBeforeRetry() {
        notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
    }
}
