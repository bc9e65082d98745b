package dev.gramme.storage.checkpoint;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.storage.file.CheckpointFile;
import dev.gramme.storage.file.NeededSegments;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.log.CommitLog;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.partition.MemtableFlusher;
import dev.gramme.storage.stores.StateAndHintStores;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.SortedMap;

/**
 * Writes the {@link CheckpointFile} at the end of each checkpoint, and before any change to a data file that it must
 * record first.
 *
 * <p>Thread-safe. This object's lock is held while the checkpoint file is written; {@link Checkpoint} also takes it, to
 * keep other threads from writing one.
 */
final class CheckpointFileWriter {
    private final StorageContext context;
    private final StateAndHintStores stores;
    private final MemtableFlusher flusher;
    private final LogWriter writer;
    private final CommitLog log;

    private volatile boolean hasWritten;
    /** The segments that the files need, as the checkpoint file on the disk says. */
    private NeededSegments needed;
    /** For the next checkpoint file, by partition. */
    private SortedMap<Integer, PurgeFence> promisedFences;

    /**
     * The same, without the promises for internal purges, which remove nothing that a client wrote. A restore refuses
     * backups from before these fences, so an internal purge among them would rule out harmless backups.
     */
    private SortedMap<Integer, PurgeFence> restoreFences;

    /** @param needed as the checkpoint file on the disk says */
    CheckpointFileWriter(StateAndHintStores stores, NeededSegments needed, LogWriter writer, CommitLog log) {
        this.writer = writer;
        this.log = log;
        this.context = stores.context();
        this.stores = stores;
        this.flusher = stores.states().flusher();
        this.needed = needed;
        this.promisedFences = stores.states().promisedFences().fsynced();
        this.restoreFences = stores.states().restoreFences().fsynced();
        context.checkpointed().logFsyncedBy(this::awaitLog);
        context.checkpointed().writtenBy(() -> {
            try {
                rewrite();
            } catch (IOException failure) {
                throw new UncheckedIOException(context.directory().checkpointFile() + " could not be written", failure);
            }
        });
    }

    /** Until this is true, the checkpoint file may rightly be missing, so the scrub does not check it. */
    boolean hasWritten() {
        return hasWritten;
    }

    /**
     * Notes the fsynced promises for the next checkpoint file. Call this after the log has begun a checkpoint's
     * segment, so that the checkpoint file has every promise in the older segments, which the checkpoint may delete.
     */
    synchronized void notePromisedFences() {
        promisedFences = stores.states().promisedFences().fsynced();
        // Read second: a promise that arrives in between must not be among the promised fences alone, where it would
        // look like that of an internal purge.
        restoreFences = stores.states().restoreFences().fsynced();
    }

    /**
     * Writes the checkpoint file between or within checkpoints. It names the data files as they are now, and releases
     * no log segment. It refuses if the log is broken, because the file could then record a drop whose fsync has
     * failed.
     */
    synchronized void rewrite() throws IOException {
        write(needed);
    }

    /** Writes the checkpoint file at the end of a checkpoint. */
    synchronized void write(NeededSegments nowNeeded) throws IOException {
        context.directory().requireMounted();
        SortedMap<Integer, PurgeFence> purgedFences = flusher.purgedFences();
        // Read before the directory is fsynced: the checkpoint file must not name a file that is created in between,
        // whose name may still be lost.
        SortedMap<Integer, StateFile.FileVersion> versions = versions();
        stores.partitionFiles().known().fsyncDirectory();
        awaitLog();
        new CheckpointFile(nowNeeded, versions, purgedFences, promisedFences, restoreFences)
                .write(context.directory().smallFile("checkpoint"));
        context.unavailableFiles().used(context.directory().checkpointFile());
        flusher.checkpointed(purgedFences);
        context.checkpointed().written(versions);
        needed = nowNeeded;
        hasWritten = true;
    }

    /**
     * The files are flushed one after the other while writes go on, so they may hold only a part of a log entry:
     * a state without its pending update, or the removal of a hint without the state that has absorbed it. Only the log
     * can supply the rest after a power failure.
     */
    private void awaitLog() throws IOException {
        if (log.fsync()) {
            return;
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("stopped while waiting for the log");
        }
        throw new IOException(
                writer.broken().isEmpty()
                        ? "No space left on device for the writes that wait for the log"
                        : "the log has failed, and may lack what the checkpoint would rely on");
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
