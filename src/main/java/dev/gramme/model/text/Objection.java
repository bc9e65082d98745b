package dev.gramme.model.text;

import java.util.Optional;

/**
 * Why a check refuses something. A check returns an {@code Optional<Objection>}, which is empty if it passes.
 *
 * @param reason for the client or operator: what is in the way, and what to do about it. Never empty
 */
public record Objection(String reason) {
    public Objection {
        if (reason.isEmpty()) {
            throw new IllegalArgumentException("an objection needs a reason");
        }
    }

    /** Returns the result of a check that has failed. */
    public static Optional<Objection> of(String reason) {
        return Optional.of(new Objection(reason));
    }

    /** Reads a field of a message or an answer, in which an empty text stands for no objection. */
    public static Optional<Objection> fromText(String text) {
        return text.isEmpty() ? Optional.empty() : of(text);
    }

    /** The inverse of {@link #fromText}. */
    public static String toText(Optional<Objection> objection) {
        return objection.map(Objection::reason).orElse("");
    }
}
