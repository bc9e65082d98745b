package dev.gramme.storage;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.log.CommitLog;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.partition.MemtableFlusher;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.SortedMap;

/**
 * Writes the mark ({@link CheckpointFile}): at the end of each checkpoint, and before any change to a file that the
 * mark must record first.
 *
 * <p>Thread-safe. This object's lock is held while the mark is written; {@link Checkpoint} also takes it, to keep other
 * threads from writing one.
 */
final class CheckpointFileWriter {
    private final StorageContext context;
    private final StateAndHintStores stores;
    private final MemtableFlusher flusher;
    private final LogWriter writer;
    private final CommitLog log;

    private volatile boolean hasWritten;
    /** The segments that the files need, as the mark on the disk says. */
    private NeededSegments needed;
    /** For the next mark, by partition. */
    private SortedMap<Integer, PurgeFence> promisedFences;

    /** The same, without the promises for internal purges, which remove nothing that a client wrote. */
    private SortedMap<Integer, PurgeFence> restoreFences;

    /** @param needed as the mark on the disk says */
    CheckpointFileWriter(StateAndHintStores stores, NeededSegments needed, LogWriter writer, CommitLog log) {
        this.writer = writer;
        this.log = log;
        this.context = stores.context();
        this.stores = stores;
        this.flusher = stores.states().flusher();
        this.needed = needed;
        this.promisedFences = stores.states().promisedFences().forced();
        this.restoreFences = stores.states().restoreFences().forced();
        context.marked().writtenBy(() -> {
            try {
                rewrite();
            } catch (IOException failure) {
                throw new UncheckedIOException(context.directory().checkpointFile() + " could not be written", failure);
            }
        });
    }

    boolean hasWritten() {
        return hasWritten;
    }

    /**
     * Notes the fsynced promises for the next mark. Call this after the log has begun a checkpoint's segment, so that
     * the mark has every promise in the older segments, which the checkpoint may delete.
     */
    synchronized void notePromisedFences() {
        promisedFences = stores.states().promisedFences().forced();
        // Read second: a promise that arrives in between must not be among the promised fences alone, where it would
        // look like that of an internal purge.
        restoreFences = stores.states().restoreFences().forced();
    }

    /** Writes the mark with the files as they are now, which still need the same segments. */
    synchronized void rewrite() throws IOException {
        write(needed);
    }

    /** Writes the mark at the end of a checkpoint. */
    synchronized void write(NeededSegments nowNeeded) throws IOException {
        context.directory().requireMounted();
        SortedMap<Integer, PurgeFence> purgedFences = flusher.purgedFences();
        // Read before the directory is fsynced: the mark must not name a file that is created in between, whose name
        // may still be lost.
        SortedMap<Integer, StateFile.FileVersion> versions = versions();
        stores.partitionFiles().known().fsyncDirectory();
        awaitLog();
        new CheckpointFile(nowNeeded, versions, /* namesAllFiles= */ true, purgedFences, promisedFences, restoreFences)
                .write(context.directory().smallFile("checkpoint"));
        context.unavailableFiles().used(context.directory().checkpointFile());
        flusher.marked(purgedFences);
        context.marked().written(versions);
        needed = nowNeeded;
        hasWritten = true;
    }

    /**
     * The files are flushed one after the other while writes go on, so they may hold only a part of a log record:
     * a state without its pending update, or the removal of a hint without the state that has absorbed it. Only the log
     * can supply the rest after a power failure.
     */
    private void awaitLog() throws IOException {
        try {
            log.fsync();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopped while waiting for the log");
        }
        if (!writer.broken().isEmpty()) {
            throw new IOException("the log has failed, and may lack what the mark would rely on");
        }
    }

    /** Omits files that are about to be removed: if the checkpoint didn't finish, they would seem to be missing. */
    private SortedMap<Integer, StateFile.FileVersion> versions() {
        SortedMap<Integer, StateFile.FileVersion> versions =
                stores.partitionFiles().known().fileVersions();
        versions.keySet().removeIf(flusher::removesFile);
        StateFile.FileVersion ofHints = stores.hintFile().fileVersion();
        if (ofHints != null) {
            versions.put(context.partitions(), ofHints);
        }
        return versions;
    }
}
