package dev.gramme.storage.partition.files;

import dev.gramme.protocol.damage.OlderVersion;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.replica.UnreadableFiles;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.directory.SavedRing;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.PinnedVersion;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.sstable.PartitionFile;
import dev.gramme.storage.sstable.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the files of all partitions. {@link #query} opens a file when it is first needed, at the version that
 * the last checkpoint recorded, and has it replaced if it proves damaged.
 *
 * <p>The other work on the files is divided among its parts: {@link PartitionWriter} commits changes,
 * {@link PartitionCompaction} merges and rewrites, {@link PartitionQuarantine} deals with damage, and
 * {@link KnownFiles} answers questions that need no open file.
 *
 * <p>A file is <em>damaged</em> if its bytes are still wrong after it was reopened. After any other failure, such as an
 * I/O error or a lack of file descriptors, it is only <em>unavailable</em>, and is kept.
 */
public final class PartitionFiles {
    /** How many times a query starts again because another thread has closed its file. */
    private static final int MAX_REOPENINGS = 64;

    private final StorageContext context;
    private final Consumer<String> onDamage;
    private final OpenPartitionFiles open;
    private final KnownFiles known;
    private final PartitionCompaction compaction;
    private final PartitionQuarantine quarantine;
    private final PartitionWriter writer;
    private final UnreadablePartitions unreadable;

    /** The partitions whose files this process has created, and has not missed since. */
    private final Set<Integer> created = ConcurrentHashMap.newKeySet();

    /** Until the log is replayed, any partition may have a promise in the part that is still unread. */
    private volatile IntPredicate mayBePurged = partition -> true;

    private volatile Runnable onChange = () -> {};
    private volatile boolean isReplaying;

    /**
     * @param fileVersions by partition, the valid version of its file, as the last checkpoint left it. The log has
     *     everything that is in any other file
     * @param onDamage receives a sentence about each damaged file, after it was quarantined
     */
    public PartitionFiles(
            StorageContext context,
            SortedMap<Integer, StateFile.FileVersion> fileVersions,
            IncompletePartitionsFile incomplete,
            Consumer<String> onDamage)
            throws IOException {
        this.context = context;
        this.onDamage = onDamage;
        this.known = new KnownFiles(context, fileVersions, incomplete);
        this.open = new OpenPartitionFiles(context.settings(), context.disk().maxOpenFiles(), known, this::changed);
        this.compaction = new PartitionCompaction(this, context, open, known);
        this.quarantine = new PartitionQuarantine(context, open, known, onDamage);
        this.writer = new PartitionWriter(this, context, open, known);
        this.unreadable = new UnreadablePartitions(context, quarantine);
    }

    public UnreadableFiles unreadable() {
        return unreadable;
    }

    public StorageContext context() {
        return context;
    }

    /** The lock that a thread holds to open, change or close the partition's file. */
    public Object lock(int partition) {
        return open.lock(partition);
    }

    public PartitionFileRescue rescue() {
        return new PartitionFileRescue(this, open);
    }

    public KnownFiles known() {
        return known;
    }

    public PartitionWriter writer() {
        return writer;
    }

    public PartitionQuarantine quarantine() {
        return quarantine;
    }

    public PartitionCompaction compaction() {
        return compaction;
    }

    /**
     * Sets how to tell whether any owner may have purged tombstones of a partition. If so, an older version of its file
     * could bring deleted values back.
     */
    public void mayBePurged(IntPredicate purged) {
        mayBePurged = purged;
    }

    /** While the log is replayed, a missing file counts as empty. {@link #reportMissing} must follow the replay. */
    public void setReplaying(boolean isReplaying) {
        this.isReplaying = isReplaying;
    }

    /** Calls {@code listener}, from now on, when a file was opened or has changed, so that a merge may be due. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    void changed() {
        onChange.run();
    }

    /**
     * Pins the file's last commit for the scrub. The caller holds the partition's lock.
     *
     * @return null if there is no file, or if it waits to be restored
     * @throws StoreBrokenException as {@link #query}
     */
    public @Nullable PinnedVersion pin(int partition) {
        PartitionFile file = known.has(partition) ? existing(partition) : null;
        if (file == null || file.held().hasLostName()) {
            return null;
        }
        return new PinnedVersion(
                file.fileVersion(),
                file::writtenBytes,
                () -> open.get(partition) == file,
                broken -> quarantine.replaceDamaged(partition, file, broken),
                file.snapshot()::close);
    }

    /** Whether the file certainly has no state for this key, encoded by {@code StateKeys}. It never waits. */
    public boolean isSurelyAbsent(int partition, byte[] rowKey) {
        PartitionFile file = open.get(partition);
        return file != null && file.isSurelyAbsent(rowKey);
    }

    /**
     * Runs a query on the partition's file. If the query fails, opens the file again and repeats it.
     *
     * @return null if there is no file
     * @throws StoreBrokenException once if the file is damaged: the next query finds a new one, with the intact states.
     *     If the file is unavailable, each time until it can be used
     */
    public <T> @Nullable T query(int partition, Function<Snapshot, @Nullable T> query) {
        return unreadable.unlessPaused(partition, () -> queryWithRetries(partition, query));
    }

    private <T> @Nullable T queryWithRetries(int partition, Function<Snapshot, @Nullable T> query) {
        DamageConfirmation confirmation = new DamageConfirmation();
        int attempts = 0;
        int reopenings = 0;
        while (true) {
            PartitionFile file = existing(partition);
            if (file == null) {
                return null;
            }
            try (Snapshot snapshot = file.snapshot()) {
                T answer = query.apply(snapshot);
                if (context.unavailableFiles().areAny()) {
                    context.unavailableFiles().used(context.partitionFile(partition));
                }
                return answer;
            } catch (StoreBrokenException broken) {
                // Another thread has closed the file during the query. That says nothing about the file, so it does not
                // count as an attempt.
                if (open.get(partition) != file
                        && StoreFailure.of(broken) == StoreFailure.UNAVAILABLE
                        && reopenings++ < MAX_REOPENINGS) {
                    continue;
                }
                if (confirmation.isConfirmedBy(broken) && quarantine.replaceDamaged(partition, file, broken)) {
                    throw broken;
                }
                if (++attempts == DamageConfirmation.ATTEMPTS || isKnownReadError(partition, broken)) {
                    throw context.unavailableFiles().report(context.partitionFile(partition), broken);
                }
                open.close(partition, file);
            }
        }
    }

    /** Whether the file is being retried in the background already, so that reopening it would be a waste. */
    private boolean isKnownReadError(int partition, StoreBrokenException failure) {
        return StoreFailure.of(failure) == StoreFailure.UNREADABLE && unreadable.contains(partition);
    }

    /**
     * Opens the files now, so that no request has to. Those that are left at {@code endNanos} are opened later.
     *
     * @param isHidden whether a partition was dropped, so that its file may be gone already
     */
    public void openAll(IntPredicate isHidden, long endNanos) {
        int count = Math.min(open.partitions(), open.maxOpen());
        for (int partition = 0; partition < count && System.nanoTime() - endNanos < 0; partition++) {
            try {
                if (!isHidden.test(partition)) {
                    existing(partition);
                }
            } catch (StoreBrokenException alreadyReported) {
                // The other partitions are served all the same.
            }
        }
    }

    /** The partition's file, opened; null if it has none. */
    public @Nullable PartitionFile existing(int partition) {
        PartitionFile file = open.get(partition);
        // Without the lock: a checkpoint holds it while it writes the first file, and readers still find those states
        // in memory.
        if (file != null || !known.has(partition)) {
            return file;
        }
        // A later entry of the log may drop the partition, and explain why its file is gone.
        if (isReplaying && isMissing(context.partitionFile(partition))) {
            return null;
        }
        synchronized (open.lock(partition)) {
            file = known.has(partition) ? openNow(partition) : null;
        }
        // Closing other files takes their locks, which could deadlock if the caller holds this one.
        if (!Thread.holdsLock(open.lock(partition))) {
            open.closeSurplus(partition);
        }
        return file;
    }

    /**
     * The partition's file, opened, and created if it has none. The caller holds the partition's lock.
     *
     * @throws StoreBrokenException as {@link #query}
     */
    PartitionFile openNow(int partition) {
        PartitionFile file = open.get(partition);
        if (file != null) {
            return file;
        }
        Path path = context.partitionFile(partition);
        reportMissing(partition);
        if (quarantine.isSalvaging(partition)) {
            throw quarantine.reportSalvage(partition);
        }
        StateFile.FileVersion validVersion = known.fileVersion(partition);
        if (validVersion == null) {
            removeUnnamed(partition, path);
        }
        try {
            file = tryOpen(partition, path, validVersion == null ? StateFile.FileVersion.UNKNOWN : validVersion);
        } finally {
            // Even a failed attempt may have created the file.
            if (validVersion == null) {
                known.nameAdded();
            }
        }
        if (validVersion != null && !file.fileVersion().equals(validVersion)) {
            useOtherVersion(partition, file, validVersion);
        }
        open.opened(partition, file);
        return file;
    }

    /**
     * Makes way for a new file. One without a valid version is usually left from a crash, and the log has all of it.
     * But in a damaged partition it may be a missing file that has come back, with data that is nowhere else, so it is
     * quarantined. If this process has created it, it is only left from a failed first flush, and the memtable has all
     * of it.
     */
    private void removeUnnamed(int partition, Path path) {
        if (known.isDamaged(partition) && !created.contains(partition)) {
            quarantine.moveOutdated(partition);
        } else {
            writer.deleteFile(path);
        }
        created.add(partition);
    }

    /** The caller holds the partition's lock. */
    private PartitionFile tryOpen(int partition, Path path, StateFile.FileVersion version) {
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; ; attempt++) {
            try {
                return PartitionFile.open(
                        path, version, context, (file, commit) -> writer.commit(partition, file, commit));
            } catch (StoreBrokenException broken) {
                if (confirmation.isConfirmedBy(broken)) {
                    quarantine.replaceDamaged(partition, /* file= */ null, broken);
                    throw broken;
                }
                if (attempt == DamageConfirmation.ATTEMPTS || isKnownReadError(partition, broken)) {
                    throw context.unavailableFiles().report(path, broken);
                }
            }
        }
    }

    /** Continues with the version that the file has in place of {@code validVersion}: a rewrite's, or an older one. */
    private void useOtherVersion(int partition, PartitionFile file, StateFile.FileVersion validVersion) {
        Path path = context.partitionFile(partition);
        StateFile.FileVersion found = file.fileVersion();
        if (found.isShorterThan(validVersion)) {
            lostEnd(partition, path, file, validVersion);
        }
        // The next checkpoint will name this version, which may so far be only in the system's cache.
        writer.fsync(partition, file);
        known.committed(partition, found);
    }

    /**
     * Handles a file that opens at an older version than the valid one. {@link OlderVersion} has it quarantined if the
     * lost commit is only corrupt, because new writes would overwrite its data, or if the older version could spread
     * deleted values whose tombstones were purged since. Otherwise the node goes on with it.
     */
    private void lostEnd(int partition, Path path, PartitionFile file, StateFile.FileVersion validVersion) {
        OlderVersion older;
        boolean isUsable;
        try {
            older = new OlderVersion(partition, file.endsBefore(validVersion), mayBePurged.test(partition));
            isUsable = older.isUsable(
                    context.settings().node(),
                    SavedRing.read(context.directory()),
                    context.settings().replicas());
        } catch (IOException | StoreBrokenException unknown) {
            file.abandon();
            throw context.unavailableFiles().report(path, unknown);
        }
        String what = "the file " + path + (older.isTruncated() ? " has lost its end" : " has a corrupt last commit")
                + ": it has " + file.fileVersion() + ", and should have at least " + validVersion;
        if (!isUsable) {
            file.abandon();
            StoreBrokenException broken = new StoreBrokenException(what);
            quarantine.replaceDamaged(partition, /* file= */ null, broken);
            throw broken;
        }
        try {
            known.recordLoss(partition, () -> known.committed(partition, file.fileVersion()));
        } catch (StoreBrokenException notMarked) {
            file.abandon();
            throw notMarked;
        }
        onDamage.accept(what + "; the rest of it is used");
    }

    /** Reports the partition's file as damaged if it should exist and does not. An open one can be restored. */
    public void reportMissing(int partition) {
        Path path = context.partitionFile(partition);
        if (known.fileVersion(partition) != null && open.get(partition) == null && isMissing(path)) {
            known.recordLoss(partition, () -> {
                open.close(partition);
                known.forget(partition);
            });
            created.remove(partition);
            context.unavailableFiles().forget(path);
            onDamage.accept("the file " + path + " is missing");
        }
    }

    /**
     * Call this for a partition that the replayed log has dropped. On a full disk, its file may have been removed while
     * the checkpoint file still named it, and whoever opened it next would report a loss.
     */
    public void forgetIfRemoved(int partition) {
        if (known.has(partition) && open.get(partition) == null && isMissing(context.partitionFile(partition))) {
            known.forget(partition);
        }
    }

    private boolean isMissing(Path path) {
        if (!Files.notExists(path)) {
            return false;
        }
        try {
            context.directory().requireMounted();
            // The volume may have been unmounted at the first check, and have come back since. Look again.
            return !Disk.exists(path);
        } catch (IOException vanished) {
            throw context.unavailableFiles().report(path, vanished);
        }
    }

    /** Runs {@code action} while nothing else changes the partition's file. */
    public <T> @Nullable T exclusively(int partition, Supplier<@Nullable T> action) {
        synchronized (open.lock(partition)) {
            return action.get();
        }
    }

    public int openCount() {
        return open.count();
    }

    /** Closes all files, without what was not committed. */
    public void close() {
        open.closeAll();
    }
}
