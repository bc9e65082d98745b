package dev.gramme.model.document.crdt;

import dev.gramme.model.document.JsonReader;
import dev.gramme.model.document.Leaf;
import dev.gramme.model.document.Numbers;
import dev.gramme.model.document.crdt.Part.Kind;
import dev.gramme.model.json.JsonValues;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The visible JSON of a {@link Field}. An object wins, then a set or list, then a counter, then the latest value. Equal
 * fields are shown alike, whatever the order of their parts.
 *
 * @param parts the one whose text is shown or incremented, or the elements of an array in their order
 */
record Shown(Field field, Type type, List<Part> parts) {
    enum Type {
        ABSENT,
        OBJECT,
        ELEMENTS,
        COUNTER,
        /** The text of one part, which may be an array. */
        TEXT
    }

    static Shown of(Field field) {
        // Most fields of a large document are single values, and each change shows them all.
        if (field.parts.size() == 1 && field.counter.isEmpty() && !field.hasFields()) {
            Part only = field.parts.getFirst();
            if (only.kind() == Kind.VALUE) {
                return new Shown(field, Type.TEXT, List.of(only));
            }
        }
        return field.hasFields() || field.has(Kind.OBJECT)
                ? new Shown(field, Type.OBJECT, List.of())
                : besideObject(field);
    }

    private static Shown besideObject(Field field) {
        Part latest = null;
        Part number = null;
        for (Part part : field.parts) {
            if (part.kind() == Kind.VALUE || part.kind() == Kind.ARRAY) {
                latest = later(latest, part);
                number = !field.counter.isEmpty() && Numbers.isCountable(part.text()) ? later(number, part) : number;
            }
        }
        if (isEditedByElement(field)) {
            return new Shown(field, Type.ELEMENTS, elements(field));
        }
        if (!field.counter.isEmpty()) {
            return new Shown(field, Type.COUNTER, number == null ? List.of() : List.of(number));
        }
        if (latest == null) {
            return new Shown(field, Type.ABSENT, List.of());
        }
        return latest.text().isEmpty()
                ? new Shown(field, Type.ELEMENTS, elements(field))
                : new Shown(field, Type.TEXT, List.of(latest));
    }

    private static Part later(@Nullable Part one, Part other) {
        return one == null || Part.ORDER.compare(one, other) < 0 ? other : one;
    }

    /** Whether the field has a set or a list, and not only arrays that are one value. */
    static boolean isEditedByElement(Field field) {
        for (Part part : field.parts) {
            if (switch (part.kind()) {
                case SET, LIST, ORDER, MEMBER, APPENDED -> true;
                case OBJECT, VALUE, ARRAY, ITEM -> false;
            }) {
                return true;
            }
        }
        return false;
    }

    /**
     * The latest array, then each member of the set once, then the appended elements, unless a PUT has ordered them.
     */
    static List<Part> elements(Field field) {
        field.split();
        Map<Kind, List<Part>> byKind = new EnumMap<>(Kind.class);
        field.parts.stream()
                .sorted(Part.ORDER)
                .forEach(part -> byKind.computeIfAbsent(part.kind(), first -> new ArrayList<>())
                        .add(part));
        List<Part> found = new ArrayList<>();
        if (!byKind.containsKey(Kind.SET) && byKind.get(Kind.ARRAY) instanceof List<Part> arrays) {
            byKind.getOrDefault(Kind.ITEM, List.of()).stream()
                    .filter(item -> item.dot().equals(arrays.getLast().dot()))
                    .forEach(found::add);
        }
        if (byKind.get(Kind.MEMBER) instanceof List<Part> members) {
            Set<Long> present = new HashSet<>();
            found.forEach(item -> present.add(item.hash()));
            members.stream().filter(member -> present.add(member.hash())).forEach(found::add);
        }
        found.addAll(byKind.getOrDefault(Kind.APPENDED, List.of()));
        return byKind.get(Kind.ORDER) instanceof List<Part> orders ? ordered(found, orders.getLast()) : found;
    }

    /** Elements that the order does not name, or that were written after it, follow the others. */
    private static List<Part> ordered(List<Part> elements, Part order) {
        Map<String, Deque<Part>> earlier = new HashMap<>();
        for (Part element : elements) {
            if (element.written().compareTo(order.written()) <= 0) {
                earlier.computeIfAbsent(name(element.hash()), first -> new ArrayDeque<>(1))
                        .add(element);
            }
        }
        Set<Part> ordered = new LinkedHashSet<>();
        for (String name : order.text().split(",", -1)) {
            if (earlier.get(name) instanceof Deque<Part> equal && !equal.isEmpty()) {
                ordered.add(equal.remove());
            }
        }
        ordered.addAll(elements);
        return List.copyOf(ordered);
    }

    /** Returns the text of an {@link Kind#ORDER}. It has hashes, so that it keeps no element that was removed. */
    static String orderOf(List<Long> hashes) {
        return hashes.stream().map(Shown::name).collect(Collectors.joining(","));
    }

    /** Equals {@code Long.toUnsignedString} in base 36, which would take a BigInteger for every second hash. */
    static String name(long hash) {
        int radix = Character.MAX_RADIX;
        return hash >= 0
                ? Long.toString(hash, radix)
                : Long.toString(Long.divideUnsigned(hash, radix), radix)
                        + Character.forDigit((int) Long.remainderUnsigned(hash, radix), radix);
    }

    boolean isArray() {
        return type == Type.ELEMENTS || (type == Type.TEXT && parts.getFirst().kind() == Kind.ARRAY);
    }

    /** Returns compact JSON; empty if the field is absent. */
    String json() {
        return write(new StringBuilder()).toString();
    }

    private StringBuilder write(StringBuilder json) {
        return switch (type) {
            case ABSENT -> json;
            case TEXT -> json.append(parts.getFirst().text());
            case COUNTER -> {
                BigDecimal base = parts.isEmpty()
                        ? BigDecimal.ZERO
                        : Numbers.parse(parts.getFirst().text());
                yield json.append(Numbers.text(base.add(field.counter.amount())));
            }
            case ELEMENTS -> {
                int first = json.append('[').length();
                parts.forEach(element ->
                        json.append(json.length() == first ? "" : ",").append(element.text()));
                yield json.append(']');
            }
            case OBJECT -> {
                int first = json.append('{').length();
                field.children().forEach((name, child) -> {
                    Shown shown = of(child);
                    if (shown.type != Type.ABSENT) {
                        JsonReader.writeText(name, json.append(json.length() == first ? "" : ","));
                        shown.write(json.append(':'));
                    }
                });
                yield json.append('}');
            }
        };
    }

    /** Returns what concurrent changes have written to this field and is not shown, the latest value first. */
    List<String> hidden() {
        Shown own = type == Type.OBJECT ? besideObject(field) : this;
        List<String> all = new ArrayList<>(List.of(own.json()));
        if (own.type == Type.ELEMENTS && !field.counter.isEmpty()) {
            all.add(Numbers.text(field.counter.amount()));
        }
        List<Part> values = field.parts.stream()
                .filter(part -> part.kind() == Kind.VALUE || part.kind() == Kind.ARRAY)
                .sorted(Part.ORDER.reversed())
                .collect(Collectors.toCollection(ArrayList::new));
        if (own.type != Type.ELEMENTS) {
            values.removeAll(own.parts);
        } else if (!field.has(Kind.SET)) {
            // The elements of the latest array are shown.
            values.stream()
                    .filter(part -> part.kind() == Kind.ARRAY)
                    .findFirst()
                    .ifPresent(values::remove);
        }
        values.forEach(value -> all.add(value.text().isEmpty() ? itemsOf(value) : value.text()));
        Set<String> listed =
                new HashSet<>(List.of("", Leaf.EMPTY_ARRAY, type == Type.OBJECT ? "{}" : JsonValues.identity(json())));
        return all.stream()
                .filter(text -> listed.add(JsonValues.identity(text)))
                .toList();
    }

    private String itemsOf(Part array) {
        return field.parts.stream()
                .filter(part -> part.kind() == Kind.ITEM && part.dot().equals(array.dot()))
                .sorted(Part.ORDER)
                .map(Part::text)
                .collect(Collectors.joining(",", "[", "]"));
    }
}
