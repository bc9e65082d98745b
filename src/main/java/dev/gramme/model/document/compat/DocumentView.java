package dev.gramme.model.document.compat;

import dev.gramme.model.document.JsonReader;
import dev.gramme.model.document.Leaf;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns the parts and tallies of a {@link Document} back into the JSON that readers see. It groups those that are not
 * removed by path, and a {@link FieldView} decides what each path shows. An object needs no entry of its own: it
 * follows from the paths of its fields.
 *
 * <p>A path is the names of the enclosing fields, each after a zero character, so in sorted order a field comes
 * directly before all that lies within it.
 */
final class DocumentView {
    /** By path. A path without an entry may still have fields within it. */
    private final NavigableMap<String, FieldView> fields = new TreeMap<>();

    DocumentView(List<Part> parts, List<Tally> tallies) {
        FieldView field = new FieldView();
        String path = null;
        for (Part part : parts) {
            if (part.isLive()) {
                if (!part.leaf().path().equals(path)) {
                    path = part.leaf().path();
                    field = fields.computeIfAbsent(path, p -> new FieldView());
                }
                field.add(part);
            }
        }
        for (Tally tally : tallies) {
            if (tally.isLive()) {
                fields.computeIfAbsent(tally.path(), p -> new FieldView()).add(tally);
            }
        }
    }

    @Nullable
    FieldView at(String path) {
        return fields.get(path);
    }

    boolean hasFieldsWithin(String path) {
        String next = fields.higherKey(path);
        return next != null && Leaf.isWithin(next, path);
    }

    boolean isObject(String path) {
        FieldView field = at(path);
        return hasFieldsWithin(path) || field != null && field.isObjectMarker();
    }

    /** Says what kind of JSON is shown at this path. */
    String kindOf(String path) {
        FieldView field = at(path);
        if (field == null || isObject(path)) {
            return "an object";
        }
        return switch (field.text().charAt(0)) {
            case '[' -> "an array";
            case '"' -> "a text";
            case 't', 'f' -> "true or false";
            case 'n' -> "null";
            default -> "a number";
        };
    }

    /** Returns the whole document as JSON; empty if there is none. */
    String toJson() {
        return toJson(new ShownTexts());
    }

    /** Returns the path of the array into which this path leads; null if it leads into none. */
    @Nullable
    String arrayAround(String path) {
        for (int end = path.lastIndexOf(Leaf.SEPARATOR); end >= 0; end = path.lastIndexOf(Leaf.SEPARATOR, end - 1)) {
            String parent = path.substring(0, end);
            FieldView field = at(parent);
            if (field != null) {
                // Concurrent changes may have written both an array and fields at this path. Readers then see the
                // fields, so the path leads into an object.
                return !hasFieldsWithin(parent) && field.text().startsWith("[") ? parent : null;
            }
        }
        return null;
    }

    /** @param shown is filled with the texts of parts that the JSON contains */
    String toJson(ShownTexts shown) {
        StringBuilder json = new StringBuilder(64 + 32 * fields.size());
        if (!fields.isEmpty()) {
            write("", fields, json, shown);
        }
        return json.toString();
    }

    /** @param within the field at {@code path}, if it has an entry, and those within it; not empty */
    private static void write(String path, SortedMap<String, FieldView> within, StringBuilder json, ShownTexts shown) {
        FieldView field = within.get(path);
        if (field != null && within.lastKey().equals(path)) {
            field.write(json, shown);
            return;
        }
        json.append('{');
        String rest = Leaf.within(path, "");
        SortedMap<String, FieldView> left = within.tailMap(rest);
        String separator = "";
        while (!left.isEmpty()) {
            String next = left.firstKey();
            int end = next.indexOf(Leaf.SEPARATOR, rest.length());
            String child = end < 0 ? next : next.substring(0, end);
            json.append(separator);
            separator = ",";
            JsonReader.writeText(child.substring(rest.length()), json);
            json.append(':');
            // No other path lies between the field and the last one within it.
            String after = Leaf.endOf(child);
            write(child, left.headMap(after), json, shown);
            left = left.tailMap(after);
        }
        json.append('}');
    }

    /** Returns the values that are not shown, because a concurrent change has written a later one. */
    SortedMap<String, List<String>> conflicts() {
        SortedMap<String, List<String>> conflicts = new TreeMap<>();
        fields.forEach((path, field) -> {
            List<String> others = field.others(hasFieldsWithin(path));
            if (!others.isEmpty()) {
                conflicts.put(Leaf.pointer(path), others);
            }
        });
        return conflicts;
    }

    /**
     * The offsets of the texts in the JSON, which save {@link DocumentEncoder} from storing each value twice.
     * It asks part by part, in nearly the same order. A text that is out of order is not found, and is stored again.
     */
    static final class ShownTexts {
        private static final int NOT_FOUND = -1;

        private String[] texts = new String[16];
        private int[] offsets = new int[16];
        private int size;
        private int next;

        void add(String text, int offset) {
            if (size == offsets.length) {
                texts = Arrays.copyOf(texts, 2 * size);
                offsets = Arrays.copyOf(offsets, 2 * size);
            }
            texts[size] = text;
            offsets[size++] = offset;
        }

        /**
         * Returns the offset of a text if it is the very next one that is shown, else a negative number. The view has
         * noted each part's own string, so comparing references suffices.
         */
        @SuppressWarnings("ReferenceEquality")
        int next(String text) {
            return next < size && texts[next] == text ? offsets[next++] : NOT_FOUND;
        }
    }
}
