package dev.gramme.model.bucket;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import java.nio.ByteBuffer;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The properties of all buckets that differ from the defaults, as a sorted map by name. Every node has the whole
 * catalogue. It is immutable, so all threads share it.
 *
 * <p>It is a treap (Seidel and Aragon 1996), and a changed copy shares all nodes but those on one path. Each node knows
 * which {@linkplain Kind kinds} of bucket lie beneath it, so a search for one kind skips whole subtrees. That matters
 * because each deleted DynamoDB table leaves its bucket's entry behind.
 */
public final class Catalogue extends AbstractMap<String, BucketProperties>
        implements SortedMap<String, BucketProperties> {
    public static final Catalogue EMPTY = new Catalogue(null);

    /**
     * The hidden strong bucket in which nodes agree on changes of DynamoDB tables. It has a key for each table name.
     */
    public static final String AGREEMENTS = "#tables";

    /**
     * The hidden strong bucket that holds the outcome of each transaction. Transactions' entries in the outbox, a
     * node's durable queue of pending updates, bear its name too.
     */
    public static final String TRANSACTIONS = "#transactions";

    /** The buckets that can be searched for. */
    public enum Kind {
        ANY,
        /** Any but those of deleted tables, and those that were dropped and have got no properties since. */
        USED,
        /** Strong buckets, and those with a table or a stream, because these have strong keys. */
        STRONG,
        INDEXED,
        ONCE_INDEXED,
        /** Those with an index that still has entries which sort times as text: see {@link TimeOrder}. */
        TO_REBUILD,
        /** Those with a change stream that can be read, whether or not it has ended. */
        STREAMED,
        WITH_ENDED_STREAMS,
        /** Those of deleted tables whose items are still to be deleted. */
        TO_EMPTY,
        BEING_DROPPED,
        ONCE_DROPPED;

        private int bit() {
            return 1 << ordinal();
        }

        private static int bitsOf(BucketProperties bucket) {
            return ANY.bit()
                    | (bucket.isRetired() || bucket.isVacant() ? 0 : USED.bit())
                    | (bucket.isBeingDropped() ? BEING_DROPPED.bit() : 0)
                    | (bucket.drop() == null ? 0 : ONCE_DROPPED.bit())
                    | (bucket.policy() == ConflictPolicy.STRONG || bucket.table() != null ? STRONG.bit() : 0)
                    | (bucket.endedStreams().isEmpty() ? 0 : WITH_ENDED_STREAMS.bit())
                    | (bucket.latestStream() == null ? 0 : STREAMED.bit() | STRONG.bit())
                    | (bucket.indexes().isEmpty() ? 0 : INDEXED.bit())
                    | (bucket.indexes().wereAny() ? ONCE_INDEXED.bit() : 0)
                    | (bucket.hasIndexToRebuild() ? TO_REBUILD.bit() : 0)
                    | (TableDefinition.DELETED_WITH_ITEMS.equals(bucket.table()) ? TO_EMPTY.bit() : 0);
        }
    }

    /** {@code size} and {@code kinds} include all nodes beneath this one. */
    private record Node(
            BucketProperties bucket,
            int priority,
            @Nullable Node left,
            @Nullable Node right,
            int size,
            int kinds) {
        Node over(@Nullable Node lower, @Nullable Node higher) {
            int allKinds = Kind.bitsOf(bucket) | kindsOf(lower) | kindsOf(higher);
            return new Node(bucket, priority, lower, higher, 1 + sizeOf(lower) + sizeOf(higher), allKinds);
        }
    }

    private final @Nullable Node root;

    private Catalogue(@Nullable Node root) {
        this.root = root;
    }

    public static Catalogue of(SortedMap<String, BucketProperties> buckets) {
        if (buckets instanceof Catalogue catalogue) {
            return catalogue;
        }
        Catalogue all = EMPTY;
        for (BucketProperties bucket : buckets.values()) {
            all = all.with(bucket);
        }
        return all;
    }

    /** Returns a hash of a bucket's name that is evenly spread, and the same on all nodes. */
    public static int hashOf(String name) {
        return ByteBuffer.wrap(Bytes.utf8(name).sha256().array()).getInt();
    }

    public Catalogue with(BucketProperties bucket) {
        String name = bucket.bucket();
        Node added = new Node(bucket, hashOf(name), null, null, 1, Kind.bitsOf(bucket));
        return new Catalogue(join(join(before(root, name), added), from(root, name + '\0')));
    }

    public Catalogue without(String name) {
        return new Catalogue(join(before(root, name), from(root, name + '\0')));
    }

    public boolean hasAny(Kind kind) {
        return (kindsOf(root) & kind.bit()) != 0;
    }

    public List<BucketProperties> list(Kind kind) {
        return list(kind, "", Integer.MAX_VALUE);
    }

    /** Returns the first buckets of a kind whose names begin with {@code prefix}, in order. */
    public List<BucketProperties> list(Kind kind, String prefix, int limit) {
        List<BucketProperties> found = new ArrayList<>();
        collect(root, kind.bit(), prefix, limit, found);
        return found;
    }

    private static void collect(@Nullable Node node, int kind, String prefix, int limit, List<BucketProperties> found) {
        if (node == null || (node.kinds & kind) == 0 || found.size() >= limit) {
            return;
        }
        boolean isAfter = node.bucket.bucket().compareTo(prefix) > 0;
        boolean matches = node.bucket.bucket().startsWith(prefix);
        if (isAfter) {
            collect(node.left, kind, prefix, limit, found);
        }
        if (matches && (Kind.bitsOf(node.bucket) & kind) != 0 && found.size() < limit) {
            found.add(node.bucket);
        }
        if (matches || !isAfter) {
            collect(node.right, kind, prefix, limit, found);
        }
    }

    /**
     * Returns the names of the buckets that were added, replaced or removed since {@code earlier}, in order. It skips
     * the subtrees that both share, so its cost follows the number of changes.
     */
    public List<String> changesSince(Catalogue earlier) {
        List<String> names = new ArrayList<>();
        compare(root, earlier.root, names);
        return names;
    }

    private static void compare(@Nullable Node one, @Nullable Node other, List<String> names) {
        Node top = one == null || (other != null && other.priority > one.priority) ? other : one;
        if (top == null || one == other) {
            return;
        }
        Node rest = top == one ? other : one;
        String name = top.bucket.bucket();
        Node twin = rest != null && rest.bucket.bucket().equals(name) ? rest : null;
        compare(top.left, twin != null ? twin.left : before(rest, name), names);
        if (new Catalogue(rest).get(name) != top.bucket) {
            names.add(name);
        }
        compare(top.right, twin != null ? twin.right : from(rest, name + '\0'), names);
    }

    private static int sizeOf(@Nullable Node node) {
        return node == null ? 0 : node.size;
    }

    private static int kindsOf(@Nullable Node node) {
        return node == null ? 0 : node.kinds;
    }

    /**
     * Returns the tree of the names below {@code name}. With {@code name + '\0'}, the next possible name, it includes
     * it.
     */
    private static @Nullable Node before(@Nullable Node node, String name) {
        if (node == null) {
            return null;
        }
        return node.bucket.bucket().compareTo(name) < 0
                ? node.over(node.left, before(node.right, name))
                : before(node.left, name);
    }

    /** Returns the tree of {@code name} and all names above it. */
    private static @Nullable Node from(@Nullable Node node, String name) {
        if (node == null) {
            return null;
        }
        return node.bucket.bucket().compareTo(name) < 0
                ? from(node.right, name)
                : node.over(from(node.left, name), node.right);
    }

    /** Joins two trees. All names in {@code lower} must be below those in {@code higher}. */
    private static @Nullable Node join(@Nullable Node lower, @Nullable Node higher) {
        if (lower == null || higher == null) {
            return lower == null ? higher : lower;
        }
        return lower.priority > higher.priority
                ? lower.over(lower.left, join(lower.right, higher))
                : higher.over(join(lower, higher.left), higher.right);
    }

    @Override
    public @Nullable BucketProperties get(@Nullable Object name) {
        Node node = root;
        while (node != null && name instanceof String wanted) {
            int order = wanted.compareTo(node.bucket.bucket());
            if (order == 0) {
                return node.bucket;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return get(name) != null;
    }

    @Override
    public Set<Map.Entry<String, BucketProperties>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, BucketProperties>> iterator() {
                return list(Kind.ANY).stream()
                        .map(bucket -> Map.entry(bucket.bucket(), bucket))
                        .iterator();
            }

            @Override
            public int size() {
                return sizeOf(root);
            }
        };
    }

    @Override
    public @Nullable Comparator<String> comparator() {
        return null;
    }

    @Override
    public Catalogue subMap(String first, String end) {
        return headMap(end).tailMap(first);
    }

    @Override
    public Catalogue headMap(String end) {
        return new Catalogue(before(root, end));
    }

    @Override
    public Catalogue tailMap(String first) {
        return new Catalogue(from(root, first));
    }

    @Override
    public String firstKey() {
        return list(Kind.ANY, "", 1).getFirst().bucket();
    }

    @Override
    public String lastKey() {
        for (Node node = root; node != null; node = node.right) {
            if (node.right == null) {
                return node.bucket.bucket();
            }
        }
        throw new NoSuchElementException("no bucket has properties");
    }
}
