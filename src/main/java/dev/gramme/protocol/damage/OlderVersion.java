package dev.gramme.protocol.damage;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A partition's file that opens only at an older version than the one that was last fsynced. The partition becomes
 * incomplete in any case. This decides whether the node goes on with that version, or quarantines the whole file.
 *
 * @param isTruncated whether the file is too short for the newer version. Otherwise that is still there, but corrupt
 * @param mayBePurged whether any owner may purge, or have purged, tombstones that the file has lost. This node's
 *     promise of a fence is enough for that: the others then purge without it
 */
public record OlderVersion(int partition, boolean isTruncated, boolean mayBePurged) {
    /**
     * Whether the node goes on with the older version. It never does if the newer one is corrupt: its data is still in
     * the file, where further writes would overwrite it, while a quarantine keeps it. If the file was truncated, the
     * older version may hold deleted values whose tombstones were purged since, and repair would spread them to other
     * owners. So it is used only if nothing can have been purged, or if there is no other owner to rebuild it from: a
     * quarantine would then leave the partition empty.
     *
     * @param saved the ring on this node's disk; null if there is none
     * @param firstReplicas the N that counts without a saved ring
     */
    public boolean isUsable(NodeId self, @Nullable RingSnapshot saved, int firstReplicas) {
        boolean isOnlyReplica = saved == null ? firstReplicas == 1 : isOnlyOwner(self, saved);
        return isTruncated && (!mayBePurged || isOnlyReplica);
    }

    /** The owner in a proposed ring with N = 1 does not count, because it can get the data only from this node. */
    private boolean isOnlyOwner(NodeId self, RingSnapshot rings) {
        List<NodeId> alone = List.of(self);
        boolean gainsOwners = rings.proposal() instanceof Proposal proposal
                && proposal.target() instanceof Ring target
                && target.replicas() > 1
                && !target.owners(partition).equals(alone);
        return rings.settled().owners(partition).equals(alone) && !gainsOwners;
    }
}
