package dev.gramme.runtime.beans;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.catalogue.TableAgreement;
import io.smallrye.mutiny.Uni;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;

/** The properties of the buckets. A bucket without properties of its own has the defaults. */
public interface Buckets extends NodeClock {
    /** N. It is the same in all buckets, but a ring change can alter it. */
    int replicas();

    default QuorumLimit quorumLimit() {
        return new QuorumLimit(replicas(), false);
    }

    /** The cluster as this node sees it, from which the quorums of buckets follow. */
    ClusterView view();

    /** Whether this node has seen the cluster version rise, at most so long ago. It forgets that when it restarts. */
    default boolean hasVersionRisenWithin(Duration time) {
        return false;
    }

    /** Q, the number of partitions. It is needed to compute the ring position of a sorted record. */
    int partitions();

    /** Whether the cluster's zones are sites, so that requests should stay within their own. */
    boolean spanSites();

    BucketProperties properties(String bucket);

    default boolean isStrong(String bucket) {
        return properties(bucket).policy() == ConflictPolicy.STRONG;
    }

    /** The properties of all buckets that have their own, by name. */
    SortedMap<String, BucketProperties> all();

    /** The buckets of {@link #all}, as a catalogue that can be searched without going through all of them. */
    default Catalogue catalogue() {
        return Catalogue.of(all());
    }

    /**
     * Sets the named properties of a bucket that holds no table; the other nodes learn of them soon after. Fails with
     * {@link IllegalArgumentException} if the properties are not valid, and with {@link UnsavedChangeException} if they
     * are in use, but the disk has refused them and no other member has saved them.
     */
    Uni<BucketProperties> set(BucketProperties properties, Set<BucketProperty<?>> named);

    /** Begins to drop a bucket, and returns its properties with the drop. Fails like {@link #set}. */
    Uni<BucketProperties> drop(String bucket);

    /**
     * Creates, updates or deletes a DynamoDB table, which is stored in a bucket with a generated name. Fails with the
     * exception that {@code change} throws, if any.
     *
     * @param prefix the beginning of the names of the table's buckets
     */
    Uni<TableAgreement.Outcome> changeTable(String prefix, TableAgreement.Change change);

    /**
     * Tells all members that a secondary index covers all existing values, so that none has to ask the partitions
     * again.
     */
    void built(String bucket, Index index);
}
