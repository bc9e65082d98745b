package dev.gramme.storage.sstable;

import java.util.stream.LongStream;

/**
 * The original of a {@link FileRewrite}, while flushes go on adding SSTables to it. It holds the snapshot that the
 * rewrite reads in its current round, and keeps merges away from that snapshot's SSTables. Say that the rewrite has
 * copied a key, which is then purged. A merge of the old SSTable with the new one would discard both the key and its
 * removal marker, so the rewrite would never learn of the purge.
 *
 * <p>The constructor, {@link #bytesBehind} and {@link #advance} must not overlap with a flush.
 */
public final class RewriteSource implements AutoCloseable {
    private final PartitionFile file;
    private Snapshot snapshot;
    private long writtenBytes;
    private long[] removedValues = {};
    private LongStream.Builder removedSince = LongStream.builder();

    public RewriteSource(PartitionFile file) {
        this.file = file;
        this.snapshot = reservedSnapshot();
        file.onValueRemoved(id -> removedSince.add(id));
    }

    private Snapshot reservedSnapshot() {
        Snapshot taken = file.snapshot();
        file.reserve(taken.sstables().isEmpty() ? null : taken.sstables().getFirst());
        writtenBytes = file.writtenBytes();
        return taken;
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    /** How much was written to the original since the snapshot. */
    public long bytesBehind() {
        return file.writtenBytes() - writtenBytes;
    }

    /** Takes the snapshot for the next round. */
    public void advance() {
        Snapshot previous = snapshot;
        snapshot = reservedSnapshot();
        previous.close();
        removedValues = removedSince.build().toArray();
        removedSince = LongStream.builder();
    }

    /**
     * The ids of the large values that were removed between the previous snapshot and this one. The rewrite may have
     * copied them already, and must remove them too, because nothing else would.
     */
    LongStream removedValues() {
        return LongStream.of(removedValues);
    }

    @Override
    public void close() {
        file.onValueRemoved(id -> {});
        file.reserve(null);
        snapshot.close();
    }
}
