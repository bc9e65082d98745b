package dev.gramme.protocol.index;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.IndexCheckRequest;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import java.util.List;

/**
 * Decides when one data loop carries out the checks that nodes have {@linkplain IndexCheckRequest requested}.
 *
 * <p>A pass records in its marker which request it has served, as a <em>level</em>. So a restart forgets no request,
 * and a pass that began earlier does not count, whatever the clocks say.
 *
 * <p>A pass only sees this node's entries, and a wrong one may be at another owner alone. So this node first fetches
 * what the other owners have. If one is down, the pass reaches a lower level, and is repeated when all are up.
 */
final class RequestedChecks {
    private final NodeId self;
    private final IndexStore store;

    /** The sum of the times of all requests, which changes with each new one. */
    private long requests;

    /** When this node first saw the latest request. Only an exchange that began later counts for catching up. */
    private long learnedNanos;

    RequestedChecks(NodeId self, IndexStore store) {
        this.self = self;
        this.store = store;
    }

    /** Call this before the other methods, in the same event. */
    void observe(List<BucketProperties> indexed, long nowNanos) {
        long sum = indexed.stream().mapToLong(IndexCheckRequest::requestedAt).sum();
        if (sum != requests) {
            requests = sum;
            learnedNanos = nowNanos;
        }
    }

    /** Returns the level that the partition's marker should have now; 0 if no check is wanted. */
    static long wantedLevel(BucketProperties bucket, Index index, int partition, ClusterView view) {
        long requestedAt = IndexCheckRequest.requestedAt(bucket);
        // An index that was created after the request was not affected by its cause. And the end of a ring change
        // brings a new request, so a check during the change would be wasted.
        if (requestedAt <= index.createdTime() || view.topology().target() != null) {
            return 0;
        }
        boolean areAllUp = view.topology().settled().owners(partition).stream().allMatch(view::isReadable);
        // A later request outranks any earlier one. For the same request, a pass with all owners up outranks one
        // without, so the check is repeated once when they are back.
        return 2 * requestedAt + (areAllUp ? 1 : 0);
    }

    /** Returns true once this node has what the running owners had at the latest request. Repeat it until then. */
    boolean catchUp(int partition, ClusterView view) {
        boolean hasAll = true;
        for (NodeId owner : view.topology().settled().owners(partition)) {
            if (!owner.equals(self) && view.isReadable(owner)) {
                hasAll &= store.catchUpWith(owner, partition, learnedNanos);
            }
        }
        return hasAll;
    }
}
