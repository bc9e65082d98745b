package dev.gramme.model.ring;

/**
 * The one gate for everything that the previous release could not read: its messages, and new stored forms. A cluster's
 * version only moves forward through these constants, whose order is part of the wire format.
 */
public enum ClusterVersion {
    /** Nodes send and store only what 0.9 reads, so they can serve beside it and go back to it. */
    V0_9,

    /** As {@link #V0_9}, but an operator has stopped the version from rising by itself. */
    HELD,

    /**
     * The version has been raised, and nodes of 0.9 are refused. The new forms wait until every member has saved this,
     * so that none reaches a data directory that 0.9 would still open.
     */
    RISING,

    /** Nodes may send and store the forms of 1.0. */
    V1_0;

    /** Whether 0.9 may run on this cluster's nodes. */
    public boolean allowsPreviousRelease() {
        return compareTo(RISING) < 0;
    }

    /** Whether the new stored forms may be written. */
    public boolean hasRisen() {
        return this == V1_0;
    }

    /** Whether a node with this version may store forms that a member of a cluster with the other can't read. */
    public boolean isAheadOf(ClusterVersion other) {
        return hasRisen() && other.allowsPreviousRelease();
    }

    public ClusterVersion max(ClusterVersion other) {
        return compareTo(other) >= 0 ? this : other;
    }

    public ClusterVersion min(ClusterVersion other) {
        return compareTo(other) <= 0 ? this : other;
    }
}
