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
 * <p>A purge has two steps that matter here. First every node <i>promises</i> the new fence: it has finished its older
 * requests and delivered its hints, and takes no older ones. Then the partition's owners drop the tombstones, and the
 * fence becomes their <i>purged</i> one.
 */
public interface PurgeFences {
    /** Higher than any fence. As a minimum it refuses every state; as the fence of a state it passes every minimum. */
    long HIGHEST = Long.MAX_VALUE;

    /** The present fence: of requests that begin now, and of states that this node reads now as an owner. */
    long fence(int partition);

    /**
     * The fence that this node has promised: none of its hints is older. The promise is on the disk, or on its way
     * there. Messages that are made from hints bear this fence.
     */
    long promisedFence(int partition);

    /**
     * The oldest fence of a backup that this node restores. Its later promises were all for <em>internal</em> purges,
     * which remove nothing that a client wrote, so no backup can undo them.
     */
    long restoreFence(int partition);

    /**
     * Returns the fence that the states of a backup carry when they are restored. If there were only internal purges
     * since the backup, its fence is raised to the promised one, so that other nodes accept the states.
     */
    default long fenceOfRestored(int partition, long backupFence) {
        return backupFence < restoreFence(partition) ? backupFence : Math.max(backupFence, promisedFence(partition));
    }

    /**
     * The oldest fence of a write that this node may keep as a hint or coordinate as a fallback. That is the promised
     * one, or {@link #HIGHEST} while this node does not know enough.
     */
    long minimumHintFence(int partition);

    /**
     * The fence of the last purge that this node carried out as an owner, or that the owners had carried out when it
     * became one; 0 if there was none.
     */
    long purgedFence(int partition);

    /**
     * The oldest fence of a state that this node may merge as an owner. That is the purged one, or a higher one while
     * this node becomes an owner and does not know enough.
     */
    long minimumMergeFence(int partition);

    /**
     * Takes note of the fences that another node has named.
     *
     * @param fence its present fence; 0 if unknown
     * @param purgedFence its purged fence; 0 if unknown
     */
    void observe(int partition, long fence, long purgedFence);
}
