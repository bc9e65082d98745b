package dev.gramme.protocol.transaction;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;

/**
 * Builds the answers to a client whose transaction this node has given up. {@code mayHaveActed} says whether the
 * transaction may take effect all the same, because its commit may have been stored.
 */
final class Failures {
    private Failures() {}

    static Transaction.Failed noMemory() {
        return new Transaction.Failed(
                Failure.OVERLOADED,
                "other transactions leave no memory for its values: try again later",
                /* mayHaveActed= */ false);
    }

    /** Passes on why one of the transaction's commands, such as a lock, has failed or has an unknown result. */
    static Transaction.Failed causedBy(PutOutcome cause, boolean mayHaveActed) {
        return cause instanceof PutOutcome.Failed failed
                ? new Transaction.Failed(failed.failure(), failed.detail(), mayHaveActed)
                : new Transaction.Failed(
                        Failure.UNAVAILABLE, ((PutOutcome.Indeterminate) cause).detail(), mayHaveActed);
    }

    static Transaction.Failed dropped(String bucket) {
        return new Transaction.Failed(
                Failure.UNAVAILABLE,
                "the bucket " + bucket + " was dropped during the transaction",
                /* mayHaveActed= */ false);
    }

    /** The client's deadline has passed. */
    static Transaction.Failed late(String detail, boolean mayHaveActed) {
        return new Transaction.Failed(Failure.UNAVAILABLE, detail, mayHaveActed);
    }

    /** The verb is "reads" or "writes". */
    static Transaction.TooLarge tooLarge(String verb) {
        return new Transaction.TooLarge(
                "the transaction " + verb + " more than " + Transaction.MAX_BYTES + " bytes of values");
    }
}
