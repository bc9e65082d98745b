package dev.gramme.storage.scrub;

import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.SmallFile;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads everything on the disk to find damage, in a thread of its own. The regular scrub reads one part after another,
 * evenly spread so that each is read once per interval, and resumes after a restart. An operator can also request all
 * parts at once.
 *
 * <p>A <em>part</em> is one partition's file, the hints, the log, or the metadata files. It is read in short slices,
 * with pauses between them.
 */
public final class Scrub implements Runnable {
    private static final System.Logger LOG = System.getLogger(Scrub.class.getName());
    /** The highest rate while an operator waits. */
    static final long REQUESTED_BYTES_PER_SECOND = 64L << 20;
    /** The highest rate of the regular scrub. */
    static final long REGULAR_BYTES_PER_SECOND = 4L << 20;
    /** Findings that are kept. All are counted. */
    static final int MAX_KEPT = 100;

    /** How long the thread sleeps at most, because somebody may set the clock meanwhile. */
    private static final long POLL_MILLIS = 30_000;

    private final DataDirectory directory;
    private final SmallFile file;
    private final int parts;
    private final IntPredicate exists;
    private final IntFunction<ScrubTask> tasks;
    private volatile @Nullable BackgroundBudget budget;
    /** Parts that an operator asked for and that are still to be read. */
    private final Deque<Integer> requested = new ArrayDeque<>();

    private final Deque<ScrubFinding> found = new ArrayDeque<>();
    private int requestedParts;
    private long intervalMillis;
    private long rows;
    private long bytes;
    private long findings;
    /** Whether every part so far was read, of those that an operator asked for. */
    private boolean isRequestedWhole;
    /** The same for the regular scrub, since its first part. */
    private boolean isRegularWhole = true;

    /**
     * The progress: the next part, when the previous one was read, and when all were last read without a failure. Only
     * this scrub's thread changes it.
     */
    private volatile ScrubProgress progress;
    /** The progress as it was last saved. Only this scrub's thread uses it. */
    private ScrubProgress saved;

    private volatile boolean stopping;
    private volatile @Nullable Thread thread;

    /**
     * @param directory whose file {@code scrub} keeps the progress
     * @param parts how many there are
     * @param exists whether there is anything to read in a part
     * @param tasks makes the task that reads a part
     */
    public Scrub(DataDirectory directory, int parts, IntPredicate exists, IntFunction<ScrubTask> tasks) {
        this.directory = directory;
        this.file = directory.smallFile("scrub");
        this.parts = parts;
        this.exists = exists;
        this.tasks = tasks;
        this.progress = readProgress();
        this.saved = progress;
    }

    private ScrubProgress readProgress() {
        long now = System.currentTimeMillis();
        try {
            ScrubProgress read = ScrubProgress.read(file.path(), now);
            // A time in the future means that the clock has gone back, and the scrub would wait until it has caught up.
            return new ScrubProgress(read.next() % parts, Math.min(now, read.lastMillis()), read.completeMillis());
        } catch (IOException damaged) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0}; the scrub starts again with the first part",
                    damaged.getMessage());
            return new ScrubProgress(/* next= */ 0, now, /* completeMillis= */ 0);
        }
    }

    /**
     * Sets the budget that holds background work back while clients are busy. It is asked before each slice. Only this
     * scrub's thread uses it.
     */
    public void setBudget(BackgroundBudget others) {
        budget = others;
    }

    /** Reads each part regularly, once in this interval; 0 for never. */
    public synchronized void setIntervalMillis(long millis) {
        intervalMillis = millis;
        LockSupport.unpark(thread);
    }

    /** Reads all parts now. */
    public synchronized void readAllNow() {
        requested.clear();
        isRequestedWhole = true;
        for (int part = 0; part < parts; part++) {
            if (exists.test(part)) {
                requested.add(part);
            }
        }
        requestedParts = requested.size();
        LockSupport.unpark(thread);
    }

    /** Ends what {@link #readAllNow} began. The regular scrub continues. */
    public synchronized void cancel() {
        requested.clear();
    }

    public synchronized ScrubStatus status() {
        return new ScrubStatus(
                requested.size(),
                requestedParts,
                rows,
                bytes,
                findings,
                new ArrayList<>(found),
                progress.completeMillis());
    }

    public void stop() {
        stopping = true;
        LockSupport.unpark(thread);
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        while (!stopping) {
            Integer first = firstRequested();
            long left = first == null ? millisToNextPart(System.currentTimeMillis()) : 0;
            if (left > 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.min(left, POLL_MILLIS)));
            } else if (first == null) {
                finishRegular(read(progress.next(), REGULAR_BYTES_PER_SECOND, () -> true));
            } else {
                finishRequested(first, read(first, REQUESTED_BYTES_PER_SECOND, () -> firstRequested() != null));
            }
            saveProgress();
        }
    }

    private synchronized @Nullable Integer firstRequested() {
        return requested.peek();
    }

    /** Takes the part off the list, unless an operator has asked for all parts again meanwhile. */
    private synchronized void finishRequested(Integer part, boolean isRead) {
        if (!stopping && part.equals(requested.peek())) {
            requested.remove();
            isRequestedWhole &= isRead;
            if (requested.isEmpty()) {
                // All parts have just been read, so the regular scrub starts again.
                long now = System.currentTimeMillis();
                progress = new ScrubProgress(/* next= */ 0, now, isRequestedWhole ? now : progress.completeMillis());
            }
        }
    }

    /** How long until the regular scrub reads its next part. */
    private synchronized long millisToNextPart(long nowMillis) {
        return intervalMillis == 0 ? POLL_MILLIS : progress.lastMillis() + intervalMillis / parts - nowMillis;
    }

    private synchronized void finishRegular(boolean isRead) {
        if (!stopping) {
            long now = System.currentTimeMillis();
            int next = (progress.next() + 1) % parts;
            // Part 0 begins a new pass. A pass counts as complete only if none of its parts failed.
            isRegularWhole = isRead && (progress.next() == 0 || isRegularWhole);
            progress = new ScrubProgress(next, now, next == 0 && isRegularWhole ? now : progress.completeMillis());
        }
    }

    /** Without the lock, because event loops ask for the {@link #status}. */
    private void saveProgress() {
        if (saved.equals(progress)) {
            return;
        }
        saved = progress;
        try {
            directory.requireMounted();
            saved.write(file);
        } catch (IOException failure) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The progress of the scrub could not be saved; after a restart it reads some parts again: {0}",
                    failure.toString());
        }
    }

    /**
     * Reads a part. Returns false if that failed.
     *
     * @param isWanted whether to continue, asked before each slice
     */
    private boolean read(int part, long bytesPerSecond, BooleanSupplier isWanted) {
        ScrubTask task = tasks.apply(part);
        try {
            for (boolean more = true; more && isWanted.getAsBoolean() && awaitBudget(task); ) {
                long start = System.nanoTime();
                ScrubSlice slice = task.next();
                if (budget != null) {
                    budget.used(slice.bytes(), System.nanoTime());
                }
                count(slice);
                more = slice.more();
                rest(start, slice.bytes(), bytesPerSecond);
            }
            return true;
        } catch (RuntimeException | LinkageError failure) {
            LOG.log(System.Logger.Level.WARNING, "A part could not be scrubbed; the next scrub retries it", failure);
            return false;
        } finally {
            task.close();
        }
    }

    /** Returns false if the scrub must stop. */
    private boolean awaitBudget(ScrubTask task) {
        while (!stopping && budget != null && !budget.isOpen(System.nanoTime())) {
            task.releaseOutdated();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BackgroundBudget.RETRY_MILLIS));
        }
        return !stopping;
    }

    private synchronized void count(ScrubSlice slice) {
        rows += slice.rows();
        bytes += slice.bytes();
        for (ScrubFinding finding : slice.found()) {
            findings++;
            found.add(finding);
            if (found.size() > MAX_KEPT) {
                found.remove();
            }
        }
    }

    /** Sleeps after a slice of {@code read} bytes that began at {@code startNanos}, to keep to the rate. */
    private void rest(long startNanos, long read, long bytesPerSecond) {
        long end = startNanos + (long) (read * (double) TimeUnit.SECONDS.toNanos(1) / bytesPerSecond);
        for (long left = end - System.nanoTime(); left > 0 && !stopping; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
