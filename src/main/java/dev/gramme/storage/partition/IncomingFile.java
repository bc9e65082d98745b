package dev.gramme.storage.partition;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.partition.files.PartitionFiles;
import dev.gramme.storage.partition.files.RunningRewrite;
import dev.gramme.storage.sstable.FileImport;
import dev.gramme.storage.sstable.FileRewrite;
import dev.gramme.storage.sstable.PartitionFile;
import dev.gramme.storage.sstable.Progress;
import dev.gramme.storage.sstable.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The receiving side of a {@linkplain TransferredFiles file transfer}. A new owner gets a whole partition this way, and
 * writes the pieces into a temporary file. To install that, it first adds the states that this node has for the
 * partition, and then renames it over the partition's own file. After a crash, the next start deletes an unfinished
 * one.
 *
 * <p>The partition's data loop decides to install the file, and another thread does it. Writes go on meanwhile: they
 * collect in the memtable, and flushes move them to the node's own file, with which the received one has to catch up.
 * The installation fails if the partition is dropped, loses data or has tombstones purged in between, because the
 * received file could bring removed keys back.
 */
final class IncomingFile implements FileTransferStore.Incoming {
    private static final System.Logger LOG = System.getLogger(IncomingFile.class.getName());

    /** Writers may keep up with the catch-ups, and must not delay the installation forever. */
    private static final int MAX_ROUNDS = 8;

    /**
     * These must stay the same between the loop's decision and the installation. The generation changes when the
     * partition is dropped or loses data, and the purged fence when tombstones are purged.
     */
    private record Conditions(int generation, PurgeFence purgedFence) {}

    private final int partition;
    private final StateStore states;
    private final PartitionFiles files;
    private final Path path;
    private @Nullable FileRewrite rewrite;
    private @Nullable FileImport contents;

    IncomingFile(int partition, StateStore states, PartitionFiles files) {
        this.partition = partition;
        this.states = states;
        this.files = files;
        this.path = TransferredFiles.incomingPath(files.context().partitionFile(partition));
    }

    @Override
    public void add(FileTransferStore.Piece piece) {
        try {
            // The installation will copy this node's own states into the received file, so leave room for them.
            requireRoom(files.known().bytes(partition));
            if (contents == null) {
                rewrite = new FileRewrite(path, files.context());
                contents = new FileImport(rewrite);
            }
            contents.add(piece);
        } catch (IOException | RuntimeException failure) {
            throw TransferredFiles.failure(partition, failure);
        }
    }

    private void requireRoom(long bytes) throws IOException {
        StorageContext context = files.context();
        if (context.disk().usableBytes(context.directory().root())
                        - context.settings().minFreeBytes()
                < bytes) {
            throw new IOException("the disk is nearly full");
        }
    }

    @Override
    public boolean check(FileTransferStore.Filter keeps, int maxBytes) {
        try {
            return Objects.requireNonNull(contents).check(keeps, maxBytes);
        } catch (RuntimeException failure) {
            throw TransferredFiles.failure(partition, failure);
        }
    }

    @Override
    public long keys() {
        return contents == null ? 0 : contents.keys();
    }

    /** The partition's loop calls this. Another thread runs the result, which waits for the disk. */
    @Override
    public Runnable installation() {
        FileRewrite complete = Objects.requireNonNull(rewrite);
        Conditions decided = conditions();
        states.fileTransfers().installationBegins(partition);
        return () -> {
            try {
                install(complete, decided);
            } catch (IOException | RuntimeException failure) {
                throw TransferredFiles.failure(partition, failure);
            } finally {
                states.fileTransfers().installationEnded(partition);
            }
        };
    }

    private Conditions conditions() {
        return new Conditions(states.generation(partition), states.purgedFence(partition));
    }

    private void install(FileRewrite complete, Conditions decided) throws IOException {
        // The received states bypass the log. If the log still had an earlier drop of the partition, its replay after a
        // crash would delete them.
        if (!states.fileTransfers().clearLog(partition, decided.generation)) {
            throw new IOException("it needs a checkpoint, which could not finish");
        }
        // The memtable may hold a purge. If that were flushed and merged away between two catch-ups, the received file
        // would never see its removal markers, and would keep the purged keys. So flush it before the first one.
        if (!states.flusher().flushEarly(partition)) {
            throw new IOException("the partition is being dropped or purged");
        }
        // Catch up without the lock until a round is short, so that flushes wait only briefly for the last one.
        long bytes = Long.MAX_VALUE;
        for (int round = 0; round < MAX_ROUNDS && bytes > RunningRewrite.LAST_ROUND_BYTES; round++) {
            bytes = catchUp(complete);
        }
        synchronized (files.lock(partition)) {
            if (files.existing(partition) instanceof PartitionFile file) {
                try (Snapshot snapshot = file.snapshot()) {
                    complete.catchUpWithoutMerges(snapshot);
                }
            }
            StateFile.FileVersion own = files.known().fileVersion(partition);
            StateFile.FileVersion fileVersion = complete.finish(own == null ? StateFile.FileVersion.UNKNOWN : own);
            if (states.hidesFile(partition) || !conditions().equals(decided)) {
                throw new IOException("the partition was dropped or purged meanwhile");
            }
            // The disk is full, or the node is overloaded or broken. These states bypass the log, but need admission
            // like any others.
            if (!states.isWritable()) {
                throw new IOException("the node takes no writes now");
            }
            // The catch-ups or clients may have used up the room since the last piece. Failing deletes the received
            // file.
            requireRoom(/* bytes= */ 0);
            files.writer().install(partition, path, fileVersion);
        }
    }

    /** Adds the states of this node's own file that the received one does not have yet. Returns their size. */
    private long catchUp(FileRewrite complete) {
        PartitionFile own = files.existing(partition);
        if (own == null) {
            return 0;
        }
        try (Snapshot snapshot = own.snapshot()) {
            return complete.catchUp(snapshot, Progress.unpaced());
        }
    }

    @Override
    public void close() {
        try {
            if (rewrite != null) {
                rewrite.close();
            }
            Files.deleteIfExists(path);
        } catch (IOException failure) {
            LOG.log(System.Logger.Level.WARNING, "{0} stays until the next start: {1}", path, failure);
        }
    }
}
