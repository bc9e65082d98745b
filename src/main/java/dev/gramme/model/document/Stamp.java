package dev.gramme.model.document;

import dev.gramme.model.version.Dot;

/**
 * The change that wrote or removed a part of a document.
 *
 * @param time hybrid logical time
 */
record Stamp(Dot dot, long time) implements Comparable<Stamp> {
    /** Orders by time, then by dot, as the last write wins elsewhere. */
    @Override
    public int compareTo(Stamp other) {
        return time != other.time ? Long.compare(time, other.time) : dot.compareTo(other.dot);
    }
}
