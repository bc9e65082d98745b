package dev.gramme.protocol.core.client;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import java.util.function.Predicate;

/**
 * Says when {@link InternalClient} repeats a request of the node's own work, such as a step of a transaction. The pause
 * doubles with each retry.
 *
 * @param isRetried whether an outcome calls for another attempt
 */
public record RetryPolicy(int maxRetries, int firstPauseMillis, int maxPauseMillis, Predicate<PutOutcome> isRetried) {
    /**
     * Whether a node has refused the write for lack of room in a queue or in memory; {@code reported()} maps all those
     * failures to one. Nothing was written, and room may soon be free. A stream's publisher retries only these, or a
     * busy node would fail each page by refusing one of its many requests.
     */
    public static boolean isOverload(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Failed failed && failed.failure().reported() == Failure.OVERLOADED;
    }

    /**
     * Whether the outcome is unknown, or is a failure of nodes and not of the request. Transactions retry these, to
     * outlast a node's short stall. A refusal of the request itself, such as a failed condition, would only be
     * repeated.
     */
    public static boolean isTransient(PutOutcome outcome) {
        return switch (outcome) {
            case PutOutcome.Written written -> false;
            case PutOutcome.Failed failed -> !failed.failure().isSameEverywhere();
            case PutOutcome.Indeterminate unknown -> true;
        };
    }
}
