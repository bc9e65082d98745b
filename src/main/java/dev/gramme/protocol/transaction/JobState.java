package dev.gramme.protocol.transaction;

import dev.gramme.model.version.Invariants;

/**
 * The progress of a {@link TransactionJob}. Without failures, a job passes through these states:
 *
 * <pre>QUEUED, OPENING, LOCKING, READING, COMMITTING, RELEASING, ENDED</pre>
 */
enum JobState {
    /** Waits for its turn at this node. */
    QUEUED,
    /** Writes the open status. This begins an attempt, and is repeated if other nodes abort that. */
    OPENING,
    /** Waits for an earlier request with the same idempotency key, or reads its status. */
    AWAITING_EARLIER,
    /** Locks the keys in their order. */
    LOCKING,
    /** Holds all locks, and reads the values that were too large to come with them. */
    READING,
    /** Has sent the decision, and does not know yet whether it is stored. */
    COMMITTING,
    /** The decision is stored. Writes the values, which releases the locks, and then ends the status. */
    RELEASING,
    /** Has given up before a decision. Drops the locks and deletes the status. */
    ABANDONING,
    /** Is finished, or has left the rest to the owners of the status. */
    ENDED;

    /** Whether a decision has been sent or found, so that the transaction may take effect. */
    boolean isDecided() {
        return this == COMMITTING || this == RELEASING;
    }

    /**
     * Returns {@code next}. Above all, a job that may have committed must never abandon its locks. Its new values are
     * written by the releases of those locks, and would be lost for some keys. Any state may end, because the recovery
     * finishes what a job leaves.
     */
    JobState to(JobState next) {
        Invariants.check(next == ENDED || mayLeadTo(next), "a transaction takes its steps in order");
        return next;
    }

    private boolean mayLeadTo(JobState next) {
        return switch (this) {
            case QUEUED -> next == OPENING;
            case OPENING -> next == LOCKING || next == AWAITING_EARLIER;
            case LOCKING -> next == READING || next == ABANDONING;
            case READING -> next == COMMITTING || next == ABANDONING;
            // The status shows either a decision, or that the attempt was aborted.
            case AWAITING_EARLIER, COMMITTING -> next == RELEASING || next == OPENING;
            case RELEASING, ABANDONING, ENDED -> false;
        };
    }
}
