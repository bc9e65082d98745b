package dev.gramme.model.request;

/** The reason for which a request failed without effect. The order of the constants is part of the wire format. */
public enum Failure {
    /** Fewer nodes can be reached than R or W asks for. */
    UNAVAILABLE,
    /** The deadline passed. */
    TIMEOUT,
    /** A queue is full; the client should retry later. */
    OVERLOADED,
    /** R or W is more than N. */
    IMPOSSIBLE_QUORUM,
    /** The disk is full. Reads still work. */
    STORAGE_FULL,
    /** The node's disk failed. */
    STORAGE_BROKEN,
    /** The put would leave too many siblings of the key. The client should read, merge, and write with the context. */
    TOO_MANY_SIBLINGS,
    /** The idempotency key of the put was used for another value. */
    IDEMPOTENCY_KEY_REUSED,
    /** The document does not allow the change. */
    CHANGE_REFUSED,
    /** A condition of a write in a strong bucket does not hold. */
    CONDITION_FAILED,
    /** Another transaction holds the key. Only {@link Action.Lock} fails so; writes wait. */
    LOCKED,
    /** The owners that can be reached have lost part of the key's partition. */
    DATA_LOST,
    /** This attempt of a hedged write could do harm: see {@link AttemptTimes}. */
    LATE_ATTEMPT,
    /** A strong key holds as many unpublished changes as it may. */
    UNSENT_CHANGES_FULL,
    /** The publisher of the bucket's history has fallen behind. */
    HISTORY_BEHIND,
    /** A record does not fit into its batch, and another coordinator would store it apart from the rest. */
    BATCH_FULL,
    /** The node can't reconstruct the document that the client of a PUT or DELETE has read. */
    READ_AGAIN,
    /** The bucket is being dropped. */
    BUCKET_DROPPED,
    /**
     * The request's {@link Reservation} has no room. Other nodes see {@link #OVERLOADED}, so this constant comes last.
     */
    NO_MEMORY;

    /** Returns the failure as clients see it, to whom every kind of full queue is overload. */
    public Failure reported() {
        return switch (this) {
            case UNSENT_CHANGES_FULL, HISTORY_BEHIND, BATCH_FULL, NO_MEMORY -> OVERLOADED;
            default -> this;
        };
    }

    /** Whether no other coordinator is tried: it would refuse too, or must not work around this refusal. */
    public boolean isFinal() {
        return isSameEverywhere() || this == UNSENT_CHANGES_FULL || this == HISTORY_BEHIND || this == BATCH_FULL;
    }

    /** Whether every node would give the same answer, because the reason is the request and not the node. */
    public boolean isSameEverywhere() {
        return switch (this) {
            case IMPOSSIBLE_QUORUM,
                    TOO_MANY_SIBLINGS,
                    IDEMPOTENCY_KEY_REUSED,
                    CHANGE_REFUSED,
                    CONDITION_FAILED,
                    LATE_ATTEMPT,
                    READ_AGAIN,
                    BUCKET_DROPPED,
                    LOCKED -> true;
            case UNAVAILABLE,
                    TIMEOUT,
                    OVERLOADED,
                    STORAGE_FULL,
                    STORAGE_BROKEN,
                    DATA_LOST,
                    NO_MEMORY,
                    UNSENT_CHANGES_FULL,
                    HISTORY_BEHIND,
                    BATCH_FULL -> false;
        };
    }
}
