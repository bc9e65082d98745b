package dev.gramme.storage.partition.due;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.sstable.DeadlineCause;
import dev.gramme.storage.sstable.Deadlines;
import dev.gramme.storage.sstable.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds one page of the keys that were due by {@code wallMillis}, for the searches of a {@link ReplicaStore}. */
public final class DueSearch {
    private final SearchedPartition partition;
    private final int maxKeys;
    private final long wallMillis;

    public DueSearch(SearchedPartition partition, int maxKeys, long wallMillis) {
        this.partition = partition;
        this.maxKeys = maxKeys;
        this.wallMillis = wallMillis;
    }

    public ReplicaStore.Candidates purgeCandidates(@Nullable Key after, int maxBytes) {
        return withStates(byToken(after, DeadlineCause.PURGE, Deadlines::ofPurge), maxBytes);
    }

    public ReplicaStore.Candidates expiredValues(@Nullable Key after, int maxBytes) {
        return withStates(byToken(after, DeadlineCause.STUB, Deadlines::ofStub), maxBytes);
    }

    public KeyPage expiredItems(KeyRange range, String attribute) {
        String bucket = range.bucket();
        byte[] first = IndexKeys.of(bucket, range.start());
        DueKeys due = new DueKeys(
                first,
                IndexKeys.prefix(bucket, range.prefix()),
                maxKeys,
                DeadlineCause.ofAttribute(bucket, attribute),
                wallMillis);
        due.searchFile(partition, Section.ITEM_TIMES.start());
        // The file has one index for all items, but the memtable keeps those with a sort key in a map of their own.
        for (boolean withSortKey : List.of(false, true)) {
            due.searchMemtable(partition.recentByName(first, withSortKey), state -> Deadlines.ofItem(bucket, state));
        }
        // None is certain, because no state was read from the file. Only a read of the item tells whether it has
        // expired.
        List<KeyPage.ListedKey> listed = due.keys().stream()
                .map(key -> new KeyPage.ListedKey(IndexKeys.name(key), /* certain= */ false))
                .toList();
        byte[] last = due.last();
        return new KeyPage(listed, last == null ? null : IndexKeys.name(last));
    }

    private DueKeys byToken(
            @Nullable Key after, DeadlineCause cause, Function<VersionSet, byte @Nullable []> deadlines) {
        byte[] first = after == null ? new byte[0] : StateKeys.after(after);
        DueKeys due = new DueKeys(first, new byte[0], maxKeys, cause, wallMillis);
        due.searchFile(partition, Deadlines.indexByToken(cause));
        due.searchMemtable(partition.recentByToken(first), deadlines);
        return due;
    }

    private ReplicaStore.Candidates withStates(DueKeys due, int maxBytes) {
        List<ReplicaStore.Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (byte[] rowKey : due.keys()) {
            Key key = StateKeys.key(rowKey);
            VersionSet state = partition.read(rowKey, wallMillis);
            entries.add(new ReplicaStore.Entry(key, state));
            bytes += key.sizeBytes() + StateCodec.sizeHint(state);
            // The page is full before all due keys were read. The next one must go on from this key, and not from where
            // the search has ended, or the keys in between would be skipped.
            if (bytes >= maxBytes) {
                return new ReplicaStore.Candidates(entries, key, partition::keep);
            }
        }
        byte[] last = due.last();
        return new ReplicaStore.Candidates(entries, last == null ? null : StateKeys.key(last), partition::keep);
    }
}
