package dev.gramme.storage.run;

import dev.gramme.model.version.Invariants;
import dev.gramme.storage.StorageContext;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a new file that is to replace a partition's file: to free the space of obsolete data, to convert an earlier
 * format, to salvage a damaged file, or to receive the partition from another node. Closing an unfinished one deletes
 * it. Not thread-safe.
 *
 * <p>The original stays in use, so flushes add runs to it meanwhile. A copy is typically filled by {@link #merge},
 * follows those flushes by {@link #catchUp}, and ends with {@link #finish}.
 */
public final class FileCopy implements AutoCloseable {
    private static final int BATCH_BYTES = 2 << 20;

    /** The versions of an unfinished copy are negative, so that none can be mistaken for a version of the original. */
    private static final StateFile.FileVersion UNFINISHED = new StateFile.FileVersion(Integer.MIN_VALUE, 0, 0);

    private final Path path;
    private final RunFile copy;
    private Batch batch = new Batch();
    /** The original's runs at the last catch-up. */
    private List<Run> copiedRuns = List.of();

    private boolean isFinished;

    public FileCopy(Path path, StorageContext context) throws IOException {
        this.path = path;
        // MVStore would add to the rest of an earlier attempt.
        Files.deleteIfExists(path);
        this.copy = RunFile.open(path, StateFile.FileVersion.UNKNOWN, context, RunFile.Guard.NONE);
        copy.store().countOnFrom(UNFINISHED);
    }

    RunFile file() {
        return copy;
    }

    /** Fills the empty copy with the large values and the merged runs of a file in the current format. */
    public void merge(Snapshot original, Progress progress) {
        Manifest manifest = original.manifest();
        original.values().copy(manifest.nextValueId(), copy, progress);
        Merge.write(manifest.runs(), List.of(), copy, progress).finish((empty, run) -> {
            Invariants.check(empty.runs().isEmpty(), "only an empty copy takes the merged runs, so none is lost");
            return manifest.withRuns(run);
        });
        copiedRuns = original.runs();
    }

    /**
     * Writes the states of the runs that the copy lacks, as flushes would. So it derives the indexes and the Merkle
     * leaves anew. The original may be flushed between two calls. If its runs are also merged, which discards the
     * markers of removed keys, the copy may keep such keys.
     */
    public void catchUp(Snapshot original, Progress progress) {
        List<Run> lacking = new ArrayList<>(original.runs());
        while (!lacking.isEmpty() && copiedRuns.contains(lacking.getLast())) {
            lacking.removeLast();
        }
        EntryCursor entries = MergingCursor.over(lacking, Section.STATES.start(), false);
        for (RunEntry entry = entries.next(); entry != null; entry = entries.next()) {
            MemtableEntry state = original.encoded(entry);
            if (add(entry.name(), state)) {
                copy.merge(progress);
            }
            progress.advance(entry.key().length + state.bytes().length);
        }
        flush();
        copiedRuns = original.runs();
    }

    /** Adds a state. Returns whether that has completed a run. */
    public boolean add(byte[] record, MemtableEntry state) {
        batch.put(record, state);
        boolean isFull = batch.bytes() >= BATCH_BYTES;
        if (isFull) {
            flush();
        }
        return isFull;
    }

    private void flush() {
        if (batch.bytes() > 0) {
            copy.flush(batch);
            batch = new Batch();
        }
    }

    /** Completes and fsyncs the copy. Returns its version, which is later than {@code original}. */
    public StateFile.FileVersion finish(StateFile.FileVersion original) {
        flush();
        copy.store().countOnFrom(original);
        copy.commit(manifest -> manifest);
        copy.store().pointHeaderAtLastCommit();
        StateFile.FileVersion fileVersion = copy.store().fileVersion();
        isFinished = true;
        copy.abandon();
        return fileVersion;
    }

    @Override
    public void close() throws IOException {
        copy.abandon();
        if (!isFinished) {
            Files.deleteIfExists(path);
        }
    }
}
