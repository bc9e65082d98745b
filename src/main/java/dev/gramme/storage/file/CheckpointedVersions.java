package dev.gramme.storage.file;

import java.io.IOException;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps commits from overwriting what a start after a crash needs. Each commit to a partition's file or the hint file
 * (both H2 MVStores) makes a new version of it. The checkpoint file names one version of each of them. A start goes
 * back to that version, and replays what came later from the commit log. It ignores a file that the checkpoint file
 * does not name, because the log has all of it. So a power failure may interrupt any commit, as long as the commit
 * overwrites no page of the checkpointed version.
 *
 * <p>Files are numbered by partition, and the hint file has the number Q. Thread-safe.
 */
public final class CheckpointedVersions {
    /**
     * No page since the checkpointed version can be reused, so the file grows with each commit. After this many, the
     * checkpoint file is written again, which releases those pages.
     */
    private static final int MOST_COMMITS = 64;

    /**
     * By file, the checkpointed version. Null until this process has written a checkpoint file: the one on the disk may
     * have unknown versions.
     */
    private volatile @Nullable SortedMap<Integer, StateFile.FileVersion> checkpointed;

    private volatile Runnable writer = () -> {};
    private volatile LogFsync logFsync = () -> {};
    private volatile boolean reusesYoungPages;

    /**
     * @param writer writes the checkpoint file again and calls {@link #written}; throws a RuntimeException if that
     * fails
     */
    public void writtenBy(Runnable writer) {
        this.writer = writer;
    }

    /** Waits until the commit log has all that memory shows now. */
    public interface LogFsync {
        /** @throws IOException if the log is broken, or has no room */
        void run() throws IOException;
    }

    public void logFsyncedBy(LogFsync logFsync) {
        this.logFsync = logFsync;
    }

    /**
     * Call this before a rewrite takes the place of a data file. A start can't go back to the checkpointed version
     * then, and the new file may hold a part of a log entry that still waits for the disk.
     */
    public void beforeReplacement() throws IOException {
        logFsync.run();
    }

    /** Writes the checkpoint file now, so that it names the last commit of each file. */
    public void write() {
        writer.run();
    }

    /** The checkpoint file on the disk names these versions now. */
    public void written(SortedMap<Integer, StateFile.FileVersion> versions) {
        checkpointed = versions;
    }

    /** Whether the checkpoint file on the disk may name a version of the file. */
    public boolean mayName(int number) {
        SortedMap<Integer, StateFile.FileVersion> now = checkpointed;
        return now == null || now.containsKey(number);
    }

    /**
     * Protects the checkpointed version of a data file from the next commit. If the data file lacks that version,
     * because a rewrite has taken its place, or if nobody knows where it lies, the checkpoint file
     * is written first.
     *
     * @param number of the file, as in {@code checkpoint}
     */
    public void beforeCommit(int number, StateFile file) {
        SortedMap<Integer, StateFile.FileVersion> now = checkpointed;
        if (now == null || !isUsable(now.get(number), file)) {
            writer.run();
            now = checkpointed;
        }
        if (reusesYoungPages) {
            file.keepOldPages(/* millis= */ 0);
        }
        file.keepPagesOf(now == null ? null : now.get(number));
    }

    /** Lets commits write over pages that nothing needs, however young they are. For tests, which are short. */
    public void reuseYoungPages() {
        reusesYoungPages = true;
    }

    /**
     * Whether the next commit may go ahead without a new checkpoint file, given the file's checkpointed version, if it
     * has one.
     */
    private static boolean isUsable(StateFile.@Nullable FileVersion version, StateFile file) {
        if (version == null) {
            // The checkpoint file does not name this file, but another thread may be writing one that names any version
            // so far, so all are kept. That is not enough for a rewrite: the named version may belong to the file that
            // it has replaced.
            return !file.isCopy() && file.commits() < MOST_COMMITS;
        }
        long commits = file.fileVersion().version() - version.version();
        // A negative count means that the file has lost its end, and with it the checkpointed version.
        return file.has(version) && commits >= 0 && commits < MOST_COMMITS;
    }
}
