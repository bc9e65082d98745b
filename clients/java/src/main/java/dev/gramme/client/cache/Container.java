package dev.gramme.client.cache;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The collections and wrappers of the JDK that an entry holds. Each comes back with its elements in the same order. */
enum Container {
    LIST,
    LINKED_LIST,
    DEQUE,
    UNMODIFIABLE_LIST,
    SET,
    SORTED_SET,
    ENUM_SET,
    UNMODIFIABLE_SET,
    MAP,
    SORTED_MAP,
    ENUM_MAP,
    CONCURRENT_MAP,
    UNMODIFIABLE_MAP,
    ENTRY,
    OPTIONAL,
    OPTIONAL_INT,
    OPTIONAL_LONG,
    OPTIONAL_DOUBLE;

    private static final Pattern UNMODIFIABLE =
            Pattern.compile("java\\.util\\.(ImmutableCollections\\$|Collections\\$(Unmodifiable|Empty|Singleton)).*");

    /** Returns null for other classes, and for a collection with a comparator, which is code. */
    static @Nullable Container of(Object value) {
        return switch (value.getClass().getName()) {
            case "java.util.ArrayList", "java.util.ArrayList$SubList", "java.util.Arrays$ArrayList" -> LIST;
            case "java.util.LinkedList" -> LINKED_LIST;
            case "java.util.ArrayDeque" -> DEQUE;
            case "java.util.HashSet", "java.util.LinkedHashSet", "java.util.HashMap$KeySet" -> SET;
            case "java.util.TreeSet" -> ((TreeSet<?>) value).comparator() == null ? SORTED_SET : null;
            case "java.util.RegularEnumSet", "java.util.JumboEnumSet" -> ENUM_SET;
            case "java.util.HashMap", "java.util.LinkedHashMap" -> MAP;
            case "java.util.TreeMap" -> ((TreeMap<?, ?>) value).comparator() == null ? SORTED_MAP : null;
            case "java.util.EnumMap" -> ENUM_MAP;
            case "java.util.concurrent.ConcurrentHashMap" -> CONCURRENT_MAP;
            case "java.util.KeyValueHolder" -> ENTRY;
            case "java.util.Optional" -> OPTIONAL;
            case "java.util.OptionalInt" -> OPTIONAL_INT;
            case "java.util.OptionalLong" -> OPTIONAL_LONG;
            case "java.util.OptionalDouble" -> OPTIONAL_DOUBLE;
            default -> UNMODIFIABLE.matcher(value.getClass().getName()).matches() ? unmodifiable(value) : null;
        };
    }

    private static @Nullable Container unmodifiable(Object value) {
        if (value instanceof SortedSet || value instanceof SortedMap || hidesComparator(value)) {
            return null;
        }
        if (value instanceof Collection) {
            return value instanceof Set ? UNMODIFIABLE_SET : UNMODIFIABLE_LIST;
        }
        return value instanceof Map ? UNMODIFIABLE_MAP : null;
    }

    /** A view of a map that ignores case, as for HTTP headers, shows that only in its spliterator. */
    private static boolean hidesComparator(Object view) {
        Object keys = view instanceof Map<?, ?> map ? map.keySet() : view;
        return keys instanceof Set<?> set
                && set.spliterator().hasCharacteristics(Spliterator.SORTED)
                && set.spliterator().getComparator() != null;
    }

    /** In a map, keys and values alternate. An EnumSet begins with its complement, so an empty one keeps its class. */
    Stream<?> parts(Object value) {
        return switch (this) {
            case LIST, LINKED_LIST, DEQUE, UNMODIFIABLE_LIST, SET, SORTED_SET, UNMODIFIABLE_SET ->
                ((Collection<?>) value).stream();
            case ENUM_SET ->
                Stream.of(List.copyOf(EnumSet.complementOf((EnumSet<?>) value)), List.copyOf((EnumSet<?>) value));
            case MAP, SORTED_MAP, ENUM_MAP, CONCURRENT_MAP, UNMODIFIABLE_MAP ->
                ((Map<?, ?>) value).entrySet().stream().flatMap(ENTRY::parts);
            case ENTRY -> Stream.of(((Map.Entry<?, ?>) value).getKey(), ((Map.Entry<?, ?>) value).getValue());
            case OPTIONAL -> ((Optional<?>) value).stream();
            case OPTIONAL_INT -> ((OptionalInt) value).stream().boxed();
            case OPTIONAL_LONG -> ((OptionalLong) value).stream().boxed();
            case OPTIONAL_DOUBLE -> ((OptionalDouble) value).stream().boxed();
        };
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // The parts have the classes that they had in the original.
    Object build(List<?> parts) {
        return switch (this) {
            case LIST -> parts;
            case LINKED_LIST -> new LinkedList<>(parts);
            case DEQUE -> new ArrayDeque<>(parts);
            case UNMODIFIABLE_LIST -> Collections.unmodifiableList(parts);
            case SET -> new LinkedHashSet<>(parts);
            case SORTED_SET -> new TreeSet<>(parts);
            case ENUM_SET ->
                ((List) parts.get(1)).isEmpty()
                        ? EnumSet.complementOf(EnumSet.copyOf((List) parts.get(0)))
                        : EnumSet.copyOf((List) parts.get(1));
            case UNMODIFIABLE_SET -> Collections.unmodifiableSet(new LinkedHashSet<>(parts));
            case MAP -> pairs(parts);
            case SORTED_MAP -> new TreeMap<>(pairs(parts));
            case ENUM_MAP -> new EnumMap(pairs(parts));
            case CONCURRENT_MAP -> new ConcurrentHashMap<>(pairs(parts));
            case UNMODIFIABLE_MAP -> Collections.unmodifiableMap(pairs(parts));
            case ENTRY -> Map.entry(parts.get(0), parts.get(1));
            case OPTIONAL -> parts.stream().findFirst();
            case OPTIONAL_INT -> parts.stream().mapToInt(Integer.class::cast).findFirst();
            case OPTIONAL_LONG -> parts.stream().mapToLong(Long.class::cast).findFirst();
            case OPTIONAL_DOUBLE ->
                parts.stream().mapToDouble(Double.class::cast).findFirst();
        };
    }

    private static Map<Object, Object> pairs(List<?> parts) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < parts.size(); i += 2) {
            map.put(parts.get(i), parts.get(i + 1));
        }
        return map;
    }
}
