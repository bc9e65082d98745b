package dev.gramme.protocol.core;

import dev.gramme.model.version.PurgeFence;

/**
 * Tells, for each partition, which {@link PurgeFence} this node sends and which ones it accepts.
 *
 * <p>A node has three fences for each partition. A purge raises them in this order, so normally purged &lt;= promised
 * &lt;= current:
 *
 * <ol>
 *   <li>Every node is told the new fence, and makes it its <i>current</i> one, which its new requests carry.
 *   <li>Once a node has finished its older requests and delivered its hints, it <i>promises</i> the fence: it keeps no
 *       older hint from then on.
 *   <li>When all nodes have promised, the partition's owners drop the tombstones, and the fence becomes their
 *       <i>purged</i> one.
 * </ol>
 */
public interface PurgeFences {
    /** The current fence: of requests that begin now, and of states that this node reads now as an owner. */
    PurgeFence fence(int partition);

    /**
     * The fence of a command that this node forwards now. It is above the current one if this node has heard of a
     * fence that it can't adopt: that of a missed purge before the quarantine, or of a round in which it has not
     * confirmed the keys as an owner. The current fence must stay low meanwhile, because it dates the replica. The
     * command is newer than the fence that was heard of, and a state that it brings along has a fence of its own.
     */
    default PurgeFence forwardingFence(int partition) {
        return fence(partition);
    }

    /**
     * The fence that this node has promised: none of its hints is older. The promise is on the disk, or on its way
     * there. Messages that are made from hints bear this fence.
     */
    PurgeFence promisedFence(int partition);

    /**
     * The lowest fence that a backup must have for this node to restore it; an older one could bring deleted values
     * back. This is the highest fence that the node has promised, not counting <em>internal</em> purges. Those remove
     * only Gramme's own data, such as index entries, so no backup can undo them.
     */
    PurgeFence restoreFence(int partition);

    /**
     * Returns the fence that the states of a backup carry when they are restored. A backup that reaches
     * {@link #restoreFence} is raised to at least the promised fence, so that internal purges do not get it refused. An
     * older backup keeps its fence. For example, if the restore fence is 5 and the promised one 8, a backup with 6 is
     * restored with 8, and one with 4 keeps 4 and is refused.
     */
    default PurgeFence fenceOfRestored(int partition, PurgeFence backupFence) {
        return backupFence.isOlderThan(restoreFence(partition))
                ? backupFence
                : PurgeFence.max(backupFence, promisedFence(partition));
    }

    /**
     * The oldest fence of a write that this node may keep as a hint or coordinate as a fallback. That is normally the
     * promised one. A node that is joining the cluster does not know which purges came before it, so it returns
     * {@link PurgeFence#HIGHEST} until it has learnt that from the partition's owners.
     */
    PurgeFence minimumHintFence(int partition);

    /**
     * The fence of the last purge that this node carried out as an owner, or that the owners had carried out when it
     * became one, if any.
     */
    PurgeFence purgedFence(int partition);

    /**
     * The oldest fence of a state that this node may merge as an owner. That is normally the purged one. A node that is
     * becoming an owner must first ask the owners for their fences. Meanwhile it begins with a cautious limit: its
     * promised fence, or {@link PurgeFence#HIGHEST} if it is joining the cluster.
     */
    PurgeFence minimumMergeFence(int partition);

    /**
     * Whether no other owner has told this node its fences since it started. Until then it can't tell whether its disk
     * has missed a purge.
     */
    default boolean awaitsOwners(int partition) {
        return false;
    }

    /**
     * Whether this node has heard of a purge that it never promised, and has not yet quarantined its data or decided to
     * keep it.
     */
    default boolean hasMissedPurge(int partition) {
        return false;
    }

    /**
     * Takes note of the fences that another node has named in a message.
     *
     * @param fence that node's current fence; none if unknown. If it is higher than this node's, and this node does not
     *     own the partition, it becomes the current fence here too
     * @param purgedFence that node's purged fence; none if unknown. If it is above the promise on this node's disk,
     *     this node has missed a purge. It may hold deleted values, and will move its replica of the partition to
     *     quarantine
     */
    void observe(int partition, PurgeFence fence, PurgeFence purgedFence);
}
