package dev.gramme.protocol.core;

import dev.gramme.protocol.message.ReplicaStatus;

/** How an exchange ended. */
public enum ExchangeStatus {
    /** Both hold the same. */
    EQUAL(true),
    /** They differed, and hold the same now, except for writes since then. */
    REPAIRED(true),
    /** The peer has another ring, or a change of the ring moves the partition. The exchange is tried again later. */
    REFUSED(false),
    /** The peer did not answer, or can't be reached. */
    SILENT(false),
    /** One of the two has not built its Merkle tree yet. */
    BUSY(false),
    /** One of the two can't read its store. */
    BROKEN(false),
    /** One of the two has a full disk. */
    FULL(false);

    private final boolean complete;

    ExchangeStatus(boolean complete) {
        this.complete = complete;
    }

    public static ExchangeStatus of(ReplicaStatus status) {
        return switch (status) {
            case OK -> REPAIRED;
            case OVERLOADED -> BUSY;
            case STORAGE_FULL -> FULL;
            case STORAGE_BROKEN -> BROKEN;
            case NOT_OWNER, LACKING, OUTDATED, NOT_COLLECTING -> REFUSED;
        };
    }

    /** Whether the whole partition was compared, and every difference repaired. */
    public boolean isComplete() {
        return complete;
    }
}
