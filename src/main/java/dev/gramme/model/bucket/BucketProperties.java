package dev.gramme.model.bucket;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a bucket: its conflict policy, R and W, time to live, indexes and change stream. Every node has those
 * of all buckets in its {@link Catalogue}. Immutable.
 *
 * <p>Different nodes may change them concurrently, so they are a CRDT. Each {@link BucketProperty} has the time at
 * which it was set, and {@link #merge} keeps the later value of each, with the exceptions that it names.
 *
 * @param r as stored: a number, or {@link #DEFAULT_QUORUM}. Requests use {@link #readQuorum}, because the number counts
 *     only if it {@linkplain #isChosen was chosen}
 * @param w likewise; requests use {@link #writeQuorum}
 * @param ttlSeconds the time to live of values whose put does not set one, 1 to {@link #MAX_TTL_SECONDS}; 0 if they
 *     never expire
 * @param resolvesToLatest whether reads return the latest of several siblings by default, and not all of them
 * @param hasRecords whether its keys may have records. Once true, it stays so
 * @param table null unless the bucket belongs to DynamoDB's API
 * @param isLocal whether requests that choose no quorum get a local one
 * @param stream null unless the bucket has a stream of changes
 * @param endedStreams its earlier streams that can still be read, the oldest first
 * @param time the hybrid logical time of the last change; 0 for the defaults
 * @param times when each of {@link BucketProperty#FIXED} was set; empty if all were set at {@code time}
 * @param tagged the other properties that have been set, in the order of their tags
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
        List<Long> times,
        List<TaggedValue> tagged) {
    /** Stands for an R or W that follows the cluster's default. */
    public static final int DEFAULT_QUORUM = 0;

    /** Ten years. */
    public static final int MAX_TTL_SECONDS = 315_360_000;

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
                .times(times)
                .tagged(tagged);
    }

    /** Begins a bucket with those of these properties that a restore carries over, without their times. */
    public BucketPropertiesBuilder restoredAs(String name) {
        BucketPropertiesBuilder copy = builder(name);
        for (BucketProperty<?> property : BucketProperty.ALL) {
            if (property.restore() != BucketProperty.Restore.NEVER && !property.isDefaultIn(this)) {
                property.copy(this, copy);
            }
        }
        return copy;
    }

    /** Returns the defaults: R = W = 2, or 1 if N is 1, and siblings are kept. */
    public static BucketProperties defaults(String bucket, int replicas) {
        int quorum = defaultQuorum(replicas);
        return builder(bucket).quorums(quorum, quorum).build();
    }

    /**
     * Returns the default R and W. It depends on N and not on the number of members, so a ring that has shrunk to one
     * member does not acknowledge a single replica.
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

    /** Whether a client has set {@link BucketProperty#R} or {@link BucketProperty#W} to a number that counts. */
    public boolean isChosen(BucketProperty<?> quorum) {
        return !usesMajorities() && timeOf(quorum) > 0 && (quorum.equals(BucketProperty.R) ? r : w) != DEFAULT_QUORUM;
    }

    /** Returns the R of sloppy requests that set none. It may have been chosen just as another node lowered N. */
    public int readQuorum(Ring ring) {
        return isChosen(BucketProperty.R) ? Math.min(r, ring.replicas()) : quorumUnlessChosen(ring);
    }

    /** Returns the W of sloppy requests that set none. */
    public int writeQuorum(Ring ring) {
        return isChosen(BucketProperty.W) ? Math.min(w, ring.replicas()) : quorumUnlessChosen(ring);
    }

    private int quorumUnlessChosen(Ring ring) {
        return usesMajorities() ? ring.majority() : defaultQuorum(ring.replicas());
    }

    /** Whether R and W are majorities, whatever is stored. */
    public boolean usesMajorities() {
        return policy == ConflictPolicy.STRONG || table != null;
    }

    /** Returns {@link BucketProperty#QUORUM}. */
    public BucketQuorum quorum() {
        if (isLocal) {
            return BucketQuorum.LOCAL;
        }
        for (TaggedValue value : tagged) {
            if (value.tag() == BucketProperty.STRICT_TAG && value.time() == timeOf(BucketProperty.QUORUM)) {
                return BucketQuorum.STRICT;
            }
        }
        return BucketQuorum.SLOPPY;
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

    public BucketProperties withQuorum(BucketQuorum other) {
        return toBuilder().quorum(other).build();
    }

    public BucketProperties withStream(@Nullable ChangeStream other) {
        return toBuilder().stream(other).build();
    }

    /**
     * Whether this stream is known to have ended. The id of a stream is the time at which it began, so properties from
     * before the stream can be told apart, and return false.
     */
    public boolean hasEnded(long streamId) {
        return (stream == null || stream.id() != streamId) && timeOf(BucketProperty.CHANGES) > streamId;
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
        return combined(property -> this, List.of(ended), time).build();
    }

    /** Returns the bucket without an ended stream that has expired. No property is set, so no change is overridden. */
    public BucketProperties without(EndedStream expired) {
        return advancedTo(expired.expiryTime());
    }

    /** Whether this was the bucket of a table, which nobody uses any more. */
    public boolean isRetired() {
        return table != null && table.isDeleted();
    }

    /** Returns the latest drop of this bucket; null if it was never dropped. */
    public @Nullable BucketDrop drop() {
        return tagged.isEmpty() ? null : BucketDrop.of(tagged);
    }

    /** Returns the time of the last drop, which tells this bucket from earlier ones of its name; 0 for none. */
    public long dropTime() {
        return drop() instanceof BucketDrop drop ? drop.time() : 0;
    }

    public boolean isBeingDropped() {
        return drop() instanceof BucketDrop drop && drop.phase() != BucketDrop.Phase.DONE;
    }

    /** Whether the bucket was dropped, and nobody has set a property since. */
    public boolean isVacant() {
        return drop() instanceof BucketDrop drop && drop.time() == time;
    }

    /** Returns the bucket of this table as it is after the table's deletion. */
    public BucketProperties retired() {
        return with(new Indexes(List.of(), indexes.wereAny()))
                .with(TableDefinition.DELETED_WITH_ITEMS)
                .withStream(null);
    }

    /** Returns these properties as if all of them were set at this time. */
    public BucketProperties at(long changed) {
        return toBuilder()
                .time(changed)
                .times(List.of())
                .tagged(tagged.stream().map(value -> value.at(changed)).toList())
                .quorum(quorum())
                .build();
    }

    /**
     * Returns the fewest owners that hold a write which was acknowledged with this bucket's defaults. DynamoDB tables
     * with the policy {@code merge} use local quorums if there are several data centres.
     */
    public int leastReplicas(ClusterView view) {
        boolean isLocalTable = view.sites().areApart() && table != null && policy == ConflictPolicy.MERGE;
        int replicas = writeQuorum(view.ring());
        return isLocal || isLocalTable ? Math.min(replicas, view.leastLocalQuorum()) : replicas;
    }

    /** Returns how many owners a read must ask to meet every write that has {@link #leastReplicas}. */
    public int ownersToMeetWrites(ClusterView view) {
        return Math.max(1, view.ring().ownersPerPartition() - leastReplicas(view) + 1);
    }

    /** Whether R or W has been set back to the default, which needs a later format of the stored catalogue. */
    public boolean hasResetQuorum() {
        return r == DEFAULT_QUORUM || w == DEFAULT_QUORUM;
    }

    public long timeOf(BucketProperty<?> property) {
        return property.slot().time(this);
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
        for (TaggedValue value : tagged) {
            bytes += 10 + value.text().length();
        }
        return table == null ? bytes : bytes + table.text().length();
    }

    /** Returns a change that sets only the named properties: all others are defaults that were never set. */
    public BucketProperties only(Set<BucketProperty<?>> named, int replicas) {
        BucketProperties unset = defaults(bucket, replicas);
        BucketPropertiesBuilder change = combined(property -> named.contains(property) ? this : unset, List.of(), time)
                .tagged(List.of());
        for (BucketProperty<?> property : named) {
            if (property.slot() instanceof PropertySlot.Tagged<?> slot
                    && slot.find(this) instanceof TaggedValue value) {
                change.put(value);
            }
        }
        return change.build();
    }

    /**
     * Merges two versions of one bucket's properties. Records stay, a strong bucket stays strong, and built indexes
     * stay built. An index is rebuilt if the other side may have spoiled its entries: by dropping it, or by another
     * conflict policy, under which readers see other values in the same states. Nothing outlasts a {@link BucketDrop}.
     */
    public BucketProperties merge(BucketProperties other) {
        int order = BucketDrop.ORDER.compare(this, other);
        if (order != 0) {
            return order > 0 ? this : other;
        }
        BucketProperties merged = mergeProperties(other);
        return drop() instanceof BucketDrop own && other.drop() instanceof BucketDrop theirs
                ? own.withFenced(theirs.fenced()).in(merged)
                : merged;
    }

    private BucketProperties mergeProperties(BucketProperties other) {
        BucketProperties ofPolicy = later(other, BucketProperty.POLICY);
        int order = compare(other, BucketProperty.INDEXES);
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
                        property -> property.equals(BucketProperty.INDEXES) ? winner : later(other, property),
                        other.endedStreams,
                        merged.equals(kept) ? latest : latest + 1)
                .indexes(merged)
                .hasRecords(hasRecords || other.hasRecords)
                .tagged(TaggedValue.merge(tagged, other.tagged))
                .build();
    }

    /** Whether an index has yet to reach {@link TimeOrder#INSTANTS}. DynamoDB sorts all strings by their bytes. */
    public boolean hasIndexToRebuild() {
        return table == null
                && indexes.all().stream()
                        .anyMatch(index -> index.isOrdered() && index.timeOrder() != TimeOrder.INSTANTS);
    }

    /** Whether this index is known to be dropped. It is not if these properties are from before the index. */
    public boolean hasDropped(String name, long createdTime) {
        Index index = indexes.named(name);
        return (index != null && index.createdTime() >= createdTime)
                ? index.createdTime() > createdTime
                : timeOf(BucketProperty.INDEXES) >= createdTime;
    }

    /**
     * Whether these properties neither have the index nor {@linkplain #hasDropped rule it out}. Another node may have
     * just added it, or all nodes that knew of it may have crashed before saving it. Or {@link #merge} began it anew on
     * one side of a network partition, and the indexes that the other side had set a little earlier have replaced it.
     */
    public boolean mayHaveDropped(String name, long createdTime) {
        boolean isPresent = indexes.named(name) instanceof Index index && index.createdTime() == createdTime;
        return !isPresent && !hasDropped(name, createdTime);
    }

    /** Returns these properties with a {@link #time} of at least this. None is set, so no change is overridden. */
    public BucketProperties advancedTo(long least) {
        return combined(property -> this, List.of(), Math.max(time, least)).build();
    }

    /**
     * Returns these properties as if the last change had also set the indexes, so that all others up to then count as
     * dropped. That would override a concurrent change of the indexes, so all members must have had these properties.
     */
    public BucketProperties withIndexesConfirmed() {
        return combined(property -> property.equals(BucketProperty.INDEXES) ? at(time) : this, List.of(), time)
                .build();
    }

    private BucketProperties later(BucketProperties other, BucketProperty<?> property) {
        return compare(other, property) >= 0 ? this : other;
    }

    /**
     * A strong bucket keeps its policy and its quorums; otherwise by time. The values only break ties, and in the same
     * way as in older versions, which compare whole buckets.
     */
    private int compare(BucketProperties other, BucketProperty<?> property) {
        boolean strongWins =
                property.slot() instanceof PropertySlot.Fixed<?> slot && slot.merge() == PropertySlot.Merge.STRONG_WINS;
        return Comparator.comparing((BucketProperties each) -> strongWins && each.policy == ConflictPolicy.STRONG)
                .thenComparingLong(each -> each.timeOf(property))
                .thenComparing(property::compareValues)
                .thenComparing(each -> property.equals(BucketProperty.INDEXES) ? String.valueOf(each.table) : "")
                .compare(this, other);
    }

    /** Takes each of {@link BucketProperty#FIXED} with its time from the version that {@code source} names. */
    private BucketPropertiesBuilder combined(
            Function<BucketProperty<?>, BucketProperties> source, List<EndedStream> alsoEnded, long changed) {
        BucketPropertiesBuilder combined = toBuilder();
        List<Long> combinedTimes = new ArrayList<>();
        for (BucketProperty<?> property : BucketProperty.FIXED) {
            BucketProperties version = source.apply(property);
            property.copy(version, combined);
            combinedTimes.add(version.timeOf(property));
        }
        return combined.table(source.apply(BucketProperty.INDEXES).table)
                .endedStreams(EndedStream.merge(endedStreams, alsoEnded, changed))
                .time(changed)
                .times(combinedTimes)
                .tagged(tagged);
    }
}
