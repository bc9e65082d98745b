package dev.gramme.storage.log;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.background.ThreadShutdown;
import dev.gramme.storage.log.LogQueue.Entry;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues mutations for the log, and writes them in a thread of its own with group commit: all queued mutations are
 * written as one frame with one fsync, and then all callbacks are called (Helland et al. 1987, "Group Commit Timers").
 * The next group gathers during the fsync, and for the rest of the {@link CommitInterval}.
 *
 * <p>The log refuses no entry, because readers see its mutations already. It writes them in order, so the disk always
 * has a prefix of what memory shows. While background work is behind ({@link LogPause}) or the disk has no room, they
 * wait. The queue stays bounded because the node takes no new writes while it {@linkplain #isQueueFull is full}.
 *
 * <p>Any thread may {@link #append} a log entry. Callbacks run on the log's thread, and must not wait.
 */
public final class CommitLog implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CommitLog.class.getName());
    private static final int PROBE_MILLIS = 250;

    /** Guards the queue, and the fields that are neither final nor volatile. */
    private final Object lock = new Object();

    private final LogWriter writer;
    private final FrameBuffer frame = new FrameBuffer();
    private final CommitInterval interval = new CommitInterval();
    private final LogQueue queue = new LogQueue();
    /** The entries between {@link #beginApplying} and {@link #endApplying}; at most one for each data loop. */
    private final List<LogEntry> applying = new ArrayList<>();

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

    private volatile Executor reporter = Runnable::run;

    /** Since when entries have been waiting without any of them being written; 0 if none waits. */
    private volatile long stalledSinceNanos;

    /** Counts of log entries since the start: those queued, those that {@link #fsync} awaits, and those it has got. */
    private long appendedEntries;

    private long awaitedEntries;
    private long fsyncedEntries;

    /** Counts the attempts to write a group. */
    private long attempts;

    /** The number of the last attempt that found no room on the disk. */
    private long refusedAttempt;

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

    /** @param together runs all callbacks of a group, at once and on the log's thread */
    public void reportGroupsIn(Executor together) {
        reporter = together;
    }

    public void start() {
        thread.start();
    }

    /** Queues one log entry. Returns false if the log is closed; {@code done} has then heard that it is broken. */
    public boolean append(LogEntry logEntry, PersistCallback done) {
        Entry entry = Entry.of(logEntry, done);
        synchronized (lock) {
            if (!closing) {
                // With earlier entries in the queue, the thread is busy or paused, and waking it would gain nothing.
                if (queue.isEmpty()) {
                    stalledSinceNanos = System.nanoTime();
                    lock.notifyAll();
                }
                queue.add(entry);
                appendedEntries++;
                // A copy behind the original could land in a later segment. Its replay would then repeat a drop that a
                // checkpoint has carried out, and delete a file that was received since.
                if (logEntry.hasParts()) {
                    endApplying(logEntry);
                }
                return true;
            }
        }
        done.persisted(PersistCallback.Outcome.BROKEN);
        return false;
    }

    /** Memory is about to show the entry, one mutation after the other, before it is {@linkplain #append queued}. */
    public void beginApplying(LogEntry logEntry) {
        synchronized (lock) {
            applying.add(logEntry);
        }
    }

    /** Call this before the entry's loop applies the next one, unless the entry was queued. */
    @SuppressWarnings("ReferenceEquality") // Comparing the mutations would be slow, and gain nothing.
    public void endApplying(LogEntry logEntry) {
        synchronized (lock) {
            applying.removeIf(each -> each == logEntry);
        }
    }

    /**
     * Queues what a partition's memtable holds now. That may be half of an entry that is being applied, so the whole of
     * that entry follows in the same atomic step. Returns false if the log is closed.
     */
    public boolean appendAgain(int partition, List<Mutation> mutations) {
        List<Mutation> all = new ArrayList<>(mutations);
        synchronized (lock) {
            for (LogEntry each : applying) {
                if (each.mutations().stream().anyMatch(mutation -> mutation.partition() == partition)) {
                    all.addAll(each.whole().mutations());
                }
            }
            return append(LogEntry.of(all), outcome -> {});
        }
    }

    /** Whether no further write may be admitted. Never blocks. */
    public boolean isQueueFull() {
        return queue.mutations() >= maxQueuedMutations || queue.bytes() >= maxQueuedBytes + maxQueuedBytes / 8;
    }

    /** The queue's last eighth is for small values, so that large ones can't keep them out. Never blocks. */
    public boolean takesLargeValues() {
        return queue.bytes() < maxQueuedBytes;
    }

    /**
     * How long the log has had entries and completed none, be it in a write, an fsync or a pause. The wait for room on
     * the disk does not count, because that is reported as a full disk. Never blocks.
     */
    public long stalledNanos() {
        long sinceNanos = stalledSinceNanos;
        return sinceNanos == 0 ? 0 : System.nanoTime() - sinceNanos;
    }

    /** How long writes have waited for this reason since the start. Never blocks. */
    public long pausedNanos(LogPause reason) {
        return pauses.nanos(reason);
    }

    public long queuedBytes() {
        return queue.bytes();
    }

    public int queuedMutations() {
        return queue.mutations();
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

    /**
     * Waits until each log entry that was queued before, or is being applied, is fsynced, even if the log should pause.
     * It does not wait for room on the disk, because the caller may be the one who frees some.
     *
     * @return false if the disk has no room for them now, the log is broken, or the caller was interrupted
     */
    public boolean fsync() {
        synchronized (lock) {
            // A file may hold a part of an entry that its loop has yet to queue. That loop may be waiting for a lock of
            // the caller, so log a copy instead of waiting for it. Replaying an entry twice does no harm.
            applying.forEach(logEntry -> append(logEntry.whole(), outcome -> {}));
            long awaited = appendedEntries;
            long earlierAttempts = attempts;
            awaitedEntries = awaited;
            lock.notifyAll();
            try {
                while (fsyncedEntries < awaited && refusedAttempt <= earlierAttempts && thread.isAlive()) {
                    lock.wait(100);
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
            return fsyncedEntries >= awaited && writer.broken().isEmpty();
        }
    }

    /** Serves {@link #fsync} as soon as the awaited entries have left the queue. */
    private void fsyncIfAwaited() {
        long written;
        synchronized (lock) {
            written = queue.removed();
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

    private boolean lacksRoom() {
        return refusedAttempt > 0 && refusedAttempt == attempts;
    }

    private void run() {
        try {
            writeAll();
            writer.close();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error unexpected) {
            writer.breakDown("the log's thread failed: " + unexpected);
            LOG.log(System.Logger.Level.ERROR, "The log's thread failed", unexpected);
            onStatusChange.run();
            throw unexpected;
        } finally {
            abandonQueue();
        }
    }

    /** Returns when the log is closing, and the disk has taken all entries or has no room for the next. */
    private void writeAll() throws InterruptedException {
        while (awaitEntries()) {
            long beganNanos = System.nanoTime();
            int written = writeGroup();
            synchronized (lock) {
                if (written == 0 && closing) {
                    return;
                }
            }
            if (sync && written > 0) {
                LockSupport.parkNanos(beganNanos + interval.nanosAfter(written, beganNanos) - System.nanoTime());
            }
        }
    }

    /** Waits until a group is due. Returns false when the log is closing and the queue is empty. */
    private boolean awaitEntries() throws InterruptedException {
        while (true) {
            fsyncIfAwaited();
            boolean roll;
            LogPause waitedFor;
            long beganNanos = System.nanoTime();
            synchronized (lock) {
                waitedFor = pauseOfQueue();
                long waitMillis = waitMillis();
                boolean isDue = !queue.isEmpty() && waitedFor == null && !lacksRoom();
                if (!rollRequested && !closing && !isDue && waitMillis >= 0) {
                    lock.wait(waitMillis);
                }
                roll = rollRequested;
                if (!roll && waitedFor == null && !queue.isEmpty() && pauseOfQueue() == null) {
                    return true;
                }
                if (!roll && closing && queue.isEmpty()) {
                    return false;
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
            writer.probe(queue.bytes());
            fsyncIfDue();
            reportStatus();
        }
    }

    /**
     * Why the queued entries must wait; null if there are none, or if they need not. A full or broken log does not
     * pause, because the node admits no further writes that a pause could slow down.
     */
    private @Nullable LogPause pauseOfQueue() {
        return queue.isEmpty() || closing || isFsyncAwaited() || !writer.isWritable() ? null : pause.get();
    }

    /**
     * How long to wait for work: -1 for not at all, 0 until somebody wakes the thread, as {@link Object#wait(long)} has
     * it.
     */
    private long waitMillis() {
        if (lacksRoom()) {
            return PROBE_MILLIS;
        }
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

    private long millisUntilFsync() {
        return intervalMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - writer.firstUnsyncedNanos());
    }

    private void fsyncIfDue() {
        if (!sync && writer.hasUnsynced() && millisUntilFsync() <= 0) {
            writer.fsync();
        }
    }

    /** Returns how many entries have left the queue; 0 if the disk has no room. */
    private int writeGroup() {
        List<Entry> group;
        boolean dropsPartition;
        synchronized (lock) {
            attempts++;
            group = queue.firstGroup();
            dropsPartition = queue.dropsPartition();
        }
        LogWriter.Commit commit =
                writer.hasRoomFor(queue.bytes(), dropsPartition) ? commit(group) : LogWriter.Commit.NO_ROOM;
        fsyncIfDue();
        reportStatus();
        synchronized (lock) {
            if (commit == LogWriter.Commit.NO_ROOM) {
                refusedAttempt = attempts;
                stalledSinceNanos = 0;
                lock.notifyAll();
                return 0;
            }
            queue.remove(group.size());
            stalledSinceNanos = queue.isEmpty() ? 0 : System.nanoTime();
        }
        boolean isWritten = commit == LogWriter.Commit.WRITTEN;
        PersistCallback.Outcome outcome = isWritten ? PersistCallback.Outcome.DURABLE : PersistCallback.Outcome.BROKEN;
        reporter.execute(() -> group.forEach(entry -> report(entry, outcome)));
        return group.size();
    }

    private LogWriter.Commit commit(List<Entry> group) {
        frame.begin();
        for (Entry entry : group) {
            frame.add(entry.encoded());
        }
        return writer.commit(frame, sync || group.stream().anyMatch(Entry::mustBeFsynced));
    }

    private static void report(Entry entry, PersistCallback.Outcome outcome) {
        try {
            entry.done().persisted(outcome);
        } catch (RuntimeException failure) {
            LOG.log(System.Logger.Level.ERROR, "A callback failed on outcome " + outcome, failure);
        }
    }

    private void abandonQueue() {
        List<Entry> left;
        synchronized (lock) {
            closing = true;
            left = queue.abandon();
            // Closing the writer has fsynced the others, unless it is broken.
            fsyncedEntries = queue.removed();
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

    /** Writes and fsyncs what is queued, as far as the disk has room, and ends the thread. */
    @Override
    public void close() {
        synchronized (lock) {
            closing = true;
            lock.notifyAll();
        }
        ThreadShutdown.await(thread);
    }
}
