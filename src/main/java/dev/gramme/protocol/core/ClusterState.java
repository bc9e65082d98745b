package dev.gramme.protocol.core;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.SortedMap;

/**
 * The cluster as one data loop knows it while it handles an event. Every decision gets it as an argument, so none looks
 * up a hidden "current ring".
 *
 * @param view the ring, any change of it that is in progress, and which members are up
 * @param buckets the properties of the buckets that differ from the defaults
 * @param purgeFences of the loop's partitions; not a snapshot, but always up to date
 */
public record ClusterState(
        ClusterView view, Catalogue buckets, PurgeFences purgeFences, RetryWindow retryWindow, Knobs knobs) {
    public ClusterState withView(ClusterView next) {
        return new ClusterState(next, buckets, purgeFences, retryWindow, knobs);
    }

    public ClusterState withBuckets(SortedMap<String, BucketProperties> next) {
        return new ClusterState(view, Catalogue.of(next), purgeFences, retryWindow, knobs);
    }

    public int partitionOf(Key key) {
        return view.ring().partitionOf(key);
    }

    /** Whether {@code node} owns the partition: by either ring, while a change is in progress. */
    public boolean owns(NodeId node, int partition) {
        return view.topology().owns(node, partition);
    }

    /**
     * Returns the status with which this node answers a read. Until it has asked the other members whether its disk was
     * rolled back, it may lack acknowledged writes. So it answers a strict read as incomplete, which does not count.
     *
     * @param strictRing the version of the ring whose owners the read counts; 0 for a sloppy read
     */
    public ReplicaStatus statusFor(long strictRing, ReplicaStatus ofPartition) {
        return ofPartition == ReplicaStatus.OK && strictRing != 0 && !view.isDiskChecked()
                ? ReplicaStatus.INCOMPLETE
                : ofPartition;
    }

    public BucketProperties bucket(String bucket) {
        BucketProperties set = buckets.get(bucket);
        return set != null ? set : BucketProperties.defaults(bucket, view.ring().replicas());
    }

    /** Returns how concurrent writes of the key are resolved. */
    public ConflictPolicy policy(Key key) {
        return isAlwaysStrong(key)
                ? ConflictPolicy.STRONG
                : bucket(key.bucket()).policy();
    }

    /**
     * Whether the key is in the hidden bucket for changes of tables, for the pages of streams, for the statuses of
     * transactions, or for condition locks. These are strong without an entry in the catalogue.
     */
    public static boolean isAlwaysStrong(Key key) {
        return key.bucket().equals(Catalogue.AGREEMENTS)
                || key.bucket().equals(ChangeStream.PAGES)
                || key.bucket().equals(Catalogue.TRANSACTIONS)
                || key.bucket().equals(Key.CONDITION_LOCKS);
    }

    public boolean hasStrongBuckets() {
        return buckets.hasAny(Catalogue.Kind.STRONG);
    }

    /**
     * Whether a partition of which this node may have lost data must stay marked as incomplete until the ring change
     * has ended here. The new owners may have decided strong keys and conditions alone, and the old owners, from which
     * this node would fill its replica, know nothing of that.
     */
    public boolean mustStayIncomplete(int partition) {
        return view.topology().mayHaveMoved(partition);
    }

    public Sites sites() {
        return view.sites();
    }

    public PreferenceList forReads(int partition) {
        return view.forReads(partition);
    }

    public PreferenceList forWrites(int partition) {
        return view.forWrites(partition);
    }

    /**
     * Whether this key keeps {@link dev.gramme.model.version.ResentWrites}, by which it recognises a late duplicate of
     * a put. Under last-write-wins a late duplicate loses by its time, and a strong key has its register.
     */
    public boolean remembersResentWrites(Key key) {
        return switch (policy(key)) {
            case SIBLINGS, MERGE -> true;
            case LAST_WRITE_WINS, STRONG -> false;
        };
    }
}
