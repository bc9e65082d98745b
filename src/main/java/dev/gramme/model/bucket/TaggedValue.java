package dev.gramme.model.bucket;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The stored form of a property with a {@link PropertySlot.Tagged} slot. It can be decoded and merged without its
 * declaration, so catalogues converge even if a node does not know the tag.
 *
 * @param time the hybrid logical time at which it was set
 * @param text its JSON value, without quotes
 */
public record TaggedValue(int tag, long time, String text) {
    private static final BinaryOperator<TaggedValue> LATER =
            BinaryOperator.maxBy(Comparator.comparingLong(TaggedValue::time).thenComparing(TaggedValue::text));

    /** Returns the later value of each tag, in the order of the tags. */
    static List<TaggedValue> merge(List<TaggedValue> some, List<TaggedValue> others) {
        SortedMap<Integer, TaggedValue> byTag = new TreeMap<>();
        Stream.concat(some.stream(), others.stream()).forEach(value -> byTag.merge(value.tag, value, LATER));
        return List.copyOf(byTag.values());
    }

    TaggedValue at(long changed) {
        return new TaggedValue(tag, changed, text);
    }
}
