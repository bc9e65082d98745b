package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Sites;
import java.util.List;

/** How many replies a request needs (DeCandia et al. 2007, 4.5). */
public final class QuorumRules {
    private QuorumRules() {}

    /**
     * @param asked R or W of the request; 0 if the client did not choose it
     * @param bucket R or W of the bucket
     */
    public static int effective(int asked, int bucket) {
        return asked == 0 ? bucket : asked;
    }

    /** As {@link #effective(int, int)}, but a local quorum needs a majority of this site's {@code owners}. */
    public static int effective(int asked, int bucket, Quorum quorum, Sites sites, List<NodeId> owners) {
        return quorum == Quorum.LOCAL ? sites.majorityOf(owners) : effective(asked, bucket);
    }

    /** Returns R, but no more than all owners: a ring with fewer members than N has no further copy to read. */
    public static int ofExistingOwners(int r, Ring ring) {
        int owners = ring.ownersPerPartition();
        return owners > 0 && isPossible(r, ring.replicas()) ? Math.min(r, owners) : r;
    }

    /** R and W are from 1 to N: there are no more replicas to reply. */
    public static boolean isPossible(int needed, int replicas) {
        return needed >= 1 && needed <= replicas;
    }

    /**
     * How many owners of one set must store a put. That is W, but a cluster that grows may have had fewer old owners
     * than W: then all of them must.
     *
     * @param needed W
     * @param quorums one set of owners; or two while the ring changes, the old owners first
     * @param set the index of the set
     */
    public static int neededOf(int needed, List<List<NodeId>> quorums, int set) {
        boolean isOld = set < quorums.size() - 1;
        return isOld ? Math.min(needed, quorums.get(set).size()) : needed;
    }
}
