package dev.gramme.protocol.strong.model;

import org.jspecify.annotations.Nullable;

/**
 * A state of the key, with all operations that led to it. A refused operation makes a version too.
 *
 * @param place in the key's history, from 1
 */
record Version(
        int place,
        int operation,
        boolean isRefusal,
        boolean hasValue,
        @Nullable Version replaced) {
    static final Version NONE = new Version(0, 0, false, false, null);

    Version after(Operation next) {
        boolean isRefused = next.kind() == Operation.Kind.CREATE && hasValue;
        return new Version(place + 1, next.number(), isRefused, next.kind() != Operation.Kind.DELETE, this);
    }

    /** Whether this is {@code other}, or was built on it. */
    boolean includes(Version other) {
        return place > other.place && replaced != null ? replaced.includes(other) : equals(other);
    }

    /** Returns the latest version, up to this one, that the operation has made; null if there is none. */
    @Nullable
    Version madeBy(int number) {
        return operation == number ? this : replaced == null ? null : replaced.madeBy(number);
    }

    @Override
    public String toString() {
        return replaced == null ? "nothing" : replaced + (isRefusal ? ", refused " : ", done ") + operation;
    }
}
