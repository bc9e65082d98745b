package dev.gramme.model.bucket;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.ConflictPolicy;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a bucket: its conflict policy, R and W, time to live, indexes and change stream. Every node has those
 * of all buckets in its {@link Catalogue}. Immutable.
 *
 * <p>Different nodes may change them concurrently, so they are a CRDT. Each {@link Property} has the time at which it
 * was set, and {@link #merge} keeps the later value of each, with the exceptions that it names.
 *
 * @param r as stored: a number, or {@link #DEFAULT_QUORUM}. Requests use {@link #readQuorum}, because the number counts
 *     only if it {@linkplain #isChosen was chosen}. Otherwise it is only there for nodes of an older version (before
 *     message format 15), which use it as it is
 * @param w likewise; requests use {@link #writeQuorum}
 * @param ttlSeconds the time to live of values whose put does not set one, 1 to {@code TimeToLive.MAX_SECONDS}; 0 if
 *     they never expire
 * @param resolvesToLatest whether reads return the latest of several siblings by default, and not all of them
 * @param hasRecords whether its keys may have <em>records</em>: many values beneath one key, ordered by a sort key.
 *     Once true, it stays so
 * @param table null unless the bucket belongs to DynamoDB's API
 * @param isLocal whether requests that choose no quorum get a local one: a majority of the replicas in the asked node's
 *     data centre
 * @param stream null unless the bucket has a stream of changes
 * @param endedStreams its earlier streams that can still be read, the oldest first
 * @param time the hybrid logical time of the last change; 0 for the defaults
 * @param times when each {@link Property} was set, in their order; empty if all were set at {@code time}
 */
public record BucketProperties(
        String bucket,
        ConflictPolicy policy,
        int r,
        int w,
        int ttlSeconds,
        boolean resolvesToLatest,
        boolean hasRecords,
        Indexes indexes,
        @Nullable TableDefinition table,
        boolean isLocal,
        @Nullable ChangeStream stream,
        List<EndedStream> endedStreams,
        long time,
        List<Long> times) {
    /** Stands for an R or W that follows the cluster's default. */
    public static final int DEFAULT_QUORUM = 0;

    /** The parts that can be set on their own. Of two values, the one that was set later holds. */
    public enum Property {
        POLICY,
        R,
        W,
        TTL,
        RESOLVE,
        /** All indexes, and the definition of the table from which they follow. */
        INDEXES,
        /** Whether quorums are local: {@code isLocal}. */
        QUORUM,
        /** The change stream. */
        CHANGES
    }

    public BucketProperties {
        times = times.stream().allMatch(each -> each == time) ? List.of() : List.copyOf(times);
    }

    /** Begins with a bucket that keeps siblings, follows the cluster's R and W, and has no other feature. */
    public static BucketPropertiesBuilder builder(String bucket) {
        return new BucketPropertiesBuilder(bucket);
    }

    /** Begins with a copy of these properties, including the times at which they were set. */
    public BucketPropertiesBuilder toBuilder() {
        return builder(bucket)
                .policy(policy)
                .quorums(r, w)
                .ttlSeconds(ttlSeconds)
                .resolvesToLatest(resolvesToLatest)
                .hasRecords(hasRecords)
                .indexes(indexes)
                .table(table)
                .isLocal(isLocal)
                .stream(stream)
                .endedStreams(endedStreams)
                .time(time)
                .times(times);
    }

    /** Returns the defaults: R = W = 2, or 1 if N is 1, and siblings are kept. */
    public static BucketProperties defaults(String bucket, int replicas) {
        int quorum = defaultQuorum(replicas);
        return builder(bucket).quorums(quorum, quorum).build();
    }

    /**
     * Returns the default R and W. It depends on N and not on the number of members, so a ring that has shrunk to one
     * member does not acknowledge a single copy.
     */
    public static int defaultQuorum(int replicas) {
        return Math.min(2, replicas);
    }

    /**
     * Adapts a chosen R or W to a cluster with another N. If it is too high there, it becomes N, or the default if N is
     * 1.
     */
    public static int fitQuorum(int chosen, int replicas) {
        return chosen > replicas && replicas == 1 ? DEFAULT_QUORUM : Math.min(chosen, replicas);
    }

    /** Whether a client has set {@link Property#R} or {@link Property#W} to a number that counts. */
    public boolean isChosen(Property quorum) {
        return !usesMajorities() && timeOf(quorum) > 0 && (quorum == Property.R ? r : w) != DEFAULT_QUORUM;
    }

    /** Returns the R of sloppy requests that set none. It may have been chosen just as another node lowered N. */
    public int readQuorum(Ring ring) {
        return isChosen(Property.R) ? Math.min(r, ring.replicas()) : quorumUnlessChosen(ring);
    }

    /** Returns the W of sloppy requests that set none. */
    public int writeQuorum(Ring ring) {
        return isChosen(Property.W) ? Math.min(w, ring.replicas()) : quorumUnlessChosen(ring);
    }

    private int quorumUnlessChosen(Ring ring) {
        return usesMajorities() ? ring.majority() : defaultQuorum(ring.replicas());
    }

    /** Whether members from before format 15, which use the stored R and W, would be misled at this N. */
    public boolean hasQuorumsOfOtherReplicas(int replicas) {
        int least = usesMajorities() ? Ring.majorityOf(replicas) : defaultQuorum(replicas);
        return Math.max(r, w) > replicas
                || (!isChosen(Property.R) && r < least)
                || (!isChosen(Property.W) && w < least);
    }

    /** Whether R and W are majorities, whatever is stored. */
    public boolean usesMajorities() {
        return policy == ConflictPolicy.STRONG || table != null;
    }

    public BucketProperties withRecords() {
        return toBuilder().hasRecords(true).build();
    }

    public BucketProperties with(Indexes other) {
        return toBuilder().indexes(other).build();
    }

    public BucketProperties with(TableDefinition other) {
        return toBuilder().table(other).build();
    }

    public BucketProperties withLocal(boolean whether) {
        return toBuilder().isLocal(whether).build();
    }

    public BucketProperties withStream(@Nullable ChangeStream other) {
        return toBuilder().stream(other).build();
    }

    /**
     * Whether this stream is known to have ended. The id of a stream is the time at which it began, so properties from
     * before the stream can be told apart, and return false.
     */
    public boolean hasEnded(long streamId) {
        return (stream == null || stream.id() != streamId) && timeOf(Property.CHANGES) > streamId;
    }

    /** Returns the present stream, or else the one that has ended last. No other has changes to publish. */
    public @Nullable ChangeStream latestStream() {
        return stream != null || endedStreams.isEmpty() ? stream : endedStreams.getLast().stream();
    }

    /** Returns the stream with this id if it can be read, whether or not it has ended. */
    public @Nullable ChangeStream streamWith(long id) {
        if (stream != null && stream.id() == id) {
            return stream;
        }
        return endedStreams.stream()
                .map(EndedStream::stream)
                .filter(each -> each.id() == id)
                .findFirst()
                .orElse(null);
    }

    public BucketProperties with(EndedStream ended) {
        return combined(property -> this, hasRecords, List.of(ended), time);
    }

    /** Returns the bucket without an ended stream that has expired. No property is set, so no change is overridden. */
    public BucketProperties without(EndedStream expired) {
        return combined(property -> this, hasRecords, List.of(), Math.max(time, expired.expiryTime()));
    }

    /** Whether this was the bucket of a table, which nobody uses any more. */
    public boolean isRetired() {
        return table != null && table.isDeleted();
    }

    /** Returns the bucket of this table as it is after the table's deletion. */
    public BucketProperties retired() {
        return with(new Indexes(List.of(), indexes.wereAny()))
                .with(TableDefinition.DELETED_WITH_ITEMS)
                .withStream(null);
    }

    /** Returns these properties as if all of them were set at this time. */
    public BucketProperties at(long changed) {
        return toBuilder().time(changed).times(List.of()).build();
    }

    /**
     * Returns the fewest owners that hold a write which was acknowledged with this bucket's defaults. DynamoDB tables
     * with the policy {@code merge} use local quorums if there are several data centres.
     */
    public int leastCopies(ClusterView view) {
        boolean isLocalTable = view.sites().areApart() && table != null && policy == ConflictPolicy.MERGE;
        int copies = writeQuorum(view.ring());
        return isLocal || isLocalTable ? Math.min(copies, view.leastLocalQuorum()) : copies;
    }

    /** Returns how many owners a read must ask to meet every write that has {@link #leastCopies}. */
    public int ownersToMeetWrites(ClusterView view) {
        return Math.max(1, view.ring().ownersPerPartition() - leastCopies(view) + 1);
    }

    /** Whether R or W has been set back to the default, which members from before format 15 can't store. */
    public boolean hasResetQuorum() {
        return r == DEFAULT_QUORUM || w == DEFAULT_QUORUM;
    }

    public long timeOf(Property property) {
        return property.ordinal() < times.size() ? times.get(property.ordinal()) : time;
    }

    /** Estimates how many bytes these properties take in a message. */
    public int sizeBytes() {
        int bytes = 32 + bucket.length() + 8 * times.size();
        for (Index index : indexes.all()) {
            bytes += 16
                    + index.name().length()
                    + index.fields().stream().mapToInt(String::length).sum();
        }
        for (EndedStream ended : endedStreams) {
            bytes += 20 + ended.table().length();
        }
        return table == null ? bytes : bytes + table.text().length();
    }

    /** Returns a change that sets only the named properties: all others are defaults that were never set. */
    public BucketProperties only(Set<Property> named, int replicas) {
        BucketProperties unset = defaults(bucket, replicas);
        return combined(property -> named.contains(property) ? this : unset, hasRecords, List.of(), time);
    }

    /**
     * Merges two versions of one bucket's properties. Records stay, a strong bucket stays strong, and built indexes
     * stay built. An index is rebuilt if the other side may have spoiled its entries: by dropping it, or by another
     * conflict policy, under which readers see other values in the same states.
     */
    public BucketProperties merge(BucketProperties other) {
        BucketProperties ofPolicy = later(other, Property.POLICY);
        int order = compare(other, Property.INDEXES);
        // The indexes come from the side that set them later, or on a tie from the side whose policy holds.
        boolean hasIndexes = order > 0 || (order == 0 && policy == ofPolicy.policy);
        BucketProperties winner = hasIndexes ? this : other;
        BucketProperties loser = hasIndexes ? other : this;
        long latest = Math.max(time, other.time);
        Indexes kept = winner.indexes.knowing(loser.indexes);
        Indexes merged = kept.begunAnew(
                index -> winner.policy != ofPolicy.policy || loser.hasDropped(index.name(), index.createdTime()),
                latest + 1);
        return combined(
                        property -> property == Property.INDEXES ? winner : later(other, property),
                        hasRecords || other.hasRecords,
                        other.endedStreams,
                        merged.equals(kept) ? latest : latest + 1)
                .with(merged);
    }

    /** Whether this index is known to be dropped. It is not if these properties are from before the index. */
    public boolean hasDropped(String name, long createdTime) {
        Index index = indexes.named(name);
        return (index != null && index.createdTime() >= createdTime)
                ? index.createdTime() > createdTime
                : timeOf(Property.INDEXES) >= createdTime;
    }

    private BucketProperties later(BucketProperties other, Property property) {
        return compare(other, property) >= 0 ? this : other;
    }

    /**
     * A strong bucket keeps its policy and its quorums; otherwise by time. The values only break ties, and in the same
     * way as in older versions, which compare whole buckets.
     */
    private int compare(BucketProperties other, Property property) {
        boolean strongWins = property == Property.POLICY || property == Property.R || property == Property.W;
        Comparator<BucketProperties> byTime = Comparator.comparing(
                        (BucketProperties each) -> strongWins && each.policy == ConflictPolicy.STRONG)
                .thenComparingLong(each -> each.timeOf(property));
        Comparator<BucketProperties> order = switch (property) {
            case POLICY -> byTime.thenComparing(BucketProperties::policy);
            case R -> byTime.thenComparingInt(BucketProperties::r);
            case W -> byTime.thenComparingInt(BucketProperties::w);
            case TTL -> byTime.thenComparingInt(BucketProperties::ttlSeconds);
            case RESOLVE -> byTime.thenComparing(BucketProperties::resolvesToLatest);
            case QUORUM -> byTime.thenComparing(BucketProperties::isLocal);
            case CHANGES -> byTime.thenComparing(each -> String.valueOf(each.stream));
            case INDEXES ->
                byTime.thenComparing(each -> each.indexes.all().stream()
                                .map(index -> index.name() + index.fields() + index.createdTime())
                                .toList()
                                .toString())
                        .thenComparing(each -> String.valueOf(each.table));
        };
        return order.compare(this, other);
    }

    /** Takes each property with its time from the version that {@code source} names. */
    private BucketProperties combined(
            Function<Property, BucketProperties> source,
            boolean withRecords,
            List<EndedStream> alsoEnded,
            long changed) {
        BucketProperties ofIndexes = source.apply(Property.INDEXES);
        return builder(bucket)
                .policy(source.apply(Property.POLICY).policy)
                .quorums(source.apply(Property.R).r, source.apply(Property.W).w)
                .ttlSeconds(source.apply(Property.TTL).ttlSeconds)
                .resolvesToLatest(source.apply(Property.RESOLVE).resolvesToLatest)
                .hasRecords(withRecords)
                .indexes(ofIndexes.indexes)
                .table(ofIndexes.table)
                .isLocal(source.apply(Property.QUORUM).isLocal)
                .stream(source.apply(Property.CHANGES).stream)
                .endedStreams(EndedStream.merge(endedStreams, alsoEnded, changed))
                .time(changed)
                .times(Stream.of(Property.values())
                        .map(property -> source.apply(property).timeOf(property))
                        .toList())
                .build();
    }
}
