package dev.gramme.client;

import org.jspecify.annotations.Nullable;

/** A call has not succeeded, in spite of its retries. The subclass tells what became of a write. */
public abstract sealed class GrammeException extends RuntimeException
        permits ConditionFailedException, RequestFailedException, OutcomeUnknownException {
    private static final long serialVersionUID = 1L;

    private final String type;

    GrammeException(String message, String type, @Nullable Throwable cause) {
        super(message, cause);
        this.type = type;
    }

    /** Returns the type of the last problem, such as {@code urn:gramme:problem:overloaded}; empty if it had none. */
    public String type() {
        return type;
    }

    /** Whether the cluster was unreachable or overloaded, so that the same call may succeed later. */
    public boolean isTransient() {
        return this instanceof OutcomeUnknownException;
    }
}
