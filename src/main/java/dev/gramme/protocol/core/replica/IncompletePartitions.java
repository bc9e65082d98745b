package dev.gramme.protocol.core.replica;

import dev.gramme.protocol.message.ReplicaStatus;

/**
 * Records the partitions that are <em>incomplete</em> at this node, because it may have lost some of what it had stored
 * and acknowledged as an owner. All others are complete.
 *
 * <p>An owner whose partition is incomplete takes writes and takes part in anti-entropy. But its answers do not count
 * for reads, and no new owner copies the partition from it.
 *
 * <p>Each loss has a number, so a rebuild that repairs one loss does not mark the partition complete if there was
 * another loss meanwhile. A new data directory marks every partition incomplete, because the node may have lost an
 * earlier disk.
 *
 * <p>A replica is <i>damaged</i> if its loss is certain, as after a failed checksum, and not merely possible, as in a
 * copied directory. A complete replica without damage is <i>intact</i>. If no owner's replica is intact, the damage
 * outlasts the rebuild, and the partition is <i>lost</i>: the owners hold all that is left, but a key that they lack
 * may have existed.
 *
 * <p>Contract: a partition is marked incomplete, here and on the disk, before any read can find that something is
 * missing. If the marker can't be written, the lost data must not look empty: reads fail as from a broken store.
 */
public interface IncompletePartitions {
    /** The number that stands for no loss. */
    long NONE = 0;

    /**
     * The number of the loss that made {@code partition} incomplete; {@link #NONE} if it is complete. May be called
     * from any thread, and never blocks.
     */
    long lossOf(int partition);

    default boolean isIncomplete(int partition) {
        return lossOf(partition) != NONE;
    }

    /**
     * Marks {@code partition} incomplete. The marker is on the disk when this returns.
     *
     * @throws RuntimeException the store's, if the marker can't be written
     */
    void markIncomplete(int partition);

    /**
     * Marks every partition incomplete. The markers are on the disk when this returns. Needed when this node adopts a
     * ring that lists it as a member and that it does not know: then it was a member before and has lost its disk. Only
     * that ring names the other owners.
     *
     * @param epoch of the first topology by which a partition can be rebuilt: {@link #markComplete} does nothing for an
     *     earlier one, which may name other owners than those that have the data
     * @throws RuntimeException as {@link #markIncomplete}
     */
    void markAllIncomplete(long epoch);

    /**
     * Whether {@link #markAllIncomplete} was ever called while this directory held data, as after the node was rolled
     * back to an earlier ring, or removed. It may have accepted writes alone until then, in any partition, and hold
     * their only copy. So the node hands a partition to its owners before it drops it.
     */
    default boolean hasRejoined() {
        return false;
    }

    /**
     * Marks {@code partition} complete, unless it had another loss after {@code loss}. A crash may undo this. To be
     * called from the partition's data loop.
     *
     * @param epoch of the topology whose owners the partition was compared with
     */
    void markComplete(int partition, long loss, long epoch);

    /** May be called from any thread, and never blocks. Damage is marked no later than the loss that it causes. */
    boolean isDamaged(int partition);

    /**
     * Whether the partition is incomplete for no other reason than that the data directory was copied, as when a node
     * moves to another machine. It was intact then, and no rollback has been found since. Two such replicas together
     * count as intact, because each would have noticed if the other's directory were older.
     */
    default boolean isOnlyCopied(int partition) {
        return false;
    }

    default boolean isLost(int partition) {
        return isDamaged(partition) && !isIncomplete(partition);
    }

    /** Returns {@code OK} for an intact replica, and otherwise {@code DAMAGED} or {@code INCOMPLETE}. */
    default ReplicaStatus statusOf(int partition) {
        if (isDamaged(partition)) {
            return ReplicaStatus.DAMAGED;
        }
        return isIncomplete(partition) ? ReplicaStatus.INCOMPLETE : ReplicaStatus.OK;
    }

    /**
     * Sets or clears the marker of damage, unless {@link #lossOf} is no longer {@code loss}. The change is on the disk
     * when this returns, except that a crash may bring back the marker of an incomplete partition.
     *
     * @throws RuntimeException as {@link #markIncomplete}
     */
    void setDamaged(int partition, long loss, boolean isDamaged);

    /** Lets what is left of a lost partition count as intact, on an operator's word. Affects no other partition. */
    default void acceptLoss(int partition) {
        setDamaged(partition, /* loss= */ NONE, /* isDamaged= */ false);
    }
}
