package dev.gramme.storage.file;

import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The files that are unavailable but not known to be damaged, each with the reason and the remedy. Only the first file
 * with each remedy is logged, because hundreds may fail together. Thread-safe.
 *
 * <p>A file normally leaves the list when it is used again. But after a {@link ReadError}, a successful use proves
 * nothing, because the rest of a file with a bad sector is still readable. So a thread retries the failed read, with a
 * backoff, until it succeeds.
 */
public final class UnavailableFiles {
    private static final System.Logger LOG = System.getLogger(UnavailableFiles.class.getName());

    private static final long FIRST_RETRY_MILLIS = 100;
    private static final long MAX_RETRY_MILLIS = 10_000;

    /** Starts its thread at the first read error. */
    private final ScheduledThreadPoolExecutor retries = new ScheduledThreadPoolExecutor(
            1,
            Thread.ofPlatform().name("gramme-read-retries").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    private final SortedMap<Path, Problem> current = new TreeMap<>();
    private volatile boolean any;

    private record Problem(
            String reason, String remedy, @Nullable ReadError readError) {
        static Problem of(Path file, Throwable failure) {
            Throwable root = failure;
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                root = cause;
            }
            return new Problem(root.toString(), StoreFailure.remedy(failure), ReadError.in(failure, file));
        }

        String describe(Path file) {
            return file + " can't be used: " + reason + ". " + remedy
                    + ". The node keeps the file's data and retries until the file is available";
        }
    }

    /**
     * Fails once to open a file, so that the JVM loads the classes that handle such a failure. Later, without a free
     * file descriptor, it could not open their jar, and would never try again.
     */
    public void preloadClasses(DataDirectory directory, Disk disk) {
        Path noStore = directory.partitionsDirectory();
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; attempt < DamageConfirmation.ATTEMPTS; attempt++) {
            try {
                StateFile.open(
                                noStore,
                                disk.storeName(noStore),
                                StateFile.FileVersion.UNKNOWN,
                                /* cacheMegabytes= */ 0,
                                "none",
                                new WriteBuffers())
                        .abandon();
            } catch (StoreBrokenException expected) {
                confirmation.isConfirmedBy(expected);
                Problem.of(noStore, expected).describe(noStore);
            }
        }
    }

    /**
     * Reports that {@code file} can't be used.
     *
     * @return the exception for whoever needs the file now
     */
    public StoreBrokenException report(Path file, Throwable failure) {
        Problem problem = Problem.of(file, failure);
        String sentence = problem.describe(file);
        if (Disk.isFull(failure)) {
            // The storage's status reports a full disk as a whole.
            return new StoreBrokenException(sentence, failure);
        }
        boolean isNew;
        synchronized (this) {
            if (hasReadError(file)) {
                // The file has a read error that is being retried. Keep that entry, because with any other problem in
                // its place, one successful read would take the file off the list.
                return new StoreBrokenException(sentence, failure);
            }
            isNew = current.values().stream().noneMatch(other -> other.remedy().equals(problem.remedy()));
            current.put(file, problem);
            any = true;
        }
        if (problem.readError() != null) {
            retryLater(file, problem, new Backoff(FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS));
        }
        if (isNew) {
            LOG.log(System.Logger.Level.ERROR, sentence);
        }
        return new StoreBrokenException(sentence, failure);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A retry has no result.
    private void retryLater(Path file, Problem problem, Backoff backoff) {
        retries.schedule(
                () -> {
                    // If the entry has changed, this chain of retries ends: a newer read error has its own.
                    if (problem.equals(problemOf(file)) && failsAgain(file)) {
                        retryLater(file, problem, backoff);
                    }
                },
                backoff.nextMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Retries the file's failed read, if it has one. If that succeeds, the file leaves the list. */
    private boolean failsAgain(Path file) {
        if (problemOf(file) instanceof Problem problem && problem.readError() instanceof ReadError error) {
            if (error.persists()) {
                return true;
            }
            remove(file, problem);
        }
        return false;
    }

    /**
     * Whether the file's failed read fails once more, although the disk can read another file before and after it. That
     * rules out an outage of the whole disk, which may pass, and is no reason to give the file up.
     *
     * @param otherName by which H2 opens that other file
     */
    public boolean hasBadSector(Path file, String otherName) {
        return ReadError.canRead(otherName, /* offset= */ 0, /* length= */ 1)
                && failsAgain(file)
                && ReadError.canRead(otherName, /* offset= */ 0, /* length= */ 1);
    }

    private synchronized @Nullable Problem problemOf(Path file) {
        return current.get(file);
    }

    /** Whether a read of the file has failed, and so have all its retries. */
    public boolean hasReadError(Path file) {
        return problemOf(file) instanceof Problem problem && problem.readError() != null;
    }

    public boolean areAny() {
        return any;
    }

    /** Takes {@code file} off the list, because it could be used, unless it has a read error. */
    public void used(Path file) {
        if (any && problemOf(file) instanceof Problem problem && problem.readError() == null) {
            remove(file, problem);
        }
    }

    private void remove(Path file, Problem problem) {
        boolean wasLast;
        synchronized (this) {
            wasLast = current.remove(file, problem) && current.isEmpty();
            any = !current.isEmpty();
        }
        if (wasLast) {
            LOG.log(System.Logger.Level.INFO, "{0} can be used again, and so can all other files", file);
        }
    }

    /** Ends the retries. */
    public void close() {
        retries.shutdownNow();
    }

    /** Takes {@code file} off the list, because it is gone. */
    public synchronized void forget(Path file) {
        current.remove(file);
        any = !current.isEmpty();
    }

    /** A sentence for each file that can't be used now. */
    public synchronized List<String> describe() {
        return current.entrySet().stream()
                .map(problem -> problem.getValue().describe(problem.getKey()))
                .toList();
    }
}
