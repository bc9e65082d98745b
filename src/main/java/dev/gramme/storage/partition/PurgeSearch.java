package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.run.Deadlines;
import dev.gramme.storage.run.Section;
import dev.gramme.storage.run.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds a page of one partition's candidates for a tombstone purge: the keys that were deleted, or had expired, by
 * {@code wallMillis}. The partition's file has an index of these times ({@link Deadlines}), so no other state is read
 * from the disk. Recent writes in the memtable override the file. The page begins behind {@code after} in token order,
 * holds about {@code maxBytes}, and names the key after which the next one begins.
 */
final class PurgeSearch implements LayeredRead<ReplicaStore.Candidates> {
    private final RecentStates memtable;
    private final @Nullable Key after;
    private final int maxBytes;
    private final int minEntryBytes;
    private final long wallMillis;

    PurgeSearch(RecentStates memtable, @Nullable Key after, int maxBytes, int minEntryBytes, long wallMillis) {
        this.memtable = memtable;
        this.after = after;
        this.maxBytes = maxBytes;
        this.minEntryBytes = minEntryBytes;
        this.wallMillis = wallMillis;
    }

    @Override
    public ReplicaStore.Candidates with(@Nullable Snapshot file) {
        byte[] first = after == null ? new byte[0] : StateKeys.after(after);
        DueKeys due =
                new DueKeys(first, new byte[0], Math.max(1, maxBytes / minEntryBytes), Deadlines.PURGE, wallMillis);
        due.searchFile(file, Section.PURGE_TIMES);
        due.searchMemtable(
                memtable.byToken().entries(first, false, MemtableEntry.HEADER_BYTES),
                this::unlessVisible,
                Deadlines::ofPurge);

        List<ReplicaStore.Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (byte[] record : due.keys()) {
            Key key = StateKeys.key(record);
            VersionSet state = read(record, file);
            entries.add(new ReplicaStore.Entry(key, state));
            bytes += key.sizeBytes() + StateCodec.sizeHint(state);
            if (bytes >= maxBytes) {
                return new ReplicaStore.Candidates(entries, key);
            }
        }
        byte[] last = due.last();
        return new ReplicaStore.Candidates(entries, last == null ? null : StateKeys.key(last));
    }

    /** Returns the whole entry, or null if its header shows that all siblings are values that never expire. */
    private @Nullable MemtableEntry unlessVisible(PackedMap.Entry header) {
        return new MemtableEntry(header.value()).visibility() == Visibility.VISIBLE
                ? null
                : memtable.get(header.key(), PackedMap.WHOLE);
    }

    private VersionSet read(byte[] record, @Nullable Snapshot file) {
        MemtableEntry newest = memtable.get(record, PackedMap.WHOLE);
        if (newest != null) {
            return newest.state();
        }
        return Objects.requireNonNullElse(file == null ? null : file.read(record), VersionSet.EMPTY);
    }
}
