package dev.gramme.client.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries a function's changes over to the stored JSON, by a three-way merge. Its inputs are the <i>stored</i> text,
 * and what the application's class writes <i>before</i> and <i>after</i> the function. Where the last two agree, the
 * stored text stays, with all that the class drops, rounds or reformats.
 *
 * <p>For example, a class that knows only {@code left} reads <code>{"left":4,"note":"x"}</code>. It writes
 * <code>{"left":4}</code> before the function and <code>{"left":5}</code> after it, so the result is
 * <code>{"left":5,"note":"x"}</code>.
 */
public final class Rewrite {
    private final Mapping mapping;
    private final boolean keepsStoredOrder;
    private final JsonText root;
    /** The stored form of each part of {@link #root}. A default value has none. */
    private final Map<JsonText, JsonText> storedOf = new IdentityHashMap<>();
    /** The inverse. A part that the class does not read has none, and a set may read several elements as one. */
    private final Map<JsonText, JsonText> beforeOf = new IdentityHashMap<>();
    /** Finds the parts that the function has moved. */
    private final Map<Object, List<JsonText>> beforeBySource = new IdentityHashMap<>();

    /**
     * @param keepsStoredOrder false if arrays must have just the function's elements, in its order
     */
    public Rewrite(JsonText stored, JsonText before, Mapping mapping, boolean keepsStoredOrder) {
        this.mapping = mapping;
        this.keepsStoredOrder = keepsStoredOrder;
        this.root = before;
        link(stored, before);
    }

    private void link(JsonText stored, JsonText before) {
        beforeOf.put(stored, before);
        if (storedOf.putIfAbsent(before, stored) != null) {
            return;
        }
        // Empty collections are often shared constants, which say nothing about a move.
        if (before.source() != null
                && before.fields().size() + before.elements().size() > 0) {
            beforeBySource
                    .computeIfAbsent(before.source(), first -> new ArrayList<>())
                    .add(before);
        }
        stored.fields().forEach((name, value) -> {
            JsonText read = before.fields().get(writtenName(before, name));
            if (read != null) {
                link(value, read);
            }
        });
        if (stored.isArray() && before.isArray()) {
            int[] readAs = ElementPairs.ofReading(stored, before, mapping);
            for (int i = 0; i < readAs.length; i++) {
                if (readAs[i] != ElementPairs.NONE) {
                    link(stored.elements().get(i), before.elements().get(readAs[i]));
                }
            }
        }
    }

    /** A stored field may have an alias of its property, which must not survive next to the changed property. */
    private String writtenName(JsonText before, String storedName) {
        Class<?> bean = beanClass(before);
        return bean == null || before.fields().containsKey(storedName)
                ? storedName
                : mapping.writtenName(bean, storedName);
    }

    private static @Nullable Class<?> beanClass(JsonText json) {
        Object source = json.source();
        return source == null || !json.isObject() || source instanceof Map || source instanceof JsonNode
                ? null
                : source.getClass();
    }

    /** Returns the JSON to store. */
    public String to(JsonText after) {
        return write(root, after);
    }

    /** @param replaced the part that was in this place; null if there was none */
    private String write(@Nullable JsonText replaced, JsonText after) {
        List<JsonText> moved = beforeBySource.getOrDefault(after.source(), List.of());
        JsonText before = moved.size() == 1 ? moved.get(0) : replaced;
        JsonText stored = storedOf.get(before);
        if (before != null && stored != null) {
            if (before.equals(after) && (keepsStoredOrder || after.isScalar())) {
                return stored.text();
            }
            if (stored.isObject() && before.isObject() && after.isObject() && !isOtherSubtype(before, after)) {
                return writeObject(stored, before, after);
            }
            if (stored.isArray() && before.isArray() && after.isArray()) {
                return writeArray(stored, before, after);
            }
        }
        return writeNew(after);
    }

    private static boolean isOtherSubtype(JsonText before, JsonText after) {
        Class<?> was = beanClass(before);
        Class<?> is = beanClass(after);
        return was != null && is != null && !was.isAssignableFrom(is) && !is.isAssignableFrom(was);
    }

    /** A new part may still contain moved ones. */
    private String writeNew(JsonText after) {
        if (after.isObject()) {
            Map<String, String> fields = new LinkedHashMap<>();
            after.fields().forEach((name, value) -> fields.put(name, write(null, value)));
            return JsonText.object(fields);
        }
        return after.isArray()
                ? JsonText.array(
                        after.elements().stream().map(each -> write(null, each)).toList())
                : after.text();
    }

    private String writeObject(JsonText stored, JsonText before, JsonText after) {
        Map<String, String> fields = new LinkedHashMap<>();
        // The keys of a map may be read in one form and written in another, such as "01" and "1".
        boolean hasOtherKeys = before.source() instanceof Map
                && !stored.fields().keySet().containsAll(before.fields().keySet());
        stored.fields().forEach((storedName, value) -> {
            String name = writtenName(before, storedName);
            JsonText was = before.fields().get(name);
            JsonText is = after.fields().get(name);
            if (is != null && !(is.equals(was) && keepsStoredOrder)) {
                fields.put(name, write(was, is));
            } else if (is != null || (was == null && !hasOtherKeys)) {
                fields.put(storedName, value.text());
            }
        });
        after.fields().forEach((name, is) -> {
            JsonText was = before.fields().get(name);
            if (!fields.containsKey(name) && (hasOtherKeys || !is.equals(was))) {
                fields.put(name, write(was, is));
            }
        });
        return JsonText.object(fields);
    }

    private String writeArray(JsonText stored, JsonText before, JsonText after) {
        int[] origins = ElementPairs.ofChange(before, after);
        // If an element's stored form was not found, it is among those that seem unread, and must not appear twice.
        boolean keepsStored = keepsStoredOrder && before.elements().stream().allMatch(storedOf::containsKey);
        boolean isUnordered = before.source() instanceof Set && !(before.source() instanceof LinkedHashSet);
        Map<JsonText, JsonText> inPlace = new IdentityHashMap<>();
        List<String> elements = new ArrayList<>();
        for (int i = 0; i < origins.length; i++) {
            JsonText was =
                    origins[i] == ElementPairs.NONE ? null : before.elements().get(origins[i]);
            if (was != null && keepsStored && isUnordered) {
                inPlace.put(was, after.elements().get(i));
            } else {
                elements.add(write(was, after.elements().get(i)));
            }
        }
        if (keepsStored) {
            elements.addAll(0, keptElements(stored, inPlace));
        }
        return JsonText.array(elements);
    }

    /** Returns, in their stored order, the elements that the class has not read and those that a set still has. */
    private List<String> keptElements(JsonText stored, Map<JsonText, JsonText> afterOf) {
        List<String> kept = new ArrayList<>();
        for (JsonText element : stored.elements()) {
            JsonText was = beforeOf.get(element);
            JsonText is = afterOf.get(was);
            if (was == null || was.equals(is)) {
                kept.add(element.text());
            } else if (is != null) {
                kept.add(new Rewrite(element, was, mapping, true).to(is));
            }
        }
        return kept;
    }

    /**
     * Joins the rewrites of two siblings, which differ only in what the class does not know. As in a bucket that merges
     * documents, an array of distinct strings is a set, and of other values the later one wins.
     *
     * @param after the function's result in this place; null where the class has no field
     */
    public static String union(JsonText earlier, JsonText later, @Nullable JsonText after) {
        if (earlier.isObject() && later.isObject()) {
            Map<String, String> fields = new LinkedHashMap<>();
            earlier.fields().forEach((name, value) -> fields.put(name, value.text()));
            later.fields().forEach((name, value) -> {
                JsonText other = earlier.fields().get(name);
                fields.put(
                        name,
                        other == null
                                ? value.text()
                                : union(
                                        other,
                                        value,
                                        after == null ? null : after.fields().get(name)));
            });
            return JsonText.object(fields);
        }
        if (after != null && after.isArray()) {
            return JsonText.array(IntStream.range(0, after.elements().size())
                    .mapToObj(i -> union(
                            earlier.elements().get(i),
                            later.elements().get(i),
                            after.elements().get(i)))
                    .toList());
        }
        if (after == null && isSet(earlier) && isSet(later)) {
            return JsonText.array(Stream.concat(earlier.elements().stream(), later.elements().stream())
                    .distinct()
                    .map(JsonText::text)
                    .toList());
        }
        return (later.equals(after) ? earlier : later).text();
    }

    private static boolean isSet(JsonText json) {
        return json.isArray()
                && json.elements().stream()
                                .filter(JsonText::isString)
                                .distinct()
                                .count()
                        == json.elements().size();
    }
}
