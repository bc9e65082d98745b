package dev.gramme.client;

import java.util.Map;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** Observes the calls of a client, for metrics or tracing. Implementations must be thread-safe and must not block. */
@FunctionalInterface
public interface CallListener {
    /**
     * Called on the caller's thread, once for a call and all its retries. Each page of a listing is a call, which a
     * publisher reports on the client's executor. Waiting for changes is no call.
     *
     * @param operation the name of the method, such as {@code get} or {@code commit}
     * @param bucket empty if the call is not about one bucket
     */
    Observation started(String operation, String bucket);

    /** Returns the tag for a call's end in metrics: ok, condition-failed, cancelled, unknown or failed. */
    static String outcome(@Nullable Throwable failure) {
        if (failure == null) {
            return "ok";
        }
        if (failure instanceof ConditionFailedException) {
            return "condition-failed";
        }
        if (failure instanceof CancellationException) {
            return "cancelled";
        }
        return failure instanceof OutcomeUnknownException ? "unknown" : "failed";
    }

    /** One call in flight. */
    @FunctionalInterface
    interface Observation {
        /**
         * Called once, before the caller gets the result. {@code failure} is null after a success, and a {@code
         * CancellationException} if the caller has cancelled the call.
         */
        void ended(@Nullable Throwable failure);

        /** Called whenever a request of the call goes to a further node, because the first takes unusually long. */
        default void hedged() {}

        /** Returns request headers, such as {@code traceparent}. Only calls with equal headers share a batch. */
        default Map<String, String> headers() {
            return Map.of();
        }
    }
}
