package dev.gramme.storage.sstable;

import dev.gramme.model.version.Invariants;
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
 * <p>The original stays in use, so flushes add runs to it meanwhile. A copy is typically filled by {@link #merge},
 * follows those flushes by {@link #append}, and ends with {@link #finish}.
 */
public final class FileRewrite implements AutoCloseable {
    private static final int BATCH_BYTES = 2 << 20;

    private final Path path;
    private final PartitionFile copy;
    private Batch batch = new Batch();
    /** The original's runs at the last catch-up. */
    private List<Sstable> copiedSstables = List.of();

    /** The original's large values with lower ids were copied as they are. */
    private long copiedValues;

    private boolean isFinished;

    public FileRewrite(Path path, StorageContext context) throws IOException {
        this.path = path;
        // An earlier attempt may have left this file, and MVStore would open it and add to it.
        Files.deleteIfExists(path);
        this.copy = PartitionFile.open(path, StateFile.FileVersion.UNKNOWN, context, PartitionFile.Guard.NONE);
        copy.store().countOnFrom(StoreRewrite.UNFINISHED);
    }

    PartitionFile file() {
        return copy;
    }

    /** Fills the empty copy with the large values and the merged runs of a file in the current format. */
    public void merge(Snapshot original, Progress progress) {
        Manifest manifest = original.manifest();
        original.values().copy(0, manifest.nextValueId(), copy, progress);
        Merge.write(manifest.sstables(), List.of(), copy, progress).finish((empty, sstable) -> {
            Invariants.check(empty.sstables().isEmpty(), "only an empty copy takes the merged runs, so none is lost");
            return manifest.withSstables(sstable);
        });
        copiedSstables = original.sstables();
        copiedValues = manifest.nextValueId();
    }

    /**
     * Adds the runs and large values that the original has gained since {@link #merge} or the last call, as they are
     * stored. They are valid here too, because the copy has the same states as the runs beneath them. That is much
     * cheaper than the flushes that wrote them, so the copy gains on the original.
     */
    public void append(RewriteSource source, Progress progress) {
        Snapshot original = source.snapshot();
        Manifest manifest = original.manifest();
        int gained = manifest.sstables().size() - copiedSstables.size();
        Invariants.check(
                gained >= 0
                        && copiedSstables.equals(manifest.sstables()
                                .subList(gained, manifest.sstables().size())),
                "the runs that a copy has read are not merged, so no removal marker is lost");
        if (gained == 0) {
            return;
        }
        original.values().copy(copiedValues, manifest.nextValueId(), copy, progress);
        List<BlockSstable> sstables = new ArrayList<>();
        manifest.sstables().subList(0, gained).forEach(sstable -> sstables.add(sstable.copyTo(copy, progress)));
        copy.commit(before -> {
            source.removedValues().forEach(copy::removeValue);
            sstables.addAll(before.sstables());
            return manifest.withSstables(sstables);
        });
        copiedSstables = original.sstables();
        copiedValues = manifest.nextValueId();
    }

    /**
     * Writes the states of the runs that the copy lacks, as flushes would. So it derives the indexes and the Merkle
     * leaves anew. The original may be flushed between two calls. If its runs are also merged, which discards the
     * markers of removed keys, the copy may keep such keys.
     *
     * @return the size of those states
     */
    public long catchUp(Snapshot original, Progress progress) {
        return catchUp(original, progress, /* merges= */ true);
    }

    /** As {@link #catchUp}, for the round that holds a lock. It begins no merge, which could take as long as a copy. */
    public void catchUpWithoutMerges(Snapshot original) {
        catchUp(original, Progress.unpaced(), /* merges= */ false);
    }

    private long catchUp(Snapshot original, Progress progress, boolean merges) {
        List<Sstable> missing = new ArrayList<>(original.sstables());
        while (!missing.isEmpty() && copiedSstables.contains(missing.getLast())) {
            missing.removeLast();
        }
        long bytes = 0;
        EntryCursor entries = MergingCursor.over(missing, Section.STATES.start(), false);
        for (SstableEntry entry = entries.next(); entry != null; entry = entries.next()) {
            MemtableEntry state = original.encoded(entry);
            if (add(entry.name(), state) && merges) {
                copy.merge(progress);
            }
            progress.advance(entry.key().length + state.bytes().length);
            bytes += entry.key().length + state.bytes().length;
        }
        flush();
        copiedSstables = original.sstables();
        return bytes;
    }

    /** Adds a state. Returns whether that has completed a run. */
    public boolean add(byte[] rowKey, MemtableEntry state) {
        batch.put(rowKey, state);
        boolean isFull = batch.bytes() >= BATCH_BYTES;
        if (isFull) {
            flush();
        }
        return isFull;
    }

    /** Merges the full tiers of up to {@code maxBytes}, so that {@link #add} leaves few runs. */
    public void mergeTiers(long maxBytes) {
        for (Tier tier = copy.fullTier(); tier.sstables() > 0 && tier.bytes() <= maxBytes; tier = copy.fullTier()) {
            copy.mergeTier(Progress.unpaced());
        }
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
