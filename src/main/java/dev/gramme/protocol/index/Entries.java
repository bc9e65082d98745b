package dev.gramme.protocol.index;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TimeOrder;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.outbox.EntryState;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes the entries that a value has in the secondary indexes of its bucket, and the names under which they are
 * stored. Apart from its {@linkplain Projections projection}, all the information of an entry is in its name. An index
 * finds JSON values by a <em>first field</em>, and may order them by a <em>second field</em>.
 *
 * <p>An index's bucket is named {@code #BUCKET#INDEX#TIME}, with the time of the index's creation. If it sorts times as
 * instants, a tilde follows the name of the index. The key of an entry is its {@linkplain Field#name first field}. Its
 * sort key {@linkplain FullName#joined joins} four parts: the {@linkplain Field#orderedIn second field}, the key and
 * the sort key of the value, and the {@linkplain Field#spelling spelling} of the first field. The spelling is empty
 * except for a text such as "1.50", which shares the key of the number 1.5.
 *
 * <p>For example, in an index of orders by customer and date, the order {@code o1} has an entry whose key is its
 * customer, and whose sort key begins with its date and {@code o1}. A query lists the records of that key.
 */
public final class Entries {
    /** Begins the name of a hidden bucket. Clients can't use this character, and it sorts before all that they can. */
    static final String HIDDEN = "#";

    /** Comes after all hidden buckets, and before those of clients. */
    public static final String AFTER_HIDDEN = "$";

    /** Replaces the spelling in an entry whose value a query must read. */
    static final Bytes UNSURE = Bytes.utf8("?");

    /** No name of an index has this character. */
    private static final String OF_INSTANTS = "~";

    private static final int TIME_RADIX = 36;

    /** The parts of an entry's sort key. */
    record Parts(Bytes second, FullName value, Bytes spelling) {
        static Parts of(Bytes sort) {
            FullName second = FullName.split(sort.array(), 0);
            FullName key = FullName.split(second.sort().array(), 0);
            FullName rest = FullName.split(key.sort().array(), 0);
            return new Parts(second.key(), new FullName(key.key(), rest.key()), rest.sort());
        }
    }

    /** The parts of the name of an index's hidden bucket. */
    private record Hidden(String bucket, String index, boolean sortsInstants, long createdTime) {
        /** Returns null for the other hidden buckets. */
        static @Nullable Hidden of(String hidden) {
            // "#BUCKET#INDEX#TIME" has four parts, the first of them empty.
            String[] parts = hidden.split(HIDDEN, -1);
            return parts.length == 4
                    ? new Hidden(
                            parts[1],
                            parts[2].replace(OF_INSTANTS, ""),
                            parts[2].endsWith(OF_INSTANTS),
                            createdTimeOf(hidden))
                    : null;
        }
    }

    private Entries() {}

    /** Whether the bucket belongs to no client, like those of indexes. */
    public static boolean isHidden(String bucket) {
        return bucket.startsWith(HIDDEN);
    }

    /** Returns the bucket to whose index this hidden one belongs; null if it holds no index. */
    public static @Nullable String indexedBucketOf(String hidden) {
        int end = hidden.indexOf(HIDDEN, 1);
        return end < 0 ? null : hidden.substring(1, end);
    }

    /** Returns the creation time of the index whose hidden bucket this is. */
    static long createdTimeOf(String hidden) {
        return Long.parseLong(hidden.substring(hidden.lastIndexOf(HIDDEN) + 1), TIME_RADIX);
    }

    /** Returns the hidden bucket that the queries of an index read. */
    public static String bucketOf(String bucket, Index index) {
        String name = index.sortsInstants() ? index.name() + OF_INSTANTS : index.name();
        return HIDDEN + bucket + HIDDEN + name + HIDDEN + Long.toString(index.createdTime(), TIME_RADIX);
    }

    /**
     * Whether this is the bucket of an index that was dropped, or the old one of an index that was rebuilt. It is not
     * if this node has yet to hear of the index.
     *
     * @param hidden any hidden bucket
     */
    public static boolean isDropped(String hidden, ClusterState cluster) {
        if (!(Hidden.of(hidden) instanceof Hidden named)) {
            return false;
        }
        BucketProperties bucket = cluster.bucket(named.bucket);
        return bucket.hasDropped(named.index, named.createdTime)
                || (!named.sortsInstants
                        && bucket.indexes().named(named.index) instanceof Index index
                        && index.createdTime() == named.createdTime
                        && index.timeOrder() == TimeOrder.INSTANTS);
    }

    /** Whether this node can't tell if this is the bucket of a dropped index, or of one that it has yet to hear of. */
    static boolean mayBeDropped(String hidden, ClusterState cluster) {
        return Hidden.of(hidden) instanceof Hidden named
                && cluster.bucket(named.bucket).mayHaveDropped(named.index, named.createdTime);
    }

    /**
     * Returns the key of the value that an entry stands for.
     *
     * @param partitions the number of partitions in the ring
     */
    public static Key valueOf(Key entry, int partitions) {
        String bucket = entry.bucket().substring(1, entry.bucket().indexOf(HIDDEN, 1));
        return Key.of(bucket, Parts.of(entry.sort()).value, partitions);
    }

    /**
     * Returns the entries of a value, each with the value's time.
     *
     * @param resolved the state as readers see it
     * @param partitions the number of partitions in the ring
     */
    public static Map<Key, EntryState> of(Key key, VersionSet resolved, List<Index> indexes, int partitions) {
        Map<Key, EntryState> entries = new LinkedHashMap<>();
        List<Index> plain =
                indexes.stream().filter(index -> !index.isOverArray()).toList();
        for (Version sibling : resolved.siblings()) {
            Map<String, Field> fields = plain.isEmpty() ? Map.of() : JsonFields.of(sibling.content(), plain);
            EntryState present = new EntryState(
                    resolved.latestTime(),
                    /* isPresent= */ true,
                    sibling.content().expiresMillis());
            for (Index index : plain) {
                Field first = CompositeFields.first(index, fields);
                Bytes second = CompositeFields.second(index, fields);
                if (first != null && second != null) {
                    Bytes sort = sortKey(second, key, first.spelling());
                    Key entry = Key.of(bucketOf(key.bucket(), index), new FullName(first.name(), sort), partitions);
                    entries.merge(entry, present, EntryState::orLonger);
                }
            }
        }
        for (Index index : indexes) {
            if (index.isOverArray()) {
                String hidden = bucketOf(key.bucket(), index);
                ArrayEntries.of(key, resolved, index)
                        .forEach((name, state) -> entries.put(Key.of(hidden, name, partitions), state));
            }
        }
        return entries;
    }

    /**
     * Returns the entries of a value that has these {@linkplain DocumentState#formsOverTime forms}. No write marks the
     * beginning of a form, so the entries of all are stored at once. An entry can expire, but it can't begin later. So
     * one that an earlier form lacks is {@linkplain #unsure unsure}.
     *
     * @param partitions the number of partitions in the ring
     */
    public static Map<Key, EntryState> ofForms(Key key, List<VersionSet> forms, List<Index> indexes, int partitions) {
        Map<Key, EntryState> entries = of(key, forms.getFirst(), indexes, partitions);
        if (forms.size() == 1) {
            return entries;
        }
        Set<Key> inAllSoFar = new LinkedHashSet<>(entries.keySet());
        for (VersionSet form : forms.subList(1, forms.size())) {
            Map<Key, EntryState> later = of(key, form, indexes, partitions);
            inAllSoFar.retainAll(later.keySet());
            later.forEach((entry, state) -> {
                entries.remove(entry);
                entries.put(
                        inAllSoFar.contains(entry)
                                ? entry
                                : Key.of(entry.bucket(), unsure(entry.fullName(), key), partitions),
                        state);
            });
        }
        // An unsure entry stands for every spelling, so a query would list the value again at a sure one.
        entries.keySet().removeIf(entry -> {
            Key unsure = Key.of(entry.bucket(), unsure(entry.fullName(), key), partitions);
            return !unsure.equals(entry) && entries.containsKey(unsure);
        });
        return entries;
    }

    /** Returns at least the number of entries that a value has in those of the indexes that are over arrays. */
    public static int countOverArrays(Content value, Indexes indexes) {
        if (indexes.isEmpty()) {
            return 0;
        }
        return indexes.maintained().stream()
                .filter(Index::isOverArray)
                .mapToInt(index ->
                        ArrayEntries.elements(value, index, any -> true).size())
                .sum();
    }

    /** Returns the name that an entry of this value has if a query must read the value to see whether it matches. */
    static FullName unsure(FullName entry, Key value) {
        return new FullName(entry.key(), sortKey(Parts.of(entry.sort()).second, value, UNSURE));
    }

    /** Returns the entries of a value as an owner stores it. */
    static Map<Key, EntryState> ofStored(Key key, VersionSet state, List<Index> indexes, ClusterState cluster) {
        return ofStored(key, state, indexes, /* withProjections= */ true, cluster);
    }

    static Map<Key, EntryState> ofStored(
            Key key, VersionSet state, List<Index> indexes, boolean withProjections, ClusterState cluster) {
        List<VersionSet> forms = DocumentState.formsOverTime(state, cluster.policy(key));
        Map<Key, EntryState> entries =
                ofForms(key, forms, indexes, cluster.view().ring().partitions());
        if (withProjections) {
            Projections.addTo(entries, forms.getFirst(), cluster.bucket(key.bucket()));
        }
        return entries;
    }

    /** As {@link #ofStored}, without the work for their projections. */
    static Set<Key> keysOfStored(Key key, VersionSet state, List<Index> indexes, ClusterState cluster) {
        return ofStored(key, state, indexes, /* withProjections= */ false, cluster)
                .keySet();
    }

    /** Returns the key of the entries whose first field consists of these texts or numbers. */
    public static Bytes keyOf(List<Bytes> first) {
        return CompositeFields.first(first.stream()
                        .map(part -> new Field(part, /* isNumber= */ false))
                        .toList())
                .name();
    }

    /** Returns the bytes with which the sort keys of all entries with this second field begin. */
    public static Bytes beginningOfSortKeys(Bytes second, boolean isNumber) {
        return FullName.of(new Field(second, isNumber).ordered()).joined();
    }

    static Bytes sortKey(Bytes second, Key key, Bytes spelling) {
        Bytes rest = new FullName(key.sort(), spelling).joined();
        return new FullName(second, new FullName(key.name(), rest).joined()).joined();
    }
}
