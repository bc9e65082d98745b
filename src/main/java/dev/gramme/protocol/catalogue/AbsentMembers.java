package dev.gramme.protocol.catalogue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.ConflictPolicy;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether a bucket may become strong, begin a stream or be dropped, although some members do not hear of it.
 * They may be cut off and still serve clients, so they must be too few to acknowledge a write at the default quorum.
 * Every such write then meets a member that knows of the change, which refuses it or reports it to the stream.
 *
 * <p>Ask before the change, and again with the members that have not confirmed it.
 *
 * @param ids the members that have not confirmed that they have this node's catalogue. An evicted member is
 *     added, because it may still serve by its old ring
 */
public record AbsentMembers(List<NodeId> ids, ClusterView view) {
    public AbsentMembers {
        ids = Stream.concat(ids.stream(), Stream.ofNullable(view.topology().evicted()))
                .distinct()
                .toList();
    }

    /** @param before the bucket as the absent members know it */
    public Optional<Rejection> rejectionOfStrong(BucketProperties before) {
        return rejectionOfPlainWrites(before);
    }

    /** @param before the bucket as the absent members know it */
    public Optional<Rejection> rejectionOfStream(BucketProperties before) {
        return before.policy() == ConflictPolicy.STRONG ? rejectionOfMajorities() : rejectionOfPlainWrites(before);
    }

    /** @param before the bucket as the absent members know it */
    public Optional<Rejection> rejectionOfDrop(BucketProperties before) {
        return rejectionOfStream(before);
    }

    /**
     * Returns how long to wait before the stream is certain to show every write. An absent proposer of a strong bucket
     * may go on for that long (its <em>lease</em>) with writes that the stream never shows.
     */
    public int leaseMillis(BucketProperties before) {
        return before.policy() == ConflictPolicy.STRONG && !ids.isEmpty() ? ChangeStream.LEASE_MILLIS : 0;
    }

    /**
     * Returns the options of the listing that checks whether a bucket is empty. It needs all owners that are not
     * absent, because a write at W = 1 may be at any single one.
     */
    public RequestOptions allOtherOwners() {
        return RequestOptions.STRICT.withR(
                ids.isEmpty()
                        ? RequestOptions.ALL_OWNERS
                        : Math.max(1, view.ring().ownersPerPartition() - ids.size()));
    }

    /** Any W nodes make a sloppy quorum, so W absent members are too many, whichever partitions they own. */
    private Optional<Rejection> rejectionOfPlainWrites(BucketProperties before) {
        // The bucket's W may have been raised above the default, but the absent members may have missed that change
        // too, and would still acknowledge writes at the default. So the lower of the two counts.
        int w = Math.min(
                BucketProperties.defaultQuorum(view.topology().fewestReplicas()), before.writeQuorum(view.ring()));
        // The default is at most 2, so fewer than W means one member at most. That is still a majority where it is the
        // only owner, as in a ring of one member that a second one is joining.
        return ids.size() < w
                ? rejectionOfMajorities()
                : Rejection.of(ids + " did not answer, and could acknowledge writes alone at W = " + w);
    }

    private Optional<Rejection> rejectionOfMajorities() {
        Topology topology = view.topology();
        boolean isAnyTheirs = IntStream.range(0, topology.settled().partitions())
                .mapToObj(topology::quorums)
                .flatMap(List::stream)
                .anyMatch(owners -> 2 * owners.stream().filter(ids::contains).count() > owners.size());
        return isAnyTheirs
                ? Rejection.of(ids + " did not answer, and could decide some keys alone as a majority of their owners")
                : Optional.empty();
    }
}
