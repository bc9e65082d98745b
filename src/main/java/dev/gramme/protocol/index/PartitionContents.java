package dev.gramme.protocol.index;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The contents of one partition by which {@link Passes} plans.
 *
 * @param marked the hidden buckets of the indexes that have a marker in it
 * @param sizes of its buckets of index entries, and of its indexed buckets
 * @param withoutValues the hidden buckets of the unbuilt indexes that have no value in it. It has only those that the
 *     loop knew before the read began, because each later value goes through the outbox only for them
 */
record PartitionContents(
        SortedSet<String> marked, SortedMap<String, BucketPage.BucketSize> sizes, Set<String> withoutValues) {

    /** Runs on any thread. */
    static PartitionContents read(
            IndexStore store, int partition, KeyRange allMarkers, List<BucketProperties> indexed, long wallMillis) {
        SortedMap<String, BucketPage.BucketSize> sizes = sizes(store, partition, indexed);
        SortedSet<String> marked = new TreeSet<>();
        listAll(store, partition, allMarkers, wallMillis)
                .forEach(marker -> marked.add(marker.name().sort().text()));
        Set<String> withoutValues = new HashSet<>();
        for (BucketProperties bucket : indexed) {
            if (!sizes.containsKey(bucket.bucket())) {
                bucket.indexes().maintained().stream()
                        .filter(index -> !index.isBuilt())
                        .forEach(index -> withoutValues.add(Entries.bucketOf(bucket.bucket(), index)));
            }
        }
        return new PartitionContents(marked, sizes, withoutValues);
    }

    private static SortedMap<String, BucketPage.BucketSize> sizes(
            IndexStore store, int partition, List<BucketProperties> indexed) {
        NavigableSet<String> wanted = new TreeSet<>();
        indexed.forEach(bucket -> wanted.add(bucket.bucket()));
        SortedMap<String, BucketPage.BucketSize> sizes = new TreeMap<>();
        for (String after = ""; after != null; ) {
            BucketPage page = store.buckets(partition, after);
            page.buckets().stream()
                    .filter(size -> Entries.isHidden(size.bucket()) || wanted.contains(size.bucket()))
                    .forEach(size -> sizes.put(size.bucket(), size));
            after = page.complete() ? null : nextPage(page.buckets().getLast().bucket(), wanted);
        }
        return sizes;
    }

    /** Returns the name behind which to go on; null at the end. Hidden buckets come before all others. */
    private static @Nullable String nextPage(String last, NavigableSet<String> wanted) {
        if (Entries.isHidden(last)) {
            return last;
        }
        String next = wanted.higher(last);
        if (next == null) {
            return null;
        }
        // A page of buckets begins after a given name. To skip those without an index, continue after a name that sorts
        // just before the next wanted one.
        String shortlyBefore = next.substring(0, next.length() - 1);
        return shortlyBefore.compareTo(last) > 0 ? shortlyBefore : last;
    }

    /** A store's page may end early, for example among the tombstones of earlier markers. */
    private static List<KeyPage.ListedKey> listAll(IndexStore store, int partition, KeyRange range, long wallMillis) {
        KeyPage page = store.list(partition, range, Indexes.MAX_OF_CLUSTER, wallMillis);
        List<KeyPage.ListedKey> all = new ArrayList<>(page.keys());
        while (page.last() instanceof FullName last) {
            page = store.list(partition, range.behind(last), Indexes.MAX_OF_CLUSTER, wallMillis);
            all.addAll(page.keys());
        }
        return all;
    }
}
