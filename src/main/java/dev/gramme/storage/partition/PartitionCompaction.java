package dev.gramme.storage.partition;

import dev.gramme.protocol.core.BackgroundWork;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.StorageContext;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.BrokenFileException;
import dev.gramme.storage.file.ReadError;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StoreCopy;
import dev.gramme.storage.run.FileCopy;
import dev.gramme.storage.run.FileShape;
import dev.gramme.storage.run.MergePolicy;
import dev.gramme.storage.run.Progress;
import dev.gramme.storage.run.RunFile;
import dev.gramme.storage.run.Snapshot;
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
 * Chooses and runs the compactions of partition files, on the merge thread. A merge combines sorted runs within a file.
 * A copy writes a new file to replace the old one, which gives space back to the file system, converts an old format,
 * or rebuilds the key index. Meanwhile readers go on using the file, and flushes add runs to it.
 *
 * <p>A copy catches up with those flushes, and is fsynced before it takes the old file's name. So a crash leaves one
 * file or the other, and both hold what the last checkpoint wrote. The log has everything since.
 *
 * <p>A <em>rebuild</em> is a copy that derives the key index from the states again, which also converts an old format.
 */
public final class PartitionCompaction {
    /** A merge of all runs would double a file. From this size on, it writes a new file instead. */
    private static final int COPIED_MERGE_BYTES = 1 << 20;
    /**
     * A merge stays within the file if large values take more than 1/8 of it. They lie outside the runs, so only a new
     * file would have to copy them.
     */
    private static final int COPIED_VALUES_SHARE = 8;
    /** How many times a copy catches up while flushes go on. It then catches up once more while they wait. */
    private static final int CATCH_UPS = 2;

    /** Beyond 1/16 of the live data, the excess of a new copy is taken for garbage. */
    private static final int MAX_OVERHEAD_SHARE = 16;

    /** @param isCopy whether it replaces the file, instead of merging runs within it */
    public record Task(int partition, boolean isCopy) {
        public BackgroundWork work() {
            return isCopy ? BackgroundWork.COPIES : BackgroundWork.MERGES;
        }
    }

    private final PartitionFiles files;
    private final StorageContext context;
    private final OpenPartitionFiles open;
    private final KnownFiles known;
    private final Set<Integer> toRebuild = ConcurrentHashMap.newKeySet();
    /**
     * @param compactVersion copying this version again would free nothing, whatever the estimate says; null if the copy
     *     had to catch up
     * @param overheadBytes by how much the copy exceeded the estimate of its size. No further copy frees that
     */
    private record LastCopy(StateFile.@Nullable FileVersion compactVersion, long overheadBytes) {
        static final LastCopy NONE = new LastCopy(null, 0);
    }

    private final Map<Integer, LastCopy> copies = new HashMap<>();

    private volatile @Nullable RunningCopy runningCopy;

    /** Whether the last choice was a copy for space or a rebuild, so that a merge is next. */
    private boolean wasCopy;

    PartitionCompaction(PartitionFiles files, StorageContext context, OpenPartitionFiles open, KnownFiles known)
            throws IOException {
        this.files = files;
        this.context = context;
        this.open = open;
        this.known = known;
        try (DirectoryStream<Path> left =
                Files.newDirectoryStream(context.directory().partitionsDirectory(), "*" + StoreCopy.SUFFIX)) {
            for (Path copy : left) {
                Files.delete(copy);
            }
        }
    }

    /** Asks for a copy that derives the partition's key index from its states again. From any thread. */
    public void requestRebuild(int partition) {
        toRebuild.add(partition);
        files.changed();
    }

    /**
     * Chooses the next task; null if none is due. Merges and copies take turns, unless merges have fallen behind.
     *
     * @param copyRoom how much a copy may write
     * @param mergeRoom how much a task may write that frees no space
     */
    public @Nullable Task next(SpaceLimit limit, long copyRoom, long mergeRoom, IntPredicate isEligible) {
        refreshShapes();
        // The file with the most due runs, and among equals the cheapest merge.
        Optional<Integer> toMerge = partitions(isEligible)
                .filter(partition -> known.shape(partition).dueRuns() > 0
                        && known.shape(partition).dueBytes() <= mergeRoom)
                .max(Comparator.comparing(
                        known::shape,
                        Comparator.comparingInt(FileShape::dueRuns).thenComparingLong(shape -> -shape.dueBytes())));
        // The copy that frees the most space. A file that is being sent to another node must not be replaced.
        Optional<Integer> toCopy = partitions(isEligible)
                .filter(partition -> known.bytes(partition) <= copyRoom && !known.isExported(partition))
                .filter(partition -> isTooLarge(partition, limit)
                        || lacksRoomToMerge(known.shape(partition), mergeRoom)
                        // A rebuild merges within its copy, which may double that.
                        || (needsRebuild(partition) && known.bytes(partition) <= Math.min(copyRoom / 2, 2 * mergeRoom)))
                .max(Comparator.comparingLong(this::freeableBytes));
        boolean mergesFirst =
                toMerge.isPresent() && (wasCopy || known.shape(toMerge.get()).dueRuns() >= 2 * MergePolicy.TIER_RUNS);
        wasCopy = toCopy.isPresent() && !mergesFirst;
        return wasCopy
                ? new Task(toCopy.orElseThrow(), /* isCopy= */ true)
                : toMerge.map(partition -> new Task(
                                partition, mergesIntoCopy(known.shape(partition)) && !known.isExported(partition)))
                        .orElse(null);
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
            RunFile file = open.get(partition);
            if (file != null && file.hasPassedRemovals() && !file.shape().equals(known.shape(partition))) {
                refreshShape(partition, file);
            }
        }
    }

    private void refreshShape(int partition, RunFile file) {
        synchronized (open.lock(partition)) {
            if (open.get(partition) == file) {
                known.opened(partition, file);
            }
        }
    }

    /** Whether the due merge should write a new file: it takes all runs, is large, and few large values must move. */
    private static boolean mergesIntoCopy(FileShape shape) {
        return !shape.isOld()
                && shape.dueRuns() == shape.runs()
                && shape.dueBytes() >= COPIED_MERGE_BYTES
                && shape.valueBytes() <= shape.neededBytes() / COPIED_VALUES_SHARE;
    }

    /** Whether runs pile up because their merge does not fit. A copy merges them too, in the room kept for it. */
    private static boolean lacksRoomToMerge(FileShape shape, long mergeRoom) {
        return shape.dueRuns() >= 2 * MergePolicy.TIER_RUNS && shape.dueBytes() > mergeRoom;
    }

    private boolean needsRebuild(int partition) {
        return known.shape(partition).isOld() || toRebuild.contains(partition);
    }

    /**
     * Whether a copy would free enough space. The limit is tighter after many deletes, and a file that has not changed
     * since its last copy never qualifies.
     */
    private boolean isTooLarge(int partition, SpaceLimit limit) {
        long bytes = known.fileBytes(partition);
        LastCopy last = copies.getOrDefault(partition, LastCopy.NONE);
        long needed =
                known.bytes(partition) + Math.min(last.overheadBytes, known.bytes(partition) / MAX_OVERHEAD_SHARE);
        return (limit.isExceeded(bytes, needed)
                        || (known.hasShrunk(partition) && SpaceLimit.TIGHT.isExceeded(bytes, needed)))
                && !Objects.equals(known.fileVersion(partition), last.compactVersion);
    }

    private long freeableBytes(int partition) {
        return Math.max(0, known.fileBytes(partition) - known.bytes(partition));
    }

    /** Estimates how much copies of all files would free. From any thread. */
    public long freeableBytes() {
        return IntStream.range(0, open.partitions())
                .mapToLong(this::freeableBytes)
                .sum();
    }

    /** Whether the files together have grown beyond the limit. Deletes alone don't cause that. */
    public boolean isBehind(SpaceLimit limit) {
        return partitions(any -> true)
                        .mapToDouble(partition -> known.fileBytes(partition)
                                - limit.times() * known.mostBytes(partition)
                                - limit.minFreedBytes())
                        .sum()
                > 0;
    }

    /** From any thread. */
    public @Nullable RunningCopy runningCopy() {
        return runningCopy;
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
     * @throws IOException or a RuntimeException if the task fails. Then the file keeps its runs
     * @throws java.util.concurrent.CancellationException if {@code pace} has ended it
     */
    public void run(Task task, StoreCopy.Pace pace) throws IOException {
        int partition = task.partition;
        open.beginMerge(partition);
        try (var counted = context.buffers().backgroundReads().of(task.work())) {
            runOrQuarantine(task, new Progress(pace));
        } finally {
            open.endMerge(partition);
        }
        // Opens the file again if the task has closed or replaced it, so that its shape is known.
        files.existing(partition);
    }

    private void runOrQuarantine(Task task, Progress progress) throws IOException {
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; ; attempt++) {
            RunFile file = files.existing(task.partition);
            if (file == null) {
                return;
            }
            try {
                runOnce(task, file, progress);
                return;
            } catch (StoreBrokenException | MVStoreException failure) {
                Path path = context.partitionFile(task.partition);
                if (ReadError.in(failure, path) != null) {
                    throw context.unavailableFiles().report(path, failure);
                }
                if (attempt == DamageConfirmation.ATTEMPTS
                        || Disk.isFull(failure)
                        || StoreFailure.of(failure) == StoreFailure.UNWRITABLE
                        || isOfCopy(task, failure)) {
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

    /** Whether the failure comes from the copy, and so says nothing about the original. */
    private boolean isOfCopy(Task task, RuntimeException failure) {
        boolean isOfOriginal =
                failure instanceof BrokenFileException broken && broken.isOf(context.partitionFile(task.partition));
        return task.isCopy && !isOfOriginal;
    }

    private void runOnce(Task task, RunFile file, Progress progress) throws IOException {
        if (task.isCopy) {
            copy(task.partition, file, progress);
            return;
        }
        boolean isDone = false;
        try {
            file.merge(progress);
            refreshShape(task.partition, file);
            isDone = true;
        } finally {
            if (!isDone) {
                // The first commit after an opening removes the unfinished run.
                open.close(task.partition, file);
            }
        }
    }

    private void copy(int partition, RunFile file, Progress progress) throws IOException {
        Path path = StoreCopy.of(context.partitionFile(partition));
        boolean rebuilds = needsRebuild(partition);
        StateFile.FileVersion began;
        RunningCopy running;
        // In the middle of a flush, the version is ahead of the snapshot, and the copy would pass for compact.
        synchronized (open.lock(partition)) {
            began = file.fileVersion();
            running = new RunningCopy(file, path);
        }
        runningCopy = running;
        try (FileCopy copy = new FileCopy(path, context)) {

            try (Snapshot original = file.snapshot()) {
                if (rebuilds || original.isOld()) {
                    copy.catchUp(original, progress);
                } else {
                    copy.merge(original, progress);
                }
            }
            for (int round = 0; round < CATCH_UPS; round++) {
                catchUp(copy, file, progress);
            }
            synchronized (open.lock(partition)) {
                if (open.get(partition) != file) {
                    throw file.closed();
                }
                catchUp(copy, file, Progress.unpaced());
                StateFile.FileVersion ended = file.fileVersion();
                StateFile.FileVersion copied = copy.finish(ended);
                long expectedBytes = running.expectedBytes();
                files.writer().replace(partition, path, copied);
                if (rebuilds) {
                    toRebuild.remove(partition);
                } else {
                    copies.put(
                            partition,
                            new LastCopy(
                                    ended.equals(began) ? copied : null,
                                    Math.max(0, known.bytes(partition) - expectedBytes)));
                }
            }
        } finally {
            runningCopy = null;
            Files.deleteIfExists(path);
        }
    }

    private static void catchUp(FileCopy copy, RunFile file, Progress progress) {
        try (Snapshot original = file.snapshot()) {
            copy.catchUp(original, progress);
        }
    }
}
