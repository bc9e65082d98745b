package dev.gramme.model.bucket;

import dev.gramme.model.json.JsonPointers;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The definition of a secondary index, which finds the values of a bucket by a field of their JSON. For example, the
 * fields {@code /customer} and {@code /due} find the orders of a customer, sorted by date. The package
 * {@code protocol.index} maintains the entries.
 *
 * @param fields JSON Pointers: that of the field by which values are found, and maybe that of one which orders them.
 *     The first may have steps {@link #EACH}
 * @param createdTime the time of the bucket's properties that began the index; 0 until they are set. An index that is
 *     dropped and added again has another one, and so other entries
 * @param isBuilt whether a node has seen that all values from before the index have the entries that queries
 *     read. It stays true
 */
public record Index(String name, List<String> fields, long createdTime, boolean isBuilt, TimeOrder timeOrder) {
    public static final int MAX_POINTER_BYTES = 1_024;

    /**
     * A step that leads to each element of an array. It is invalid in a JSON Pointer, so it names no field, and a
     * version that does not know it refuses the index.
     */
    public static final String EACH = "/~*";

    /**
     * Joins the pointers of a composite field, which only the index of a table has. It is invalid in a JSON Pointer
     * too.
     */
    public static final String AND = "/~&";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern WHOLE_EACH = Pattern.compile(Pattern.quote(EACH) + "(?=/|\\z)");

    public Index {
        fields = List.copyOf(fields);
    }

    public Index(String name, List<String> fields, long createdTime, boolean isBuilt) {
        this(name, fields, createdTime, isBuilt, TimeOrder.TEXT);
    }

    /** An index that a client asks for. */
    public static Index of(String name, List<String> fields) {
        return new Index(name, fields, 0, false);
    }

    public boolean isOrdered() {
        return fields.size() == 2;
    }

    /** Whether values are found by each element of an array. */
    public boolean isOverArray() {
        return !fields.isEmpty() && fields.getFirst().contains(EACH);
    }

    public boolean isComposite() {
        return fields.stream().anyMatch(field -> field.contains(AND));
    }

    /** Returns the pointers of a field: several if it is composite. */
    public static List<String> pointersOf(String field) {
        return field.contains(AND) ? List.of(field.split(AND, -1)) : List.of(field);
    }

    public Index built() {
        return new Index(name, fields, createdTime, true, timeOrder);
    }

    /** Whether the entries that queries read have their times in the order of instants. */
    public boolean sortsInstants() {
        return timeOrder.compareTo(TimeOrder.REBUILT) >= 0;
    }

    public Index with(TimeOrder other) {
        return new Index(name, fields, createdTime, isBuilt, other);
    }

    /** Returns one index for each set of entries that writes must update: two during a rebuild, the old one first. */
    public List<Index> maintained() {
        return switch (timeOrder) {
            case TEXT, INSTANTS -> List.of(this);
            case REBUILDING, REBUILT ->
                List.of(
                        with(TimeOrder.TEXT),
                        new Index(name, fields, createdTime, timeOrder == TimeOrder.REBUILT, TimeOrder.INSTANTS));
        };
    }

    /** Returns this index as it begins again at {@code time}. It has no old entries that could serve meanwhile. */
    Index begunAnew(long time) {
        return new Index(name, fields, time, false, timeOrder == TimeOrder.TEXT ? timeOrder : TimeOrder.INSTANTS);
    }

    /** Adds the progress that another node knows of the index with the same name and creation time. */
    Index knowing(Index same) {
        Index further = timeOrder.compareTo(same.timeOrder) >= 0 ? this : same;
        // That the old entries are complete says nothing about the new ones.
        boolean isKnownBuilt = sortsInstants() == same.sortsInstants() ? isBuilt || same.isBuilt : further.isBuilt;
        return new Index(name, fields, createdTime, isKnownBuilt, further.timeOrder);
    }

    /** Returns why the index is invalid, as text for the client; empty if it is valid. */
    Optional<Rejection> rejection(boolean isOfTable) {
        if (!NAME.matcher(name).matches()) {
            return Rejection.of(
                    "an index's name has 1 to 64 letters, digits, dots, dashes or underscores, not '" + name + "'");
        }
        if (fields.isEmpty() || fields.size() > 2) {
            return Rejection.of("the index " + name + " must name one field or two, such as [\"/customer\",\"/due\"]");
        }
        for (String field : isOfTable
                ? fields.stream().flatMap(each -> pointersOf(each).stream()).toList()
                : fields) {
            if (Bytes.utf8(field).size() > MAX_POINTER_BYTES) {
                return Rejection.of("a field of the index " + name + " has more than " + MAX_POINTER_BYTES + " bytes");
            }
            String pointer = WHOLE_EACH.matcher(field).replaceAll("/0");
            if (field.isEmpty() || JsonPointers.rejection(pointer).isPresent()) {
                return Rejection.of("the field '" + field + "' of the index " + name
                        + " is not a JSON Pointer: write a slash before"
                        + " each name, as in /address/city, and within a name ~0 for ~ and ~1 for /. The step ~*"
                        + " stands for each element of an array, as in /tags/~*");
            }
        }
        if (isOrdered() && fields.getLast().contains(EACH)) {
            return Rejection.of(
                    "the second field of the index " + name + " sorts the values, so it can't have the step ~*");
        }
        return Optional.empty();
    }
}
