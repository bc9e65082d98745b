package dev.gramme.storage.partition.files;

import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.file.StoreRewrite;
import dev.gramme.storage.sstable.FileRewrite;
import dev.gramme.storage.sstable.PartitionFile;
import dev.gramme.storage.sstable.Progress;
import dev.gramme.storage.sstable.RewriteSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a partition's file, while readers use the file and flushes add SSTables to it. The rewrite catches up
 * with those flushes in rounds. Only the last round holds the partition's lock, and {@link RunningRewrite} keeps it
 * small.
 *
 * <p>The new file is fsynced before it takes the old file's name. So a crash leaves one file or the other, and both
 * hold what the last checkpoint wrote. The log has everything since.
 */
final class PartitionRewrite {
    /**
     * @param compactVersion rewriting this version again would free nothing, whatever the estimate says; null if the
     *     rewrite had to catch up
     * @param overheadBytes by how much the rewrite exceeded the estimate of its size. No further rewrite frees that
     */
    record Result(StateFile.@Nullable FileVersion compactVersion, long overheadBytes) {
        static final Result NONE = new Result(/* compactVersion= */ null, /* overheadBytes= */ 0);
    }

    private final PartitionFiles files;
    private final StorageContext context;
    private final OpenPartitionFiles open;
    private final int partition;
    private final PartitionFile file;
    private final boolean rebuilds;
    private final Path path;
    private final StateFile.FileVersion began;
    private final RunningRewrite running;
    private final RewriteSource source;

    /**
     * {@link #run} must follow.
     *
     * @param rebuilds whether to derive the key index from the states again
     */
    PartitionRewrite(
            PartitionFiles files, OpenPartitionFiles open, int partition, PartitionFile file, boolean rebuilds) {
        this.files = files;
        this.context = files.context();
        this.open = open;
        this.partition = partition;
        this.file = file;
        this.rebuilds = rebuilds;
        this.path = StoreRewrite.of(context.partitionFile(partition));
        // During a flush, the file's version may include changes that its snapshot still lacks. The rewrite would then
        // have to catch up with them, but would pass for compact because the version has not changed. The lock keeps
        // flushes out.
        synchronized (open.lock(partition)) {
            this.began = file.fileVersion();
            this.running = new RunningRewrite(file, path);
            this.source = new RewriteSource(file);
        }
    }

    RunningRewrite running() {
        return running;
    }

    @SuppressWarnings("try") // The old file's blocks are only held, so that they are not freed under the lock.
    Result run(Progress progress) throws IOException {
        try (source;
                Closeable blocks = StoreRewrite.holdBlocks(context.partitionFile(partition));
                FileRewrite rewrite = new FileRewrite(path, context)) {
            if (rebuilds) {
                rewrite.catchUp(source.snapshot(), progress);
            } else {
                rewrite.merge(source.snapshot(), progress);
            }
            while (true) {
                synchronized (open.lock(partition)) {
                    if (beginRound()) {
                        catchUpUnderLock(rewrite);
                        return replaceBy(rewrite);
                    }
                }
                catchUp(rewrite, progress);
            }
        } finally {
            Files.deleteIfExists(path);
        }
    }

    /** Returns whether the round is the last one. */
    private boolean beginRound() {
        // The file was closed meanwhile, perhaps to be deleted or replaced. The rewrite would miss the later flushes,
        // or bring a dropped partition back.
        if (open.get(partition) != file) {
            throw file.closed();
        }
        long bytes = source.bytesBehind();
        source.advance();
        return running.beginRound(bytes, context.settings().memory().unflushedBytes());
    }

    private void catchUp(FileRewrite rewrite, Progress progress) {
        if (rebuilds) {
            rewrite.catchUp(source.snapshot(), progress);
        } else {
            rewrite.append(source, progress);
        }
    }

    private void catchUpUnderLock(FileRewrite rewrite) {
        if (rebuilds) {
            rewrite.catchUpWithoutMerges(source.snapshot());
        } else {
            rewrite.append(source, Progress.unpaced());
        }
    }

    private Result replaceBy(FileRewrite rewrite) throws IOException {
        context.checkpointed().beforeReplacement();
        StateFile.FileVersion ended = file.fileVersion();
        StateFile.FileVersion copied = rewrite.finish(ended);
        long expectedBytes = running.expectedBytes();
        files.writer().replace(partition, path, copied);
        return new Result(
                ended.equals(began) ? copied : null, Math.max(0, files.known().bytes(partition) - expectedBytes));
    }
}
