package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.replica.ReplicaStore.Entry;
import dev.gramme.protocol.replica.ReplicaStore.Page;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.sstable.EntryCursor;
import dev.gramme.storage.sstable.Snapshot;
import dev.gramme.storage.sstable.SstableEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects one page of a scan over a partition: keys with their decoded states. The scan passes each key either from
 * the memtable, where it may be marked as removed, or from the partition's file. A page holds about {@code maxBytes},
 * and at least one key if there is any; each key counts as {@code minEntryBytes} or more.
 */
final class StatePageBuilder implements PartitionScan.PageBuilder<Page> {
    private final List<Entry> entries = new ArrayList<>();
    private final @Nullable Key until;
    private final int maxBytes;
    private final int minEntryBytes;
    private long bytes;

    /** @param until the first key that is not wanted; null if all are */
    StatePageBuilder(@Nullable Key until, int maxBytes, int minEntryBytes) {
        this.until = until;
        this.maxBytes = maxBytes;
        this.minEntryBytes = minEntryBytes;
    }

    /** An incremental backup fetches each changed key by a scan of its token, which should cost no more than a get. */
    @Override
    public EntryCursor entriesOf(Snapshot file, byte[] firstRowKey) {
        // If the range ends within its first token, only the SSTables that may have this token are read. A scan from
        // the start of the partition has an empty row key, without a token.
        return firstRowKey.length >= Long.BYTES && endsBefore(Key.positionBefore(StateKeys.token(firstRowKey) + 1))
                ? file.statesOfToken(firstRowKey)
                : PartitionScan.PageBuilder.super.entriesOf(file, firstRowKey);
    }

    @Override
    public boolean isFull() {
        return !entries.isEmpty() && bytes >= maxBytes;
    }

    @Override
    public boolean endsBefore(Key key) {
        return until != null && key.compareTo(until) >= 0;
    }

    @Override
    public void add(Key key, MemtableEntry entry) {
        if (!entry.isRemoval()) {
            add(key, entry.state());
        }
    }

    @Override
    public void add(Key key, SstableEntry stored, Snapshot file) {
        add(key, file.state(stored));
    }

    private void add(Key key, VersionSet state) {
        entries.add(new Entry(key, state));
        bytes += Math.max(minEntryBytes, key.sizeBytes() + StateCodec.sizeHint(state));
    }

    @Override
    public Page build(boolean complete) {
        return new Page(Collections.unmodifiableList(entries), complete);
    }
}
