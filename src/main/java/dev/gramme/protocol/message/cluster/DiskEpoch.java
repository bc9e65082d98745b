package dev.gramme.protocol.message.cluster;

/**
 * A point in the history of a node's disk. The node makes a new epoch at each start and after writes, fsyncs it, and
 * then tells the other members. A disk that lacks an epoch which a member remembers has gone back in time.
 *
 * @param generation rises each time the node finds that its disk lacks an epoch, and rebuilds its data
 * @param bootId of the process that made the epoch
 * @param count rises within that process
 */
public record DiskEpoch(long generation, long bootId, long count) {
    /** Stands for no epoch. It precedes the history of every disk. */
    public static final DiskEpoch NONE = new DiskEpoch(0, 0, 0);

    public boolean isOfSameBoot(DiskEpoch other) {
        return generation == other.generation && bootId == other.bootId;
    }

    /**
     * Whether one process made both epochs, and {@code other} was not the later one. A disk with this epoch then has
     * all that it had at the other, so a member that remembers the other reveals no rollback. Boot ids are random, so
     * epochs of different processes have no order. A process that finds a rollback raises the generation and counts
     * from 1 again, which is why the counts compare only within one generation.
     */
    public boolean covers(DiskEpoch other) {
        return bootId == other.bootId
                && (generation == other.generation ? count >= other.count : generation > other.generation);
    }
}
