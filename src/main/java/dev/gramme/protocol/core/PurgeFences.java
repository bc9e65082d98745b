package dev.gramme.protocol.core;

/**
 * The fencing tokens that keep deleted values from coming back after their tombstones were purged. Once a tombstone is
 * gone, a delayed copy of the old value would look like a new write. So each purge of a partition has a <i>fence</i>, a
 * number higher than all before it. Requests and states carry the fence under which they began, and a node that has
 * purged refuses those with a lower one. The description of the package {@code tombstone} has the whole protocol.
 *
 * <p>This interface tells, for each partition, which fence this node sends and which ones it accepts. Higher fences are
 * newer, and begin with a time ({@link FenceTimestamps}); 0 is older than any purge.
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
    /** Higher than any fence. As a minimum it refuses every state; as the fence of a state it passes every minimum. */
    long HIGHEST = Long.MAX_VALUE;

    /** The current fence: of requests that begin now, and of states that this node reads now as an owner. */
    long fence(int partition);

    /**
     * The fence that this node has promised: none of its hints is older. The promise is on the disk, or on its way
     * there. Messages that are made from hints bear this fence.
     */
    long promisedFence(int partition);

    /**
     * The lowest fence that a backup must have for this node to restore it; an older one could bring deleted values
     * back. This is the highest fence that the node has promised, not counting <em>internal</em> purges. Those remove
     * only Gramme's own data, such as index entries, so no backup can undo them.
     */
    long restoreFence(int partition);

    /**
     * Returns the fence that the states of a backup carry when they are restored. A backup that reaches
     * {@link #restoreFence} is raised to at least the promised fence, so that internal purges do not get it refused. An
     * older backup keeps its fence. For example, if the restore fence is 5 and the promised one 8, a backup with 6 is
     * restored with 8, and one with 4 keeps 4 and is refused.
     */
    default long fenceOfRestored(int partition, long backupFence) {
        return backupFence < restoreFence(partition) ? backupFence : Math.max(backupFence, promisedFence(partition));
    }

    /**
     * The oldest fence of a write that this node may keep as a hint or coordinate as a fallback. That is normally the
     * promised one. A node that is joining the cluster does not know which purges came before it, so it returns
     * {@link #HIGHEST} until it has learnt that from the partition's owners.
     */
    long minimumHintFence(int partition);

    /**
     * The fence of the last purge that this node carried out as an owner, or that the owners had carried out when it
     * became one; 0 if there was none.
     */
    long purgedFence(int partition);

    /**
     * The oldest fence of a state that this node may merge as an owner. That is normally the purged one. A node that is
     * becoming an owner must first ask the owners for their fences. Meanwhile it begins with a cautious limit: its
     * promised fence, or {@link #HIGHEST} if it is joining the cluster.
     */
    long minimumMergeFence(int partition);

    /**
     * Takes note of the fences that another node has named in a message.
     *
     * @param fence that node's current fence; 0 if unknown. If it is higher than this node's, and this node does not
     *     own the partition, it becomes the current fence here too
     * @param purgedFence that node's purged fence; 0 if unknown. If it is above the promise on this node's disk, this
     *     node has missed a purge. It may hold deleted values, and will move its copy of the partition to quarantine
     */
    void observe(int partition, long fence, long purgedFence);
}
