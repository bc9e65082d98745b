package dev.gramme.protocol.backup;

/** The parts of a partition that a backup can ask a node for. */
public enum BackupSection {
    /** The keys that the node holds as an owner, with their states. */
    STATES,
    /**
     * The same, but strong keys have the states that they had at the instant that a consistent backup has chosen, so
     * that the backup has all of a transaction or none of it.
     */
    SNAPSHOT,
    /** The same keys with only a hash of each state, which is enough to compare two owners. */
    DIGESTS,
    /** The root of the Merkle tree over these keys. Owners with the same root hold the same. */
    ROOT,
    /** The leaves of that tree, and its root. They show which keys have changed since an earlier backup. */
    LEAVES,
    /**
     * Hints that the node keeps for other owners. With a sloppy quorum a write may be acknowledged and still be nowhere
     * else.
     */
    HINTS
}
