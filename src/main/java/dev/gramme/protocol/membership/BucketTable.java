package dev.gramme.protocol.membership;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The properties of all buckets that differ from the defaults. The table is a join-semilattice, so nodes that exchange
 * their tables in any order end with the same one.
 *
 * <p>It holds at most {@link BucketProperties#MAX_BUCKETS_WITH_PROPERTIES} buckets. If there are more, those whose
 * names come first stay. This choice commutes with merging; "first come, first served" would not. Beside them it holds
 * as many retired buckets of deleted tables, the latest ones. A member that was away while more tables than that were
 * deleted brings the first of them back.
 */
public record BucketTable(SortedMap<String, BucketProperties> byBucket) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /**
     * A strong bucket stays strong; otherwise by time. The content only breaks ties, so that two nodes that set a
     * bucket at the same clock reading agree in the end.
     */
    private static final Comparator<BucketProperties> PRECEDENCE = Comparator.comparing(
                    (BucketProperties bucket) -> bucket.policy() == ConflictPolicy.STRONG)
            .thenComparingLong(BucketProperties::time)
            .thenComparing(BucketProperties::policy)
            .thenComparingInt(BucketProperties::r)
            .thenComparingInt(BucketProperties::w)
            .thenComparingInt(BucketProperties::ttlSeconds)
            .thenComparing(BucketProperties::resolvesToLatest)
            .thenComparing(bucket -> bucket.indexes().all().stream()
                    .map(index -> index.name() + index.fields() + index.createdTime())
                    .toList()
                    .toString())
            .thenComparing(bucket -> String.valueOf(bucket.table()));

    public BucketTable {
        byBucket = Collections.unmodifiableSortedMap(new TreeMap<>(byBucket));
    }

    /** Returns which of two properties of the same bucket holds. Records stay, and built indexes stay built. */
    static BucketProperties later(BucketProperties a, BucketProperties b) {
        BucketProperties later = PRECEDENCE.compare(a, b) >= 0 ? a : b;
        later = later.with(later.indexes().knowing(a.indexes()).knowing(b.indexes()));
        return a.hasRecords() || b.hasRecords() ? later.withRecords() : later;
    }

    /** Returns the join with {@code others}. Invalid properties are left out, on every node alike. */
    public BucketTable merge(Collection<BucketProperties> others, int replicas) {
        SortedMap<String, BucketProperties> merged = new TreeMap<>(byBucket);
        for (BucketProperties other : others) {
            if (objection(other, replicas).isEmpty() && other.time() > 0 && other.time() < Long.MAX_VALUE) {
                merged.merge(other.bucket(), other, BucketTable::later);
            }
        }
        Stream<BucketProperties> retired = merged.values().stream()
                .filter(BucketProperties::isRetired)
                .sorted(Comparator.comparingLong(BucketProperties::time).reversed());
        Stream<BucketProperties> used = merged.values().stream().filter(bucket -> !bucket.isRetired());
        Stream.of(used, retired)
                .flatMap(kind -> kind.skip(BucketProperties.MAX_BUCKETS_WITH_PROPERTIES))
                .toList()
                .forEach(surplus -> merged.remove(surplus.bucket()));
        return new BucketTable(merged);
    }

    /** Whether the bucket {@code name} is in the table or still fits into it. */
    public boolean hasRoomFor(String name) {
        return byBucket.containsKey(name)
                || byBucket.values().stream()
                                .filter(bucket -> !bucket.isRetired())
                                .count()
                        < BucketProperties.MAX_BUCKETS_WITH_PROPERTIES;
    }

    /** Whether the cluster has room for the indexes of this bucket. */
    public boolean hasRoomForIndexes(BucketProperties asked) {
        int others = byBucket.values().stream()
                .filter(bucket -> !bucket.bucket().equals(asked.bucket()))
                .mapToInt(bucket -> bucket.indexes().all().size())
                .sum();
        return asked.indexes().isEmpty() || others + asked.indexes().all().size() <= Indexes.MAX_OF_CLUSTER;
    }

    /** Whether the cluster has room for the definition of this table. */
    public boolean hasRoomForDefinition(BucketProperties asked) {
        Stream<BucketProperties> others =
                byBucket.values().stream().filter(bucket -> !bucket.bucket().equals(asked.bucket()));
        return asked.table() == null
                || asked.isRetired()
                || Stream.concat(others, Stream.of(asked))
                                .flatMap(bucket -> Stream.ofNullable(bucket.table()))
                                .mapToLong(table -> table.text().length())
                                .sum()
                        <= TableDefinition.MAX_CHARACTERS_OF_CLUSTER;
    }

    /** Returns why these properties are invalid, as text for the client that set them; empty if they are valid. */
    public static String objection(BucketProperties properties, int replicas) {
        if (!NAME.matcher(properties.bucket()).matches()) {
            return "a bucket's name has 1 to 64 letters, digits, dots, dashes or underscores, not '"
                    + properties.bucket() + "'";
        }
        if (properties.r() < 1 || properties.r() > replicas) {
            return "r must be 1 to N = " + replicas + ", not " + properties.r();
        }
        if (properties.w() < 1 || properties.w() > replicas) {
            return "w must be 1 to N = " + replicas + ", not " + properties.w();
        }
        if (!TimeToLive.isValidForBucket(properties.ttlSeconds())) {
            return "ttlSeconds must be 0 (values never expire) or 1 to " + TimeToLive.MAX_SECONDS + ", not "
                    + properties.ttlSeconds();
        }
        return properties.indexes().objection(properties.table() != null);
    }

    public Message.BucketTable asMessage() {
        return new Message.BucketTable(new ArrayList<>(byBucket.values()));
    }

    /** A hash that is equal for equal tables on all nodes. */
    public long hash() {
        return TableHash.of(MessageCodec.encode(asMessage()));
    }
}
