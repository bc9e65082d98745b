package dev.gramme.http.dynamodb;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Remembers the index entries of the items that this node has written in the last two seconds. An entry is the hidden
 * key by which a secondary index points to an item. {@link IndexWalk} merges them with those in the index, which is
 * updated asynchronously. So a program that talks to one node finds its own writes at once, as it does with DynamoDB
 * emulators. It also remembers the keys of these items if an index may still hold an earlier projection of them.
 * Thread-safe.
 */
final class RecentEntries {
    private static final int MAX_ENTRIES = 4_096;
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** When each was noted, the oldest first. */
    private final SequencedMap<Key, Long> noted = new LinkedHashMap<>();

    private final NavigableSet<Key> byName = new TreeSet<>(Key.BY_NAME);
    private final LongSupplier nanos;

    RecentEntries(LongSupplier nanos) {
        this.nanos = nanos;
    }

    long nowNanos() {
        return nanos.getAsLong();
    }

    synchronized void add(Key entry) {
        noted.putLast(entry, nanos.getAsLong());
        byName.add(entry);
        forgetOld();
    }

    /**
     * Forgets an entry whose item no longer matches it. Otherwise each query for the open jobs of a queue would read
     * all that were just finished.
     *
     * @param readNanos a time before the item was read. An entry that was noted since then stays
     */
    synchronized void outdated(Key entry, long readNanos) {
        Long notedNanos = noted.get(entry);
        if (notedNanos != null && notedNanos - readNanos < 0) {
            noted.remove(entry);
            byName.remove(entry);
        }
    }

    /**
     * Returns the remembered entries within a range of an index.
     *
     * @param partitions the number of partitions of the ring
     */
    synchronized List<Key> in(KeyRange range, int partitions) {
        forgetOld();
        return byName.tailSet(Key.of(range.bucket(), range.from(), partitions)).stream()
                .takeWhile(range::contains)
                .toList();
    }

    synchronized boolean contains(Key item) {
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
