package dev.gramme.it.torture.history;

import java.util.List;
import java.util.Optional;

/**
 * The writes of a key's only writer. It has numbered them from 1, made one at a time, and stopped at the first that was
 * not acknowledged.
 *
 * @param isNextUnknown whether the write after the acknowledged ones may have acted
 */
public record NumberedWrites(int acknowledged, boolean isNextUnknown) {
    private boolean mayBeLast(int number) {
        return number == acknowledged || (isNextUnknown && number == acknowledged + 1);
    }

    /** Judges the siblings of a key to which each write has put its number. A missing key has the number 0. */
    public Optional<String> violationOfValues(List<Integer> siblings) {
        if (siblings.stream().noneMatch(this::mayBeLast)) {
            return Optional.of("the last write is undone: " + this + " left " + siblings);
        }
        return siblings.stream().allMatch(this::mayBeLast)
                ? Optional.empty()
                : Optional.of("a write has acted twice: " + this + " left " + siblings);
    }

    /** Judges a document in which each write has incremented {@code count}, and set {@code last} to its number. */
    public Optional<String> violationOfDocument(int count, int last) {
        return mayBeLast(count) && last == count
                ? Optional.empty()
                : Optional.of("a change is undone, or has acted twice: " + this + " left the count " + count
                        + " and the number " + last);
    }
}
