package dev.gramme.model.ring;

import java.util.Arrays;

/**
 * The partitions of one data loop. A node divides the ring's partitions among its data loops, each of which handles one
 * event at a time. Everything about one key therefore happens in order, without locks.
 *
 * <p>Partitions are dealt out in turn: of three loops, loop 1 has the partitions 1, 4, 7 and so on, whether or not the
 * node owns them. The division is private to a node, and may differ after a restart.
 *
 * @param loop the number of this loop, from 0
 * @param loops how many data loops the node has
 */
public record LoopPartitions(int loop, int loops) {
    /** The partitions of a node's only loop. */
    public static final LoopPartitions ALL = new LoopPartitions(/* loop= */ 0, /* loops= */ 1);

    /** Returns the number of the loop that has {@code partition}. */
    public static int loopOf(int partition, int loops) {
        return partition % loops;
    }

    public boolean contains(int partition) {
        return loopOf(partition, loops) == loop;
    }

    /** Returns this loop's partitions in a ring of {@code partitions}, in ascending order. */
    public int[] among(int partitions) {
        int[] own = new int[countAmong(partitions)];
        Arrays.setAll(own, index -> loop + index * loops);
        return own;
    }

    /** Returns how many partitions this loop has in a ring of {@code partitions}, possibly none. */
    public int countAmong(int partitions) {
        return Math.ceilDiv(partitions - loop, loops);
    }

    /** Returns the lowest partition, which lies beyond the ring if this loop has none. */
    public int first() {
        return loop;
    }

    /** Returns the successor of one of this loop's partitions. That of the last one lies beyond the ring. */
    public int after(int partition) {
        return partition + loops;
    }

    /** Like {@link #after}, but the first partition follows the last one in a ring of {@code partitions}. */
    public int afterWrapping(int partition, int partitions) {
        return after(partition) < partitions ? after(partition) : first();
    }

    /** Returns this loop's share of a limit for the whole node: at least 1, so that every loop makes progress. */
    public int shareOf(int nodeLimit) {
        return Math.max(1, nodeLimit / loops + (loop < nodeLimit % loops ? 1 : 0));
    }
}
