package dev.gramme.model.request;

import dev.gramme.model.version.Dot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a command that only strong buckets know. The conditions hold at the moment of the write.
 *
 * @param isShown whether the outcome has the value that the command has written
 * @param match the key must have one of these values; null for no such condition
 * @param noneMatch the key must have none of these values; null for no such condition
 */
public record Terms(
        boolean isShown, @Nullable Tags match, @Nullable Tags noneMatch) implements WriteMode {
    public static final Terms NONE = new Terms(false, null, null);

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
