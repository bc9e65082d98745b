package dev.gramme.runtime.beans;

import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import io.smallrye.mutiny.Uni;

/** The access keys that authenticate clients. They are the same on all members. */
public interface AccessKeys extends NodeClock {
    /**
     * The keys that this node knows now.
     *
     * @throws NotReadyException while the node has none, and has not heard yet whether the cluster has any
     */
    AccessKeyTable table();

    /**
     * Changes the keys; the other nodes learn of it soon after. If the change is refused, the reply says why and what
     * to do.
     */
    Uni<ClusterCommandOutcome> change(AccessKeyChange change);

    /**
     * Compares the keys with those of the other members, and takes up what this node has missed. Needed before each
     * request that needs the {@code admin} permission, because its key may have been removed while this node was away.
     *
     * @param toAll whether to wait for all members that are up, not only for a majority
     */
    Uni<KeyComparison> compare(boolean toAll);
}
