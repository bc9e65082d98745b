package dev.gramme.protocol.catalogue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.codec.Formats;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether a bucket may become strong, or begin a stream, although some members do not hear of it. They may be
 * cut off and still serve clients, so they must be too few to acknowledge a write at the default quorum. Every such
 * write then meets a member that knows of the change, which refuses it or reports it to the stream.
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
        return rejectionOfPlainWrites(before).or(this::rejectionOfVersions);
    }

    /** @param before the bucket as the absent members know it */
    public Optional<Rejection> rejectionOfStream(BucketProperties before) {
        return before.policy() == ConflictPolicy.STRONG
                ? rejectionOfMajorities().or(this::rejectionOfVersions)
                : rejectionOfPlainWrites(before);
    }

    /** Returns how long after the confirmation of a stream an absent member may still propose a write without event. */
    public int leaseMillis(BucketProperties before) {
        return before.policy() == ConflictPolicy.STRONG && !ids.isEmpty() ? ChangeStream.LEASE_MILLIS : 0;
    }

    /** Returns the quorum of the listing that checks whether a bucket is empty. */
    public RequestOptions allOtherOwners() {
        return RequestOptions.STRICT.withR(
                ids.isEmpty()
                        ? RequestOptions.ALL_OWNERS
                        : Math.max(1, view.ring().ownersPerPartition() - ids.size()));
    }

    /** Any nodes make a sloppy quorum, so it does not matter which partitions they own. */
    private Optional<Rejection> rejectionOfPlainWrites(BucketProperties before) {
        // The bucket's W may have been raised above the default, but the absent members may have missed that change
        // too, and would still acknowledge writes at the default. So the lower of the two counts.
        int w = Math.min(
                BucketProperties.defaultQuorum(view.topology().fewestReplicas()), before.writeQuorum(view.ring()));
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

    /** Older versions could drop a write that an absent member takes at W = 1, and propose without a lease. */
    private Optional<Rejection> rejectionOfVersions() {
        return ids.isEmpty() || view.allSupport(Formats.UNORDERED_WRITES)
                ? Optional.empty()
                : Rejection.of(ids + " did not answer, and not all members are known to run version 0.6 or later");
    }
}
