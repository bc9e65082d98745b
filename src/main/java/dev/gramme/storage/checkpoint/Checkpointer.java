package dev.gramme.storage.checkpoint;

import dev.gramme.protocol.core.background.BackgroundBudgets;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.storage.file.NeededSegments;
import dev.gramme.storage.log.CommitLog;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.log.QuietTime;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.storage.space.SpaceMonitor;
import dev.gramme.storage.stores.StateAndHintStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a checkpoint is due, and runs it in a thread of its own. When the memtables or the log have grown large
 * enough, it writes the files that changed most. All files are written when clients have become quiet, or after
 * {@link #MAX_AGE_MILLIS}. The thread also starts the {@link HintCompaction}.
 *
 * <p>Other threads run checkpoints too, at shutdown, to install a transferred file and after the loss of a log
 * segment; this object's lock lets only one run at a time.
 */
public final class Checkpointer implements Runnable {
    private static final System.Logger LOG = System.getLogger(Checkpointer.class.getName());

    /** The maximum <em>age</em>: the time since the last checkpoint of all files. */
    private static final int MAX_AGE_MILLIS = 300_000;
    /** The maximum age while something {@linkplain #isAwaited waits} for a checkpoint of all files. */
    private static final int MAX_AGE_IF_AWAITED_MILLIS = 30_000;
    /** The maximum age of an awaited checkpoint while the memtables are small, which makes it cheap. */
    private static final int MAX_AGE_IF_QUIET_MILLIS = 5_000;

    private static final int POLL_MILLIS = 250;

    /**
     * The pause while the memtables are large. Fetching a partition from other nodes could fill them within
     * {@link #POLL_MILLIS}.
     */
    private static final int BUSY_POLL_MILLIS = 20;
    /** How long the thread sleeps while nothing waits for a checkpoint. {@link #wake} ends it. */
    public static final int SLEEP_MILLIS = 5_000;

    private static final int RETRY_MILLIS = 1_000;

    /** Deletes are flushed early once they have removed 1/8 of the data. */
    private static final int GARBAGE_SHARE = 8;

    /**
     * A delta takes little room in the log, but a replay must rebuild the whole state from it. A checkpoint is
     * requested when these states add up to this size, which bounds the time of a replay.
     */
    private static final long MAX_REBUILT_BYTES = 2L << 30;

    /** The total size of the states logged as deltas since the last checkpoint of all files began. */
    private final AtomicLong rebuiltBytes = new AtomicLong();

    private final StorageSettings settings;
    private final LogWriter writer;
    private final StateAndHintStores stores;
    private final List<Path> damagedSegments;
    private final Checkpoint checkpoint;
    private final CheckpointPace pace;
    private final HintCompaction compaction;
    private volatile boolean compactsHintsManually;
    private final QuietTime quiet;
    private final SpaceMonitor space;
    /** This thread while it sleeps. */
    private volatile @Nullable Thread sleeping;

    private volatile boolean stopping;
    private volatile boolean requested;
    private volatile long checkpoints;

    /**
     * The count of bytes that deletes and much smaller states have replaced, as the last checkpoint of all files began.
     */
    private volatile long shrunkBytesAtFlush;

    /** @param checkpointed the segments that the files need, as the checkpoint file says */
    public Checkpointer(
            StateAndHintStores stores,
            LogWriter writer,
            CommitLog log,
            SpaceMonitor space,
            List<Path> damagedSegments,
            NeededSegments checkpointed) {
        this.settings = stores.context().settings();
        this.writer = writer;
        this.stores = stores;
        this.damagedSegments = new CopyOnWriteArrayList<>(damagedSegments);
        this.pace = new CheckpointPace(settings, stores.memory(), writer, space);
        this.space = space;
        this.checkpoint = new Checkpoint(stores, writer, log, pace, space, this.damagedSegments, checkpointed);
        this.quiet = new QuietTime(writer);
        this.compaction = new HintCompaction(stores, writer, pace, space);
        stores.states().fileTransfers().checkpointedBy(this::checkpointNow);
    }

    /** How many checkpoints have ended since the node started. */
    public long checkpoints() {
        return checkpoints;
    }

    /** Pauses between files as these budgets say, from now on. */
    public void pacedBy(BackgroundBudgets budgets) {
        pace.setBudgets(budgets);
    }

    public void stop() {
        stopping = true;
        pace.stop();
    }

    /** Whether this process has written the file {@code checkpoint}. */
    public boolean hasCheckpointFile() {
        return checkpoint.hasCheckpointFile();
    }

    /** Requests a checkpoint of all files now, however little waits in memory. */
    public void request() {
        requested = true;
        wake();
    }

    /** Requests a checkpoint that makes no pauses. */
    public void requestUrgently() {
        request();
        pace.setUrgent(true);
    }

    /** Notes that states of this total size are being logged as deltas. */
    public void deltasLogged(long stateBytes) {
        if (rebuiltBytes.addAndGet(stateBytes) > MAX_REBUILT_BYTES) {
            request();
        }
    }

    /** Call this after a mutation was applied: the thread then checks whether a checkpoint is due. */
    public void wake() {
        Thread thread = sleeping;
        if (thread != null) {
            sleeping = null;
            LockSupport.unpark(thread);
        }
    }

    /**
     * Moves a damaged log segment to the quarantine, instead of deleting it, as soon as the files hold its mutations.
     * Requests a checkpoint for that.
     */
    public void quarantineSegment(Path segment) {
        damagedSegments.add(segment);
        request();
    }

    /** Whether this log segment is known to be damaged. */
    public boolean isDamaged(Path segment) {
        return damagedSegments.contains(segment);
    }

    @Override
    public void run() {
        while (!stopping) {
            sleep();
            boolean wasRequested = requested;
            Due due = due();
            if (!stopping && due != Due.NOTHING && writer.broken().isEmpty() && !tryCheckpoint(due == Due.ALL)) {
                // The failed checkpoint has cleared the request, which must stay for the retry.
                if (wasRequested) {
                    requested = true;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            }
            if (!stopping && !compactsHintsManually && writer.broken().isEmpty()) {
                startHintCompaction();
            }
        }
    }

    /** Writes all files without pauses, on the caller's thread. Returns whether that succeeded. */
    public boolean checkpointNow() {
        return pace.awaitedBy(this::checkpointUnlessStopping);
    }

    private synchronized boolean checkpointUnlessStopping() {
        boolean wasRequested = requested;
        boolean complete = !stopping && checkpoint(/* all= */ true, /* paced= */ false);
        // The failed checkpoint has cleared a request that was meant for the checkpoints' thread, which must still see
        // it.
        if (wasRequested && !complete) {
            request();
        }
        return complete;
    }

    private void startHintCompaction() {
        try {
            compaction.startIfDue(quiet.isQuiet());
        } catch (RuntimeException | Error unexpected) {
            // For example, the system may refuse another thread. Checkpoints must go on.
            LOG.log(System.Logger.Level.WARNING, "The compaction of the hints could not start", unexpected);
        }
    }

    /** Call this after {@link #stop}, when the checkpoints' thread has ended. */
    public void awaitHintCompaction() {
        compaction.await();
    }

    /** This thread must never end: nothing else shortens the log and empties the memtables. */
    private boolean tryCheckpoint(boolean all) {
        try {
            return checkpoint(all, /* paced= */ true);
        } catch (RuntimeException | Error unexpected) {
            // For example, a JVM without a free file descriptor may fail to load a class.
            LOG.log(System.Logger.Level.ERROR, "A checkpoint failed and will be retried", unexpected);
            return false;
        }
    }

    private void sleep() {
        // Set before the check, so that a mutation that comes after the check ends the sleep.
        sleeping = Thread.currentThread();
        if (!requested && !isAnythingWaiting()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SLEEP_MILLIS));
        }
        sleeping = null;
        if (!stopping) {
            // Also after a sleep, so that the write which ended it finds the disk free.
            int millis = stores.unflushedBytes() > settings.segmentBytes() || space.needsCheckpoint()
                    ? BUSY_POLL_MILLIS
                    : POLL_MILLIS;
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    private enum Due {
        NOTHING,
        /** The files that changed most. */
        SOME,
        ALL
    }

    /**
     * All files are due on request, when clients have been quiet for long enough, or when the last checkpoint of all
     * files is too old; the age limit is much lower while something {@linkplain #isAwaited waits} for one. Otherwise
     * some files are due if the memtables or the log are large, or if a partition refuses new keys: only a flush can
     * show that its file is available again.
     */
    private Due due() {
        long unflushed = stores.unflushedBytes();
        long waiting = Math.max(unflushed, writer.bytes());
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - checkpoint.flushedNanos());
        int awaitedMillis = settings.areClientsBusy(unflushed) ? MAX_AGE_IF_AWAITED_MILLIS : MAX_AGE_IF_QUIET_MILLIS;
        if (requested
                || space.needsCheckpoint()
                || (ageMillis > awaitedMillis && isAwaited())
                || (ageMillis > MAX_AGE_MILLIS && unflushed > 0)
                // The minimum keeps a long quiet time from causing a checkpoint after every single write.
                || settings.mustWriteAll(waiting, Math.min(ageMillis, quiet.millis()))) {
            return Due.ALL;
        }
        boolean refusesKeys =
                settings.mustRefuseNewKeys(stores.states().flusher().stuckBytes());
        return settings.mustWriteSome(waiting) || refusesKeys ? Due.SOME : Due.NOTHING;
    }

    private boolean isAnythingWaiting() {
        return stores.unflushedBytes() > 0 || isAwaited();
    }

    /**
     * Whether something other than the size of the memtables needs a checkpoint: a dropped partition whose file must be
     * removed, a partition that was rebuilt after a loss but that the disk still lists as incomplete, pending changes
     * on a full disk, or many deleted values.
     */
    private boolean isAwaited() {
        return stores.states().flusher().hasDrops()
                || stores.incomplete().awaitsCheckpoint()
                || (space.isFull() && stores.unflushedBytes() > 0)
                || hidesMuchGarbage();
    }

    /** Tombstones take little memory, but the space of their values can be freed only after they are flushed. */
    private boolean hidesMuchGarbage() {
        long shrunk = stores.states().updater().shrunkBytes() - shrunkBytesAtFlush;
        return shrunk > settings.segmentBytes() && shrunk > stores.states().bytes() / GARBAGE_SHARE;
    }

    /**
     * Runs a checkpoint now.
     *
     * @param all whether to write all files, and not only those that changed most
     * @param paced whether to pause between files, so that clients' requests find the disk free
     * @return whether all chosen files were written
     */
    public synchronized boolean checkpoint(boolean all, boolean paced) {
        boolean everything = all || requested;
        requested = false;
        if (everything) {
            rebuiltBytes.set(0);
            shrunkBytesAtFlush = stores.states().updater().shrunkBytes();
        }
        boolean complete;
        try (var counted = stores.context().buffers().backgroundReads().of(BackgroundWork.CHECKPOINTS)) {
            complete = checkpoint.run(everything, paced);
        }
        // A request that came during this checkpoint may be an urgent one, so the next must not pause either.
        if (!requested) {
            pace.setUrgent(false);
        }
        if (complete) {
            checkpoints++;
        }
        return complete;
    }

    /** Writes all files on the caller's thread, pausing for clients. Returns whether that succeeded. */
    public synchronized boolean checkpointPaced() {
        return !stopping && checkpoint(/* all= */ true, /* paced= */ true);
    }

    /** Rewrites the hint file on the caller's thread. Returns whether that succeeded. */
    public boolean eraseHints() throws IOException {
        return !stopping && compaction.erase();
    }

    /** Leaves the compaction of the hints to {@link #compactHints} from now on. For tests. */
    public void compactHintsManually() {
        compactsHintsManually = true;
    }

    /** Compacts the hints if they take {@code times} the space that they need. For tests, which can't wait for it. */
    public void compactHints(double times) throws IOException {
        compaction.compact(times);
    }
}
