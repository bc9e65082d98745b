package dev.gramme.protocol.paging;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Refusal;

/** Ends a {@link Reading} for which the cluster can't answer, or the node has no memory. */
public final class ReadFailedException extends RuntimeException {
    private final Failure failure;

    public ReadFailedException(Failure failure, String detail) {
        // An expected outcome that becomes an error response, so it needs no stack trace.
        super(detail, /* cause= */ null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.failure = failure;
    }

    public static ReadFailedException noMemory() {
        return new ReadFailedException(Failure.NO_MEMORY, GetOutcome.NO_MEMORY.detail());
    }

    /** @throws ReadFailedException if there is no room */
    public static void reserve(Reservation memory, long sizeBytes) {
        if (!memory.take(sizeBytes)) {
            throw noMemory();
        }
    }

    /**
     * Whether a step has failed only because the request's memory is used up, by either of the two exceptions that say
     * so. A query or scan that has made progress then ends its page early, or repeats the read later, instead of
     * failing.
     */
    public static boolean isLackOfMemory(Throwable thrown) {
        return (thrown instanceof ReadFailedException read && read.failure == Failure.NO_MEMORY)
                || (thrown instanceof Refusal refusal && refusal.failure() == Failure.NO_MEMORY);
    }

    public Failure failure() {
        return failure;
    }
}
