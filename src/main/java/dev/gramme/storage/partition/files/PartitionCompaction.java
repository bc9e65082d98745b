package dev.gramme.storage.partition.files;

import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.BrokenFileException;
import dev.gramme.storage.file.ReadError;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.file.StoreRewrite;
import dev.gramme.storage.sstable.FileShape;
import dev.gramme.storage.sstable.MergePolicy;
import dev.gramme.storage.sstable.PartitionFile;
import dev.gramme.storage.sstable.Progress;
import dev.gramme.storage.sstable.Tier;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;

/**
 * Chooses and runs the compactions of partition files, on the merge thread. A merge combines SSTables within a file.
 * A {@link PartitionRewrite} replaces the file, which gives space back to the file system, or rebuilds the key
 * index. Meanwhile readers go on using the file, and flushes add SSTables to it.
 *
 * <p>A long task may be interrupted by the merge of a {@link Tier}, in any file: see {@link #nextTier}.
 *
 * <p>A <em>rebuild</em> is a rewrite that derives the key index from the states again.
 */
public final class PartitionCompaction {
    /** A merge of all SSTables would double a file. From this size on, it writes a new file instead. */
    private static final int COPIED_MERGE_BYTES = 1 << 20;
    /**
     * A merge stays within the file if large values take more than 1/8 of it. They lie outside the SSTables, so only a
     * new file would have to copy them.
     */
    private static final int COPIED_VALUES_SHARE = 8;

    /** Beyond 1/16 of the live data, the excess of a rewritten file is taken for garbage. */
    private static final int MAX_OVERHEAD_SHARE = 16;

    /** @param isRewrite whether it replaces the file, instead of merging SSTables within it */
    public record Task(int partition, boolean isRewrite) {
        public BackgroundWork work() {
            return isRewrite ? BackgroundWork.COPIES : BackgroundWork.MERGES;
        }
    }

    private final PartitionFiles files;
    private final StorageContext context;
    private final OpenPartitionFiles open;
    private final KnownFiles known;
    private final Set<Integer> toRebuild = ConcurrentHashMap.newKeySet();
    private final ErasingRewrites erasing;
    private final Map<Integer, PartitionRewrite.Result> rewrites = new HashMap<>();

    private volatile @Nullable RunningRewrite runningRewrite;

    /** Whether the last choice was a rewrite for space or a rebuild, so that a merge is next. */
    private boolean wasRewrite;

    PartitionCompaction(PartitionFiles files, StorageContext context, OpenPartitionFiles open, KnownFiles known)
            throws IOException {
        this.files = files;
        this.context = context;
        this.open = open;
        this.known = known;
        this.erasing = new ErasingRewrites(files, open);
        try (DirectoryStream<Path> left =
                Files.newDirectoryStream(context.directory().partitionsDirectory(), "*" + StoreRewrite.SUFFIX)) {
            for (Path leftover : left) {
                Files.delete(leftover);
            }
        }
    }

    /** Asks for a rewrite that derives the partition's key index from its states again. From any thread. */
    public void requestRebuild(int partition) {
        toRebuild.add(partition);
        files.changed();
    }

    public ErasingRewrites erasing() {
        return erasing;
    }

    /**
     * Chooses the next task; null if none is due. Merges and rewrites take turns, unless merges have fallen behind.
     *
     * @param rewriteRoom how much a rewrite may write
     * @param mergeRoom how much a task may write that frees no space
     */
    public @Nullable Task next(SpaceLimit limit, long rewriteRoom, long mergeRoom, IntPredicate isEligible) {
        refreshShapes();
        // The file with the most due SSTables, and among equals the cheapest merge.
        Optional<Integer> toMerge = partitions(isEligible)
                .filter(partition -> known.shape(partition).dueSstables() > 0
                        && known.shape(partition).dueBytes() <= mergeRoom)
                .max(Comparator.comparing(
                        known::shape,
                        Comparator.comparingInt(FileShape::dueSstables).thenComparingLong(shape -> -shape.dueBytes())));
        // The rewrite that frees the most space. A file that is being sent to another node must not be replaced.
        Optional<Integer> toRewrite = partitions(isEligible)
                .filter(partition -> known.bytes(partition) <= rewriteRoom && !known.isExported(partition))
                .filter(partition -> isTooLarge(partition, limit)
                        || erasing.isRequested(partition)
                        || lacksRoomToMerge(known.shape(partition), mergeRoom)
                        // A rebuild also merges SSTables within the new file, which may double that file's size. And it
                        // frees nothing, so it must not make the node full: the room for merges is normally half of
                        // what is left until then.
                        || (toRebuild.contains(partition)
                                && known.bytes(partition) <= Math.min(rewriteRoom / 2, 2 * mergeRoom)))
                .max(Comparator.comparingLong(this::freeableBytes));
        // Merges have fallen behind if a file has twice the SSTables that make one due.
        boolean mergesFirst = toMerge.isPresent()
                && (wasRewrite || known.shape(toMerge.get()).dueSstables() >= 2 * MergePolicy.TIER_SSTABLES);
        wasRewrite = toRewrite.isPresent() && !mergesFirst;
        return wasRewrite
                ? new Task(toRewrite.orElseThrow(), /* isRewrite= */ true)
                : toMerge.map(partition -> new Task(
                                partition, mergesIntoRewrite(known.shape(partition)) && !known.isExported(partition)))
                        .orElse(null);
    }

    /** About how much the task writes. */
    public long bytes(Task task) {
        return task.isRewrite
                ? known.bytes(task.partition)
                : known.shape(task.partition).dueBytes();
    }

    /** A merge that may interrupt a longer task, for {@link #mergeTier}. */
    public record TierMerge(int partition, Tier tier) {}

    /** Chooses the full tier with the most SSTables among those of up to {@code maxBytes}; null if there is none. */
    public @Nullable TierMerge nextTier(long maxBytes, IntPredicate isEligible) {
        return partitions(isEligible)
                .filter(partition -> known.shape(partition).dueSstables() > 0)
                .map(partition -> new TierMerge(partition, fullTier(partition)))
                .filter(merge -> merge.tier.sstables() > 0 && merge.tier.bytes() <= maxBytes)
                .max(Comparator.comparingInt(merge -> merge.tier.sstables()))
                .orElse(null);
    }

    private Tier fullTier(int partition) {
        PartitionFile file = open.get(partition);
        return file == null ? dueMerge(partition) : file.fullTier();
    }

    private Tier dueMerge(int partition) {
        FileShape shape = known.shape(partition);
        return new Tier(shape.dueSstables(), shape.dueDepth(), shape.dueBytes());
    }

    /**
     * How far merges are behind: the most overlapping SSTables that wait in one file, among the merges that fit into
     * {@code room} bytes of disk space. Only overlapping ones count, because a read has to look into each of them. The
     * SSTables of a task in progress do not wait.
     */
    public int waitingSstables(long room, IntPredicate isEligible) {
        return partitions(isEligible)
                .map(partition -> open.isMerging(partition) ? fullTier(partition) : dueMerge(partition))
                .mapToInt(due -> due.bytes() <= room ? due.depth() : 0)
                .max()
                .orElse(0);
    }

    private Stream<Integer> partitions(IntPredicate isEligible) {
        return IntStream.range(0, open.partitions())
                .filter(partition -> known.bytes(partition) > 0)
                .filter(isEligible)
                .boxed();
    }

    /** Scans that skip many removal markers can make a merge due, without the commit that would update the shape. */
    private void refreshShapes() {
        for (int partition = 0; partition < open.partitions(); partition++) {
            PartitionFile file = open.get(partition);
            if (file != null && file.hasPassedRemovals() && !file.shape().equals(known.shape(partition))) {
                refreshShape(partition, file);
            }
        }
    }

    private void refreshShape(int partition, PartitionFile file) {
        synchronized (open.lock(partition)) {
            if (open.get(partition) == file) {
                known.opened(partition, file);
            }
        }
    }

    /**
     * Whether the due merge should write a new file: it takes all SSTables, is large, and few large values must move.
     */
    private static boolean mergesIntoRewrite(FileShape shape) {
        return shape.dueSstables() == shape.sstables()
                && shape.dueBytes() >= COPIED_MERGE_BYTES
                && shape.valueBytes() <= shape.neededBytes() / COPIED_VALUES_SHARE;
    }

    /**
     * Whether SSTables pile up because their merge does not fit. A rewrite merges them too, in the room kept for it.
     */
    private static boolean lacksRoomToMerge(FileShape shape, long mergeRoom) {
        return shape.dueSstables() >= 2 * MergePolicy.TIER_SSTABLES && shape.dueBytes() > mergeRoom;
    }

    /**
     * Whether a rewrite would free enough space. The limit is tighter after many deletes, and a file that has not
     * changed since its last rewrite never qualifies.
     */
    private boolean isTooLarge(int partition, SpaceLimit limit) {
        long bytes = known.fileBytes(partition);
        PartitionRewrite.Result last = rewrites.getOrDefault(partition, PartitionRewrite.Result.NONE);
        // The last rewrite may have come out larger than estimated. Count that excess as needed, or the file would be
        // rewritten again and again for space that no rewrite frees.
        long needed =
                known.bytes(partition) + Math.min(last.overheadBytes(), known.bytes(partition) / MAX_OVERHEAD_SHARE);
        return (limit.isExceeded(bytes, needed)
                        || (known.hasShrunk(partition) && SpaceLimit.TIGHT.isExceeded(bytes, needed)))
                && !Objects.equals(known.fileVersion(partition), last.compactVersion());
    }

    private long freeableBytes(int partition) {
        return Math.max(0, known.fileBytes(partition) - known.bytes(partition));
    }

    /** Estimates how much rewrites of all files would free. From any thread. */
    public long freeableBytes() {
        return IntStream.range(0, open.partitions())
                .mapToLong(this::freeableBytes)
                .sum();
    }

    /**
     * Whether the files together have grown beyond the limit, so that compactions must stop pausing for clients. Files
     * are compared with the most that they have held, because deletes alone use no further space, and are no reason to
     * hurry.
     */
    public boolean isBehind(SpaceLimit limit) {
        return partitions(any -> true)
                        .mapToDouble(partition -> known.fileBytes(partition)
                                - limit.times() * known.mostBytes(partition)
                                - limit.minFreedBytes())
                        .sum()
                > 0;
    }

    /** From any thread. */
    public @Nullable RunningRewrite runningRewrite() {
        return runningRewrite;
    }

    /**
     * A partition with a file that was not opened since the node started, so that nobody knows its shape; -1 if none.
     */
    public int firstUnknown(IntPredicate isEligible) {
        return partitions(isEligible)
                .filter(partition -> known.fileBytes(partition) == 0 && known.has(partition))
                .findFirst()
                .orElse(-1);
    }

    /**
     * Runs a task. If that finds the file damaged, it has the file replaced, as a reader would.
     *
     * @throws IOException or a RuntimeException if the task fails. Then the file keeps its SSTables
     * @throws java.util.concurrent.CancellationException if {@code pace} has ended it
     */
    public void run(Task task, StoreRewrite.Pace pace) throws IOException {
        Progress progress = new Progress(pace);
        if (task.isRewrite) {
            execute(task, file -> copy(task.partition, file, progress));
        } else {
            execute(task, file -> merge(task.partition, file, () -> file.merge(progress)));
        }
    }

    /** Merges the file's smallest full tier, as {@link #run} does. The pace of another task may call this. */
    public void mergeTier(int partition, StoreRewrite.Pace pace) throws IOException {
        Progress progress = new Progress(pace);
        execute(
                new Task(partition, /* isRewrite= */ false),
                file -> merge(partition, file, () -> file.mergeTier(progress)));
    }

    private interface Attempt {
        void on(PartitionFile file) throws IOException;
    }

    private void execute(Task task, Attempt work) throws IOException {
        int partition = task.partition;
        open.beginMerge(partition);
        try (var counted = context.buffers().backgroundReads().of(task.work())) {
            runOrQuarantine(task, work);
        } finally {
            open.endMerge(partition);
        }
        if (!files.quarantine().isSalvaging(partition)) {
            // Opens the file again if the task has closed or replaced it, so that its shape is known.
            files.existing(partition);
        }
    }

    private void runOrQuarantine(Task task, Attempt work) throws IOException {
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; ; attempt++) {
            PartitionFile file = files.existing(task.partition);
            if (file == null) {
                return;
            }
            try {
                work.on(file);
                return;
            } catch (StoreBrokenException | MVStoreException failure) {
                Path path = context.partitionFile(task.partition);
                // The disk could not read the file. That proves no damage, so the file is kept, and reported as
                // unavailable.
                if (ReadError.in(failure, path) != null) {
                    throw context.unavailableFiles().report(path, failure);
                }
                // Give up if the attempts are used up, or if the failure lies in writing and so says nothing about the
                // file's bytes. Otherwise reopen the file: only wrong bytes that are found twice prove damage.
                if (attempt == DamageConfirmation.ATTEMPTS
                        || Disk.isFull(failure)
                        || StoreFailure.of(failure) == StoreFailure.UNWRITABLE
                        || isOfRewrite(task, failure)) {
                    throw failure;
                }
                if (confirmation.isConfirmedBy(failure)) {
                    files.quarantine().replaceAfterFailedChange(task.partition, failure);
                    return;
                }
                open.close(task.partition, file);
            }
        }
    }

    /** Whether the failure comes from the rewrite, and so says nothing about the original. */
    private boolean isOfRewrite(Task task, RuntimeException failure) {
        boolean isOfOriginal =
                failure instanceof BrokenFileException broken && broken.isOf(context.partitionFile(task.partition));
        return task.isRewrite && !isOfOriginal;
    }

    private void merge(int partition, PartitionFile file, Runnable merge) {
        boolean isDone = false;
        try {
            merge.run();
            refreshShape(partition, file);
            isDone = true;
        } finally {
            if (!isDone) {
                // The merge has failed or given up, and may have left an unfinished SSTable. Close the file: the first
                // commit after it is reopened removes such SSTables.
                open.close(partition, file);
            }
        }
    }

    private void copy(int partition, PartitionFile file, Progress progress) throws IOException {
        boolean rebuilds = toRebuild.contains(partition);
        long erasure = erasing.erasure();
        PartitionRewrite rewrite = new PartitionRewrite(files, open, partition, file, rebuilds);
        runningRewrite = rewrite.running();
        try {
            PartitionRewrite.Result result = rewrite.run(progress);
            erasing.rewritten(partition, erasure);
            if (rebuilds) {
                // Its result is not noted: the merges of a rebuild leave garbage, which a later rewrite can free.
                toRebuild.remove(partition);
            } else {
                rewrites.put(partition, result);
            }
        } finally {
            runningRewrite = null;
        }
    }
}
