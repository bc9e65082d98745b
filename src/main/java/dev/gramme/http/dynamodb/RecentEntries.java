package dev.gramme.http.dynamodb;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.query.RecentlyIndexed;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Remembers the index entries of the items that this node has written in the last two seconds. An entry is the hidden
 * key by which a secondary index points to an item. {@code IndexWalk} merges them with those in the index, which is
 * updated asynchronously. So a program that talks to one node finds its own writes at once, as it does with DynamoDB
 * emulators. It also remembers the keys of these items if an index may still hold an earlier projection of them.
 * Thread-safe.
 */
public final class RecentEntries implements RecentlyIndexed {
    private static final int MAX_ENTRIES = 4_096;
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** When each was noted, the oldest first. */
    private final SequencedMap<Key, Long> noted = new LinkedHashMap<>();

    private final NavigableSet<Key> byName = new TreeSet<>(Key.BY_NAME);
    private final LongSupplier nanos;

    public RecentEntries(LongSupplier nanos) {
        this.nanos = nanos;
    }

    public synchronized void add(Key entry) {
        noted.putLast(entry, nanos.getAsLong());
        byName.add(entry);
        forgetOld();
    }

    @Override
    public synchronized void outdated(Key entry, long readNanos) {
        Long notedNanos = noted.get(entry);
        if (notedNanos != null && notedNanos - readNanos < 0) {
            noted.remove(entry);
            byName.remove(entry);
        }
    }

    @Override
    public synchronized List<Key> in(KeyRange range, int partitions) {
        forgetOld();
        return byName.tailSet(Key.of(range.bucket(), range.from(), partitions)).stream()
                .takeWhile(range::contains)
                .toList();
    }

    @Override
    public synchronized boolean contains(Key item) {
        forgetOld();
        return noted.containsKey(item);
    }

    private void forgetOld() {
        while (!noted.isEmpty()
                && (noted.size() > MAX_ENTRIES
                        || nanos.getAsLong() - noted.firstEntry().getValue() > KEPT_NANOS)) {
            byName.remove(noted.pollFirstEntry().getKey());
        }
    }
}
