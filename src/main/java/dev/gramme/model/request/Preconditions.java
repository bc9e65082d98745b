package dev.gramme.model.request;

import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a write in a strong bucket, and whether it returns the new value. {@code match} and
 * {@code noneMatch} are HTTP's {@code If-Match} and {@code If-None-Match}, where the ETag of a value stands for its
 * dot. They are checked atomically with the write.
 *
 * @param returnsValue whether the outcome has the value that the command has written
 * @param match the key must have one of these values; null for no such condition
 * @param noneMatch the key must have none of these values; null for no such condition
 */
public record Preconditions(
        boolean returnsValue,
        @Nullable Tags match,
        @Nullable Tags noneMatch) implements WriteMode {
    public static final Preconditions NONE = new Preconditions(false, null, null);

    /** @param value the value that the key must have; null if it must have none */
    public static Preconditions replacing(@Nullable Dot value) {
        return value == null
                ? new Preconditions(false, null, Tags.ANY)
                : new Preconditions(false, new Tags(false, List.of(value)), null);
    }

    /**
     * Returns a message for the client about the condition that the key's current version fails; empty if all hold.
     *
     * @param seen the causal context that the client has sent. Unless it is empty, it is a third condition: it must
     *     include the current version
     */
    public Optional<Rejection> rejection(Version current, CausalContext seen) {
        boolean hasValue = !current.content().tombstone();
        if (match != null && !(hasValue && match.names(current.dot()))) {
            return Rejection.of("If-Match does not hold; the key has " + (hasValue ? "another ETag" : "no value"));
        }
        if (noneMatch != null && hasValue && noneMatch.names(current.dot())) {
            return Rejection.of(
                    "If-None-Match does not hold; the key has " + (noneMatch.isAny() ? "a value" : "that ETag"));
        }
        return seen.isEmpty() || seen.covers(current.dot())
                ? Optional.empty()
                : Rejection.of("the Gramme-Context is outdated; the key was written or deleted since it was read");
    }

    /**
     * Values of a key, by their dots.
     *
     * @param isAny whether every value is meant
     */
    public record Tags(boolean isAny, List<Dot> dots) {
        public static final Tags ANY = new Tags(true, List.of());

        public Tags {
            dots = List.copyOf(dots);
        }

        public boolean names(Dot value) {
            return isAny || dots.contains(value);
        }
    }
}
