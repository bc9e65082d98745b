package dev.gramme.storage.partition.names;

import dev.gramme.model.request.KeyRange;
import java.util.Arrays;

/**
 * The direction of a walk over names, as {@code IndexKeys} encodes them. A <em>position</em> lies between two names:
 * just below the name with the same bytes.
 */
public enum Direction {
    FORWARDS,
    BACKWARDS;

    public static Direction of(KeyRange range) {
        return range.backwards() ? BACKWARDS : FORWARDS;
    }

    /** Whether a walk has left this name behind when it is at this position. */
    public boolean hasPassed(byte[] name, byte[] position) {
        return (Arrays.compareUnsigned(name, position) < 0) == (this == FORWARDS);
    }

    boolean precedes(byte[] name, byte[] other) {
        int order = Arrays.compareUnsigned(name, other);
        return this == FORWARDS ? order < 0 : order > 0;
    }

    /** The position at which a walk is about to reach this name. */
    byte[] before(byte[] name) {
        return this == FORWARDS ? name : above(name);
    }

    /** The position at which a walk has just passed this name, and no other. */
    byte[] after(byte[] name) {
        return this == FORWARDS ? above(name) : name;
    }

    /** Appends a zero, which gives the lowest possible name above this one, and so the position just above it. */
    private static byte[] above(byte[] name) {
        return Arrays.copyOf(name, name.length + 1);
    }
}
