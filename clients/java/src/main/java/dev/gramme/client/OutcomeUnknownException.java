package dev.gramme.client;

import org.jspecify.annotations.Nullable;

/** A write may have been applied, or may be later. If you call the method again, it may be applied twice. */
public final class OutcomeUnknownException extends GrammeException {
    private static final long serialVersionUID = 1L;

    OutcomeUnknownException(String message, String type, @Nullable Throwable cause) {
        super(message, type, cause);
    }
}
