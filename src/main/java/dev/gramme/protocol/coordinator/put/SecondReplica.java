package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Sites;
import java.util.Collections;

/**
 * Says whether a put that needs only one owner must store a second replica, so that it survives the loss of that
 * owner's disk. An example is a local quorum, which is a majority of the key's owners in the coordinator's site (data
 * centre), if that site has just one of them. A node of the same site takes that replica if it can, and otherwise any.
 */
enum SecondReplica {
    /** The client or the bucket has chosen W, or a local quorum in a site of one node. */
    NONE,
    /** An always-writable table, which takes writes even at a node that reaches no other. */
    IF_REACHABLE,
    /** A local quorum. */
    REQUIRED;

    static SecondReplica of(Quorum quorum, BucketProperties bucket, ClusterView view) {
        if (bucket.table() != null) {
            return IF_REACHABLE;
        }
        return quorum == Quorum.LOCAL && hasSeveralNodesInSite(view) ? REQUIRED : NONE;
    }

    /** An evicted member counts, because an eviction may be automatic, and must not weaken a write. */
    private static boolean hasSeveralNodesInSite(ClusterView view) {
        Sites sites = view.sites();
        return Collections.frequency(sites.zones().values(), sites.zone()) > 1
                || (sites.areApart()
                        && view.topology().latest().eviction() instanceof Eviction eviction
                        && eviction.member().zone().equals(sites.zone()));
    }
}
