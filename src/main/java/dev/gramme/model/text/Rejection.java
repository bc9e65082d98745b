package dev.gramme.model.text;

import java.util.Optional;

/**
 * Why a check refuses something. A check returns an {@code Optional<Rejection>}, which is empty if it passes.
 *
 * @param reason for the client or operator: what is in the way, and what to do about it. Never empty
 */
public record Rejection(String reason) {
    public Rejection {
        if (reason.isEmpty()) {
            throw new IllegalArgumentException("a rejection needs a reason");
        }
    }

    /** Returns the result of a check that has failed. */
    public static Optional<Rejection> of(String reason) {
        return Optional.of(new Rejection(reason));
    }

    /** Reads a field of a message or an answer, in which an empty text stands for no rejection. */
    public static Optional<Rejection> fromText(String text) {
        return text.isEmpty() ? Optional.empty() : of(text);
    }

    /** The inverse of {@link #fromText}. */
    public static String toText(Optional<Rejection> rejection) {
        return rejection.map(Rejection::reason).orElse("");
    }
}
