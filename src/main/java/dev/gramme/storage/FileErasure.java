package dev.gramme.storage;

import dev.gramme.protocol.erasure.ErasableFiles;
import dev.gramme.protocol.erasure.Hold;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.file.CleanMark;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.log.LogErasure;
import dev.gramme.storage.partition.TransferredFiles;
import dev.gramme.storage.partition.files.ErasingRewrites;
import dev.gramme.storage.partition.files.KnownFiles;
import dev.gramme.storage.space.DiskBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Erases garbage from the data directory with the checkpoints and rewrites that also free space, and keeps the file
 * {@code erasure}: the {@link CleanMark}, and what the protocol saves of its watermark. One thread at a time may erase.
 */
public final class FileErasure implements ErasableFiles {
    private static final System.Logger LOG = System.getLogger(FileErasure.class.getName());
    private static final String FILE = "erasure";

    private final StorageEngine engine;
    private final StorageContext context;
    private final KnownFiles known;
    private final ErasingRewrites rewrites;

    /** Null while there is no file. */
    private byte @Nullable [] saved;

    private long savedMark = CleanMark.NONE;

    // The results of the last attempts.
    private boolean hasBegun = true;
    private final BitSet failing = new BitSet();
    private final BitSet toRewrite = new BitSet();

    FileErasure(StorageEngine engine) {
        this.engine = engine;
        this.context = engine.stores.context();
        this.known = engine.stores.partitionFiles().known();
        this.rewrites = engine.stores.partitionFiles().compaction().erasing();
        if (engine.metadataFiles.load(FILE, () -> {}) instanceof byte[] file && file.length >= Long.BYTES) {
            saved = Arrays.copyOfRange(file, Long.BYTES, file.length);
            savedMark = ByteBuffer.wrap(file).getLong();
            if (context.directory().cleanStart()) {
                context.cleanMark().resume(savedMark);
            }
        }
    }

    /** Returns what {@link #save} saved last; null if nothing was, or if the file is damaged. */
    public synchronized byte @Nullable [] load() {
        return saved;
    }

    /** @throws UncheckedIOException if the file can't be written. Then the old one stays */
    public synchronized void save(byte[] watermark) {
        long mark = context.cleanMark().current();
        engine.metadataFiles.save(
                FILE,
                ByteBuffer.allocate(Long.BYTES + watermark.length)
                        .putLong(mark)
                        .put(watermark)
                        .array());
        saved = watermark;
        savedMark = mark;
    }

    /** Must precede the marker of a clean shutdown, after which the next boot trusts the saved mark. */
    synchronized void saveCleanMark() throws IOException {
        if (saved != null && savedMark != context.cleanMark().current()) {
            try {
                save(saved);
            } catch (UncheckedIOException failure) {
                throw new IOException(failure.getMessage(), failure);
            }
        }
    }

    @Override
    public boolean begin() {
        hasBegun = false;
        failing.clear();
        toRewrite.clear();
        try {
            if (!LogErasure.erase(engine.writer, engine.log, engine.checkpointer::checkpointPaced)
                    || !engine.checkpointer.eraseHints()) {
                return false;
            }
            // A power failure must not bring the deleted segments back.
            context.disk().fsyncDirectory(context.directory().logDirectory());
            rewrites.begin();
            hasBegun = true;
            return true;
        } catch (IOException | RuntimeException failure) {
            return failed(failure);
        }
    }

    @Override
    public boolean erase(int partition) {
        failing.clear(partition);
        toRewrite.clear(partition);
        try {
            // A salvage or a transfer in progress has a copy of the file's older states.
            if (engine.stores.states().hidesFile(partition)
                    || engine.stores.partitionFiles().quarantine().isSalvaging(partition)) {
                return false;
            }
            toRewrite.set(partition, !rewrites.erase(partition));
            if (toRewrite.get(partition)
                    || Disk.exists(TransferredFiles.incomingPath(context.partitionFile(partition)))) {
                return false;
            }
            known.fsyncDirectory();
            return true;
        } catch (IOException | RuntimeException failure) {
            failing.set(partition);
            return failed(failure);
        }
    }

    @Override
    public Hold.@Nullable Cause stall() {
        if (!hasBegun || !failing.isEmpty()) {
            return engine.space.isFull() ? Hold.Cause.NO_ROOM_TO_REWRITE : Hold.Cause.FILE_UNAVAILABLE;
        }
        // A rewrite in progress gives its room back.
        DiskBudget budget = engine.space.measure();
        return budget.runningRewriteBytes() == 0
                        && toRewrite.stream().anyMatch(partition -> known.bytes(partition) > budget.room())
                ? Hold.Cause.NO_ROOM_TO_REWRITE
                : null;
    }

    @Override
    public boolean hasQuarantine() {
        try {
            return !context.directory().quarantine().isEmpty();
        } catch (IOException unreadable) {
            return true;
        }
    }

    @Override
    public long upheavals() {
        return IntStream.range(0, context.partitions()).mapToLong(known::losses).sum();
    }

    /** The size of the partition files that were rewritten only for erasures since the start. */
    public long rewrittenBytes() {
        return rewrites.rewrittenBytes();
    }

    /** The failing file reports itself as unavailable or damaged, and {@link #stall} shows that the erasure waits. */
    private static boolean failed(Exception failure) {
        LOG.log(System.Logger.Level.DEBUG, "An erasure will be retried", failure);
        return false;
    }
}
