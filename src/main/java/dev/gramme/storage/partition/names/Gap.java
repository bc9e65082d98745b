package dev.gramme.storage.partition.names;

import dev.gramme.model.request.KeyRange;
import dev.gramme.storage.sstable.Section;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * A range of a partition's names in which a listing finds nothing.
 *
 * @param from the lower {@linkplain Direction position}
 * @param to the higher position
 * @param sinceMillis the time by which all values in the gap had expired; 0 if it has only tombstones. If the clock
 *     is set back before it, a value is live again, and listings must no longer skip the gap
 */
@SuppressWarnings("ArrayRecordComponent")
record Gap(Scope scope, byte[] from, byte[] to, long sinceMillis) {
    /** By scope, and then by the lower position. */
    static final Comparator<Gap> ORDER =
            Comparator.comparing(Gap::scope).thenComparing(Gap::from, Arrays::compareUnsigned);

    /** The objects of a gap, and its entries in the collections of {@link Gaps}. */
    private static final int OVERHEAD_BYTES = 176;

    /** The names that a listing looks at. A gap says nothing about the others. */
    enum Scope {
        KEYS,
        RECORDS,
        KEYS_AND_RECORDS;

        static Scope of(KeyRange range) {
            if (range.isOfOneKey()) {
                return RECORDS;
            }
            return range.hasRecords() ? KEYS_AND_RECORDS : KEYS;
        }

        List<Section> sections() {
            return switch (this) {
                case KEYS -> List.of(Section.NAMES);
                case RECORDS -> List.of(Section.RECORDS);
                case KEYS_AND_RECORDS -> List.of(Section.NAMES, Section.RECORDS);
            };
        }
    }

    /** Takes the positions in either order. */
    static Gap between(Scope scope, byte[] one, byte[] other, long sinceMillis) {
        return new Gap(scope, lower(one, other), higher(one, other), sinceMillis);
    }

    boolean isEmpty() {
        return Arrays.equals(from, to);
    }

    /** Whether the gaps overlap or adjoin. */
    boolean touches(Gap other) {
        return scope == other.scope
                && Arrays.compareUnsigned(from, other.to) <= 0
                && Arrays.compareUnsigned(other.from, to) <= 0;
    }

    Gap join(Gap touching) {
        return new Gap(
                scope,
                lower(from, touching.from),
                higher(to, touching.to),
                Math.max(sinceMillis, touching.sinceMillis));
    }

    /** Returns the parts below and above one of its names. Either may be empty. */
    List<Gap> without(byte[] name) {
        return List.of(
                new Gap(scope, from, name, sinceMillis),
                new Gap(scope, Direction.FORWARDS.after(name), to, sinceMillis));
    }

    byte[] end(Direction direction) {
        return direction == Direction.FORWARDS ? to : from;
    }

    int heapBytes() {
        return OVERHEAD_BYTES + from.length + to.length;
    }

    private static byte[] lower(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) <= 0 ? one : other;
    }

    private static byte[] higher(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) <= 0 ? other : one;
    }
}
