package dev.gramme.storage.sstable;

import dev.gramme.model.version.Invariants;
import dev.gramme.storage.file.CleanMark;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.file.StoreRewrite;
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
 * <p>The original stays in use, so flushes add SSTables to it meanwhile. A rewrite is typically filled by
 * {@link #merge}, follows those flushes by {@link #append}, and ends with {@link #finish}.
 */
public final class FileRewrite implements AutoCloseable {
    private static final int BATCH_BYTES = 2 << 20;

    private final Path path;
    private final PartitionFile newFile;
    private Batch batch = new Batch();
    /** The original's SSTables at the last catch-up. */
    private List<Sstable> copiedSstables = List.of();

    /** The original's large values with ids below this one were copied already. */
    private long copiedValues;

    private boolean isFinished;

    public FileRewrite(Path path, StorageContext context) throws IOException {
        this.path = path;
        // An earlier attempt may have left this file, and MVStore would open it and add to it.
        Files.deleteIfExists(path);
        this.newFile = PartitionFile.open(path, StateFile.FileVersion.UNKNOWN, context, PartitionFile.Guard.NONE);
        // Versions are negative until finish(). If the file later loses its end, it opens at one of these commits, with
        // only part of the data. The sign then shows that as damage.
        newFile.store().countOnFrom(StoreRewrite.UNFINISHED);
    }

    PartitionFile file() {
        return newFile;
    }

    /** Fills the empty new file with the large values and the merged SSTables of the original. */
    public void merge(Snapshot original, Progress progress) {
        Manifest manifest = original.manifest();
        original.values().copy(/* firstId= */ 0, manifest.nextValueId(), newFile, progress);
        Merge.write(manifest.sstables(), List.of(), newFile, progress).finish((empty, sstable) -> {
            Invariants.check(
                    empty.sstables().isEmpty(), "only an empty file takes the merged SSTables, so none is lost");
            return manifest.withSstables(sstable).withCleanMark(empty.cleanMark());
        });
        copiedSstables = original.sstables();
        copiedValues = manifest.nextValueId();
    }

    /**
     * Adds the SSTables and large values that the original has gained since {@link #merge} or the last call, as they
     * are stored. They are valid here too, because the rewrite has the same states as the SSTables beneath them. That
     * is much cheaper than the flushes that wrote them, so the rewrite gains on the original.
     */
    public void append(RewriteSource source, Progress progress) {
        Snapshot original = source.snapshot();
        Manifest manifest = original.manifest();
        int gained = manifest.sstables().size() - copiedSstables.size();
        Invariants.check(
                gained >= 0
                        && copiedSstables.equals(manifest.sstables()
                                .subList(gained, manifest.sstables().size())),
                "the SSTables that a rewrite has read are not merged, so no removal marker is lost");
        if (gained == 0) {
            return;
        }
        original.values().copy(copiedValues, manifest.nextValueId(), newFile, progress);
        List<Sstable> sstables = new ArrayList<>();
        manifest.sstables().subList(0, gained).forEach(sstable -> sstables.add(sstable.copyTo(newFile, progress)));
        newFile.commit(before -> {
            source.removedValues().forEach(newFile::removeValue);
            sstables.addAll(before.sstables());
            // The gained SSTables may replace states that were copied before.
            return manifest.withSstables(sstables).withCleanMark(CleanMark.NONE);
        });
        copiedSstables = original.sstables();
        copiedValues = manifest.nextValueId();
    }

    /**
     * Writes the states of the SSTables that the rewrite lacks, as flushes would. So it derives the indexes and the
     * Merkle leaves anew. The original may be flushed between two calls. If its SSTables are also merged, which
     * discards the markers of removed keys, the rewrite may keep such keys.
     *
     * @return the size of those states
     */
    public long catchUp(Snapshot original, Progress progress) {
        return catchUp(original, progress, /* merges= */ true);
    }

    /**
     * As {@link #catchUp}, for the round that holds a lock. It begins no merge, which could take as long as a rewrite.
     */
    public void catchUpWithoutMerges(Snapshot original) {
        catchUp(original, Progress.unpaced(), /* merges= */ false);
    }

    private long catchUp(Snapshot original, Progress progress, boolean merges) {
        List<Sstable> missing = new ArrayList<>(original.sstables());
        // Only the oldest SSTables can be left out. Once a merge has replaced one, all newer ones are written again, or
        // its older states would end up on top of theirs.
        while (!missing.isEmpty() && copiedSstables.contains(missing.getLast())) {
            missing.removeLast();
        }
        long bytes = 0;
        EntryCursor entries = MergingCursor.over(missing, Section.STATES.start());
        for (SstableEntry entry = entries.next(); entry != null; entry = entries.next()) {
            MemtableEntry state = original.encoded(entry);
            if (add(entry.name(), state) && merges) {
                newFile.merge(progress);
            }
            progress.advance(entry.key().length + state.bytes().length);
            bytes += entry.key().length + state.bytes().length;
        }
        flush();
        copiedSstables = original.sstables();
        return bytes;
    }

    /** Adds a state. Returns whether that has completed an SSTable. */
    public boolean add(byte[] rowKey, MemtableEntry state) {
        batch.put(rowKey, state);
        boolean isFull = batch.bytes() >= BATCH_BYTES;
        if (isFull) {
            flush();
        }
        return isFull;
    }

    /**
     * Merges each {@link Tier} that is due and has at most {@code maxBytes}, so that {@link #add} leaves few SSTables.
     */
    public void mergeTiers(long maxBytes) {
        for (Tier tier = newFile.fullTier();
                tier.sstables() > 0 && tier.bytes() <= maxBytes;
                tier = newFile.fullTier()) {
            newFile.mergeTier(Progress.unpaced());
        }
    }

    private void flush() {
        if (batch.bytes() > 0) {
            newFile.flush(batch);
            batch = new Batch();
        }
    }

    /** Completes and fsyncs the new file. Returns its version, which is later than {@code original}. */
    public StateFile.FileVersion finish(StateFile.FileVersion original) {
        flush();
        // The checkpoint file names the original's version and block for a while after the rename. With a lower
        // version, the new file would look truncated, and without the header, an opening could miss its last commit.
        newFile.store().countOnFrom(original);
        newFile.commit(manifest -> manifest);
        newFile.store().pointHeaderAtLastCommit();
        StateFile.FileVersion fileVersion = newFile.store().fileVersion();
        isFinished = true;
        newFile.abandon();
        return fileVersion;
    }

    @Override
    public void close() throws IOException {
        newFile.abandon();
        if (!isFinished) {
            Files.deleteIfExists(path);
        }
    }
}
