package dev.gramme.storage.log;

import dev.gramme.model.encoding.Slices;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.background.ThreadShutdown;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues mutations for the log, and writes them in a thread of its own with group commit: all queued mutations are
 * written as one frame with one fsync, and then all callbacks are called (Helland et al. 1987, "Group Commit Timers").
 * The next group gathers during the fsync, and for the rest of the {@link CommitInterval}.
 *
 * <p>The queue holds at most {@code maxQueuedMutations}, and {@code queuedBytes}. While background work is behind
 * ({@link LogPause}), the thread pauses, so acknowledgements slow down until the queue is full.
 *
 * <p>Any thread may {@link #append} a log entry. Callbacks run on the log's thread, and must not wait. A delta is
 * useless if the log refused its base, so the key's next state is then logged whole ({@link RefusedBases}).
 */
public final class CommitLog implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CommitLog.class.getName());
    private static final int MAX_GROUP_BYTES = 4 << 20;
    private static final int PROBE_MILLIS = 250;

    /**
     * Log entries up to this size may exceed the queue's limit by an eighth, so that large ones can't keep them out.
     */
    private static final int SMALL_BYTES = 16 << 10;

    /**
     * An encoded log entry. It does not refer to its mutations, or their values would take memory twice.
     *
     * @param freesSpace whether a checkpoint that carries out the mutations frees space on the disk
     * @param bases the keys whose new states may become the base of a delta
     */
    private record Entry(
            Slices encoded,
            int mutations,
            int bytes,
            boolean mustBeFsynced,
            boolean freesSpace,
            List<Key> bases,
            PersistCallback done) {}

    /** Guards the queue and its counts, {@link #rollRequested} and {@link #closing}. */
    private final Object lock = new Object();

    private final LogWriter writer;
    private final FrameBuffer frame = new FrameBuffer();
    private final CommitInterval interval = new CommitInterval();
    private final RefusedBases refusedBases = new RefusedBases();
    private final Thread thread;
    private final int maxQueuedMutations;
    /** Many small mutations may wait, but not many large ones. */
    private final long maxQueuedBytes;

    /** Whether every group is fsynced. Otherwise most frames wait up to {@link #intervalMillis} for their fsync. */
    private final boolean sync;

    private final int intervalMillis;
    private final Supplier<@Nullable LogPause> pause;
    private final LogPauses pauses =
            new LogPauses(System.nanoTime(), what -> LOG.log(System.Logger.Level.WARNING, what));
    private final Runnable onStatusChange;

    private List<Entry> queue = new ArrayList<>();
    private int queuedMutations;
    private long queuedBytes;
    /** Whether a log entry was refused since the log's thread last took a group. */
    private volatile boolean hasOverflowed;

    /** Since when entries have been waiting without any of them being written; 0 if none waits. */
    private volatile long stalledSinceNanos;

    /** Counts of log entries since the start: those queued, those that {@link #fsync} awaits, and those it has got. */
    private long appendedEntries;

    private long awaitedEntries;
    private long fsyncedEntries;

    private boolean rollRequested;
    private boolean closing;
    /** The status that was last reported through {@link #onStatusChange}. */
    private boolean wasWritable = true;

    private boolean wasBroken;

    /**
     * @param pause why the log must pause now; null if it need not
     * @param onStatusChange called when the log becomes writable, full or broken
     */
    public CommitLog(
            LogWriter writer, StorageSettings settings, Supplier<@Nullable LogPause> pause, Runnable onStatusChange) {
        this.writer = writer;
        this.maxQueuedMutations = settings.maxQueuedMutations();
        this.maxQueuedBytes = settings.memory().queuedBytes();
        this.sync = settings.durability() == Durability.SYNC;
        this.intervalMillis = settings.intervalMillis();
        this.pause = pause;
        this.onStatusChange = onStatusChange;
        this.thread = new Thread(this::run, "gramme-log-" + settings.node());
        thread.setDaemon(true);
    }

    public void start() {
        thread.start();
    }

    /**
     * Queues mutations for one log entry. While the log is full, one that only drops partitions still goes into the
     * space that the log leaves free, because the next checkpoint then deletes their files.
     *
     * @return false if the queue is full. Then {@code done} is never called
     */
    public boolean append(LogEntry logEntry, PersistCallback done) {
        List<Key> bases = logEntry.bases();
        return append(lacksBase(logEntry, bases) ? logEntry.whole() : logEntry, bases, done);
    }

    private boolean lacksBase(LogEntry logEntry, List<Key> bases) {
        return logEntry.hasDeltas() && refusedBases.containsAny(bases);
    }

    private boolean append(LogEntry logEntry, List<Key> bases, PersistCallback done) {
        List<Mutation> mutations = logEntry.mutations();
        int bytes = MutationCodec.sizeHint(mutations);
        Slices encoded = MutationCodec.encode(logEntry);
        boolean freesSpace =
                logEntry.states().isEmpty() && mutations.stream().allMatch(Mutation.DropPartition.class::isInstance);
        synchronized (lock) {
            long maxBytes = bytes <= SMALL_BYTES ? maxQueuedBytes + maxQueuedBytes / 8 : maxQueuedBytes;
            boolean fits = queuedMutations + mutations.size() <= maxQueuedMutations && queuedBytes + bytes <= maxBytes;
            // While this entry was being encoded, a full disk may have refused the base of one of its deltas. A replay
            // could not apply that delta, so refuse this entry too. An empty queue takes an entry of any size.
            if (closing || (queuedMutations > 0 && !fits) || lacksBase(logEntry, bases)) {
                refusedBases.refused(bases);
                hasOverflowed = true;
                return false;
            }
            queue.add(new Entry(
                    encoded, mutations.size(), bytes, Mutation.mustBeFsynced(mutations), freesSpace, bases, done));
            refusedBases.queued(bases);
            appendedEntries++;
            queuedMutations += mutations.size();
            queuedBytes += bytes;
            if (stalledSinceNanos == 0) {
                stalledSinceNanos = System.nanoTime();
            }
            // With earlier entries in the queue, the thread is busy or paused, and waking it would gain nothing.
            if (queue.size() == 1) {
                lock.notifyAll();
            }
            return true;
        }
    }

    /**
     * Whether the log is paused and its queue has overflowed. Further writes would only fill the memtables, and keep it
     * paused.
     */
    public boolean isJammed() {
        return hasOverflowed && pause.get() != null;
    }

    /** How long the log has had entries and completed none, be it in a write, an fsync or a pause. Never blocks. */
    public long stalledNanos() {
        long sinceNanos = stalledSinceNanos;
        return sinceNanos == 0 ? 0 : System.nanoTime() - sinceNanos;
    }

    /** How long writes have waited for this reason since the start. Never blocks. */
    public long pausedNanos(LogPause reason) {
        return pauses.nanos(reason);
    }

    public long queuedBytes() {
        synchronized (lock) {
            return queuedBytes;
        }
    }

    public int queuedMutations() {
        synchronized (lock) {
            return queuedMutations;
        }
    }

    /** Wakes the log's thread after a checkpoint found the disk full or broken, so that it reports and probes this. */
    public void wake() {
        synchronized (lock) {
            lock.notifyAll();
        }
    }

    /**
     * Begins a new segment of the log, and waits for that.
     *
     * <p>If the current segment has no frames yet, it counts as the new one.
     *
     * @return the new segment's number
     */
    public long roll() throws InterruptedException {
        synchronized (lock) {
            rollRequested = true;
            lock.notifyAll();
            while (rollRequested && thread.isAlive()) {
                lock.wait(100);
            }
        }
        return writer.segment();
    }

    /** Waits until each log entry that was queued before is fsynced or refused, even if the log should pause. */
    public void fsync() throws InterruptedException {
        synchronized (lock) {
            long awaited = appendedEntries;
            awaitedEntries = awaited;
            lock.notifyAll();
            while (fsyncedEntries < awaited && thread.isAlive()) {
                lock.wait(100);
            }
        }
    }

    /** Serves {@link #fsync} as soon as the awaited entries have left the queue. */
    private void fsyncIfAwaited() {
        long written;
        synchronized (lock) {
            written = appendedEntries - queue.size();
            if (!isFsyncAwaited() || written < awaitedEntries) {
                return;
            }
        }
        if (writer.hasUnsynced()) {
            writer.fsync();
            reportStatus();
        }
        synchronized (lock) {
            fsyncedEntries = written;
            lock.notifyAll();
        }
    }

    private boolean isFsyncAwaited() {
        return fsyncedEntries < awaitedEntries;
    }

    private void run() {
        try {
            while (true) {
                List<Entry> group = take();
                if (group == null) {
                    break;
                }
                long beganNanos = System.nanoTime();
                write(group);
                synchronized (lock) {
                    stalledSinceNanos = queue.isEmpty() ? 0 : System.nanoTime();
                }
                if (sync) {
                    LockSupport.parkNanos(
                            beganNanos + interval.nanosAfter(group.size(), beganNanos) - System.nanoTime());
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error unexpected) {
            writer.breakDown("the log's thread failed: " + unexpected);
            LOG.log(System.Logger.Level.ERROR, "The log's thread failed", unexpected);
            onStatusChange.run();
            failAll();
            throw unexpected;
        }
        writer.close();
    }

    /** Waits for a group to write. Returns null when the log is closing and the queue is empty. */
    private @Nullable List<Entry> take() throws InterruptedException {
        while (true) {
            fsyncIfAwaited();
            boolean roll;
            LogPause waitedFor;
            long beganNanos = System.nanoTime();
            synchronized (lock) {
                waitedFor = pauseOfQueue();
                long waitMillis = waitMillis();
                if (!rollRequested && !closing && (queue.isEmpty() || waitedFor != null) && waitMillis >= 0) {
                    lock.wait(waitMillis);
                }
                roll = rollRequested;
                if (!roll && waitedFor == null && !queue.isEmpty() && pauseOfQueue() == null) {
                    return takeGroup();
                }
                if (!roll && closing && queue.isEmpty()) {
                    return null;
                }
            }
            if (waitedFor != null) {
                pauses.add(waitedFor, beganNanos, System.nanoTime());
            }
            if (roll) {
                // A checkpoint waits for a new segment. The queued mutations need not be written first: they go to the
                // new segment, which the checkpoint keeps.
                writer.roll();
                synchronized (lock) {
                    rollRequested = false;
                    lock.notifyAll();
                }
            }
            idle();
        }
    }

    /**
     * Why the queued entries must wait; null if there are none, or if they need not. A full or broken log does not
     * pause, so that their writers learn of the refusal at once.
     */
    private @Nullable LogPause pauseOfQueue() {
        return queue.isEmpty() || closing || isFsyncAwaited() || !writer.isWritable() ? null : pause.get();
    }

    /**
     * How long to wait for work: -1 for not at all, 0 until somebody wakes the thread, as {@link Object#wait(long)} has
     * it.
     */
    private long waitMillis() {
        // Another thread has found the disk full or broken, and this one has yet to report that.
        if (writer.isWritable() != wasWritable || isFsyncAwaited()) {
            return -1;
        }
        if (!queue.isEmpty()) {
            // The log is paused, and nobody signals the end of a pause, so poll.
            return 5;
        }
        if (writer.isFull()) {
            return PROBE_MILLIS;
        }
        if (!sync && writer.hasUnsynced()) {
            long left = millisUntilFsync();
            return left <= 0 ? -1 : left;
        }
        return 0;
    }

    private List<Entry> takeGroup() {
        hasOverflowed = false;
        List<Entry> all = queue;
        long bytes = 0;
        int count = 0;
        while (count < all.size() && (count == 0 || bytes + all.get(count).bytes() <= MAX_GROUP_BYTES)) {
            bytes += all.get(count).bytes();
            queuedMutations -= all.get(count).mutations();
            queuedBytes -= all.get(count).bytes();
            count++;
        }
        queue = new ArrayList<>(all.subList(count, all.size()));
        return count == all.size() ? all : all.subList(0, count);
    }

    private void idle() {
        writer.probe();
        fsyncIfDue();
        reportStatus();
    }

    private long millisUntilFsync() {
        return intervalMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - writer.firstUnsyncedNanos());
    }

    private void fsyncIfDue() {
        if (!sync && writer.hasUnsynced() && millisUntilFsync() <= 0) {
            writer.fsync();
        }
    }

    private void write(List<Entry> group) {
        writer.probe();
        int reported = 0;
        try {
            PersistCallback.Outcome outcome = commit(group, /* intoReserve= */ false);
            boolean full = outcome == PersistCallback.Outcome.FULL;
            if (full) {
                refuseQueuedWith(group);
            }
            reportStatus();
            for (; reported < group.size(); reported++) {
                Entry entry = group.get(reported);
                // On a full disk, each entry that only drops partitions gets a second try, in the reserved space.
                report(entry, full && entry.freesSpace() ? commit(List.of(entry), /* intoReserve= */ true) : outcome);
            }
        } finally {
            // Entries are left only after an unexpected failure.
            group.subList(reported, group.size()).forEach(entry -> report(entry, PersistCallback.Outcome.BROKEN));
        }
    }

    /**
     * Moves all queued entries into {@code group}, which the disk had no room for, so that the caller refuses them too.
     * They may hold deltas against the group's states. If the disk had room for these later, a replay would find them
     * without their bases.
     */
    private void refuseQueuedWith(List<Entry> group) {
        synchronized (lock) {
            while (!queue.isEmpty()) {
                group.addAll(takeGroup());
            }
            group.forEach(entry -> refusedBases.refused(entry.bases()));
        }
    }

    private PersistCallback.Outcome commit(List<Entry> group, boolean intoReserve) {
        frame.begin();
        for (Entry entry : group) {
            frame.add(entry.encoded());
        }
        boolean fsync = sync || group.stream().anyMatch(Entry::mustBeFsynced);
        PersistCallback.Outcome outcome = writer.commit(frame, fsync, intoReserve);
        fsyncIfDue();
        return outcome;
    }

    private static void report(Entry entry, PersistCallback.Outcome outcome) {
        try {
            entry.done().persisted(outcome);
        } catch (RuntimeException failure) {
            LOG.log(System.Logger.Level.ERROR, "A callback failed on outcome " + outcome, failure);
        }
    }

    private void failAll() {
        List<Entry> left;
        synchronized (lock) {
            closing = true;
            left = queue;
            queue = new ArrayList<>();
            queuedMutations = 0;
            queuedBytes = 0;
            rollRequested = false;
            lock.notifyAll();
        }
        left.forEach(entry -> report(entry, PersistCallback.Outcome.BROKEN));
    }

    private void reportStatus() {
        boolean writable = writer.isWritable();
        boolean broken = !writer.broken().isEmpty();
        if (writable != wasWritable || broken != wasBroken) {
            wasBroken = broken;
            wasWritable = writable;
            onStatusChange.run();
        }
    }

    /** Writes and fsyncs what is queued, and ends the thread. */
    @Override
    public void close() {
        synchronized (lock) {
            closing = true;
            lock.notifyAll();
        }
        ThreadShutdown.await(thread);
    }
}
