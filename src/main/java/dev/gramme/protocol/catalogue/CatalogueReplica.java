package dev.gramme.protocol.catalogue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.message.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's copy of the catalogue, which nodes spread by gossip. It also keeps the hashes by which they compare their
 * copies. Nodes that merge the same properties in any order end with the same catalogue. This class also checks new
 * properties, and the limits on the catalogue's size. Not thread-safe.
 *
 * <p>The hash of a bucket's name assigns it to a <em>segment</em>. Each segment has a hash of its own, so nodes sync
 * only the segments that differ, and the cost of a change hardly depends on the catalogue's size.
 *
 * <p>The bucket of a deleted DynamoDB table stays as a tombstone, and is called <em>retired</em>. Each segment
 * remembers its latest {@link #MAX_RETIRED}, which makes about 130,000 in all.
 */
public final class CatalogueReplica {
    static final int SEGMENTS = 1_024;
    static final int MAX_RETIRED = 128;

    /** A smaller catalogue is sent whole, because that takes little more than the hashes of its segments. */
    private static final int SMALL_BYTES = 32 << 10;

    /** A page ends with the segment that reaches this size. */
    static final int PAGE_BYTES = 512 << 10;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Comparator<BucketProperties> LATEST_FIRST =
            Comparator.comparingLong(BucketProperties::time).reversed().thenComparing(BucketProperties::bucket);

    /**
     * An amount of catalogue.
     *
     * @param buckets without those of deleted tables
     * @param characters the total length of the definitions of DynamoDB tables
     */
    public record Size(int buckets, int indexes, long characters) {
        public static final Size MAX = new Size(32_768, Indexes.MAX_OF_CLUSTER, 32 << 20);

        private Size plus(int times, @Nullable BucketProperties bucket) {
            if (bucket == null || bucket.isRetired()) {
                return this;
            }
            return new Size(
                    buckets + times,
                    indexes + times * bucket.indexes().all().size(),
                    characters
                            + (bucket.table() == null
                                    ? 0
                                    : (long) times * bucket.table().text().length()));
        }
    }

    private final List<List<BucketProperties>> segments = Stream.<List<BucketProperties>>generate(ArrayList::new)
            .limit(SEGMENTS)
            .toList();
    private final long[] hashes = new long[SEGMENTS];
    private Catalogue catalogue = Catalogue.EMPTY;
    private Size size = new Size(0, 0, 0);
    private long bytes;
    private long hash;

    public Catalogue catalogue() {
        return catalogue;
    }

    /** A hash that is equal for equal catalogues on all nodes. */
    public long hash() {
        return hash;
    }

    /**
     * Merges other properties into this catalogue. Invalid ones are left out, on every node alike.
     *
     * @return the buckets that have changed, as they are now
     */
    public List<BucketProperties> merge(Collection<BucketProperties> others) {
        List<BucketProperties> changed = new ArrayList<>();
        for (BucketProperties other : others) {
            BucketProperties present = catalogue.get(other.bucket());
            if (!other.equals(present)
                    && rejection(other, Set.of(), Ring.MAX_REPLICAS).isEmpty()
                    && hasValidTimes(other)) {
                BucketProperties merged = present == null ? other : present.merge(other);
                if (!merged.equals(present) && replace(present, merged)) {
                    changed.add(merged);
                }
            }
        }
        return changed;
    }

    /** Removes the buckets that were ever dropped, and returns them. */
    public List<BucketProperties> forgetDropped() {
        List<BucketProperties> dropped = catalogue.list(Catalogue.Kind.ONCE_DROPPED);
        dropped.forEach(this::remove);
        return dropped;
    }

    private void remove(BucketProperties bucket) {
        count(-1, bucket, segmentOf(bucket));
        catalogue = catalogue.without(bucket.bucket());
    }

    private static int segmentOf(BucketProperties bucket) {
        return Math.floorMod(Catalogue.hashOf(bucket.bucket()), SEGMENTS);
    }

    /** A change gets a time after its bucket's. It could not override the highest time, or a property's later one. */
    private static boolean hasValidTimes(BucketProperties bucket) {
        return bucket.time() > 0
                && bucket.time() < Long.MAX_VALUE
                && bucket.times().stream().allMatch(time -> time >= 0 && time <= bucket.time())
                && bucket.tagged().stream().allMatch(value -> value.time() >= 0 && value.time() <= bucket.time());
    }

    /**
     * Stores {@code next}, and forgets the segment's oldest retired bucket if there are too many. Returns false if that
     * is the newly added one itself, so that nothing has changed.
     */
    private boolean replace(@Nullable BucketProperties present, BucketProperties next) {
        int segment = segmentOf(next);
        List<BucketProperties> neighbours = segments.get(segment);
        if (present != null) {
            count(-1, present, segment);
        }
        count(1, next, segment);
        catalogue = catalogue.with(next);
        if (next.isRetired()
                && neighbours.stream().filter(BucketProperties::isRetired).count() > MAX_RETIRED) {
            BucketProperties oldest = neighbours.stream()
                    .filter(BucketProperties::isRetired)
                    .max(LATEST_FIRST)
                    .orElseThrow();
            remove(oldest);
        }
        return present != null || catalogue.containsKey(next.bucket());
    }

    /** @param times 1 to add the bucket to its segment and to the sums, -1 to take it out */
    private void count(int times, BucketProperties bucket, int segment) {
        if (times > 0) {
            segments.get(segment).add(bucket);
        } else {
            segments.get(segment).remove(bucket);
        }
        // A hash is the XOR of those of its buckets, so the order does not matter, and the same step adds and removes.
        // Nodes of different versions compare these hashes, so the encoding of an existing bucket must never change.
        long own = ByteBuffer.wrap(
                        StoredBuckets.encode(List.of(bucket)).sha256().array())
                .getLong();
        hashes[segment] ^= own;
        hash ^= own;
        size = size.plus(times, bucket);
        bytes += (long) times * bucket.sizeBytes();
    }

    /** Whether these are the hashes of another catalogue's segments, and not equal to those here. */
    public boolean differsFrom(List<Long> theirs) {
        return theirs.size() == SEGMENTS && !theirs.equals(segmentHashes());
    }

    private List<Long> segmentHashes() {
        return Arrays.stream(hashes).boxed().toList();
    }

    /**
     * Returns what a member with another catalogue is sent: all of a small catalogue, or else the hashes of the
     * segments and a page of those that differ.
     *
     * @param theirs what the member has just sent; null if it has sent nothing, so that the differences are not known
     * @param first any number; the page begins at this segment. Varying it keeps a few segments that change constantly
     *     from filling every page
     */
    public Message.CataloguePage differences(Message.@Nullable CataloguePage theirs, long first) {
        if (bytes <= SMALL_BYTES) {
            return new Message.CataloguePage(catalogue.list(Catalogue.Kind.ANY));
        }
        List<BucketProperties> page = new ArrayList<>();
        int pageBytes = 0;
        for (int i = 0; theirs != null && i < SEGMENTS && pageBytes < PAGE_BYTES; i++) {
            int segment = Math.floorMod(first + i, SEGMENTS);
            // A member with a small catalogue sends no hashes, so every segment may differ.
            if (theirs.segments().size() != SEGMENTS || theirs.segments().get(segment) != hashes[segment]) {
                page.addAll(segments.get(segment));
                pageBytes += segments.get(segment).stream()
                        .mapToInt(BucketProperties::sizeBytes)
                        .sum();
            }
        }
        return new Message.CataloguePage(page, segmentHashes());
    }

    /** Returns why the catalogue can't grow by this change of a bucket, as text for the client; empty if it can. */
    public Optional<Rejection> rejectionOfSize(BucketProperties next, Size most) {
        Size after = size.plus(-1, catalogue.get(next.bucket())).plus(1, next);
        // Concurrent changes at several nodes may have exceeded a limit already. Only further growth is refused, so
        // that clients can still change and delete what is there.
        if (after.buckets() > Math.max(size.buckets(), most.buckets())) {
            return Rejection.of(
                    most.buckets()
                            + " buckets have properties of their own already, which is the limit: use one of those, or the defaults");
        }
        if (after.indexes() > Math.max(size.indexes(), most.indexes())) {
            return Rejection.of("a cluster has at most " + most.indexes() + " indexes: drop some first");
        }
        return after.characters() > Math.max(size.characters(), most.characters())
                ? Rejection.of("the definitions of all tables would be too large: delete some tables or tags first")
                : Optional.empty();
    }

    /**
     * Returns why these properties are invalid, as text for the client that set them; empty if they are valid.
     *
     * @param named the properties that are being set. Only these are checked against N, because an R or W that was set
     *     earlier may exceed an N that has been lowered since
     */
    public static Optional<Rejection> rejection(
            BucketProperties properties, Set<BucketProperty<?>> named, int replicas) {
        if (!NAME.matcher(properties.bucket()).matches()) {
            return Rejection.of("a bucket's name has 1 to 64 letters, digits, dots, dashes or underscores, not '"
                    + properties.bucket() + "'");
        }
        // A bucket that uses majorities ignores R and W, so N does not limit them. 0 stands for the default.
        ToIntFunction<BucketProperty<?>> most =
                quorum -> named.contains(quorum) && !properties.usesMajorities() ? replicas : Ring.MAX_REPLICAS;
        if (properties.r() < 0 || properties.r() > most.applyAsInt(BucketProperty.R)) {
            return Rejection.of("r must be 1 to N = " + replicas + ", not " + properties.r());
        }
        if (properties.w() < 0 || properties.w() > most.applyAsInt(BucketProperty.W)) {
            return Rejection.of("w must be 1 to N = " + replicas + ", not " + properties.w());
        }
        try {
            BucketProperty.ALL.forEach(property -> property.validate(properties));
        } catch (IllegalArgumentException invalid) {
            return Rejection.of(String.valueOf(invalid.getMessage()));
        }
        if (properties.stream() instanceof ChangeStream stream
                && stream.isHistory()
                && properties.policy() != ConflictPolicy.STRONG) {
            return Rejection.of(
                    "only a strong bucket can have a history, because the writes of others have no order: use keys");
        }
        return properties.indexes().rejection(properties.table() != null);
    }
}
