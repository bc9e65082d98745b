package dev.gramme.client.cache;

import dev.gramme.client.values.Fields;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicReference;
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
    VECTOR,
    STACK,
    COPY_ON_WRITE_LIST,
    COPY_ON_WRITE_SET,
    CONCURRENT_QUEUE,
    CONCURRENT_SET,
    HASHTABLE,
    PROPERTIES,
    MUTABLE_ENTRY,
    IMMUTABLE_ENTRY,
    REFERENCE,
    ENTRY,
    OPTIONAL,
    OPTIONAL_INT,
    OPTIONAL_LONG,
    OPTIONAL_DOUBLE;

    private static final Pattern UNMODIFIABLE =
            Pattern.compile("java\\.util\\.(ImmutableCollections\\$|Collections\\$(Unmodifiable|Empty|Singleton)).*");

    /** Returns null for other classes, and for those of a {@link SortedContainer}. */
    static @Nullable Container of(Object value) {
        return switch (value.getClass().getName()) {
            case "java.util.ArrayList",
                    "java.util.ArrayList$SubList",
                    "java.util.Arrays$ArrayList",
                    "java.util.HashMap$Values",
                    "java.util.LinkedHashMap$LinkedValues",
                    "java.util.TreeMap$Values",
                    "java.util.concurrent.ConcurrentHashMap$ValuesView" -> LIST;
            case "java.util.LinkedList" -> LINKED_LIST;
            case "java.util.ArrayDeque" -> DEQUE;
            case "java.util.HashSet",
                    "java.util.LinkedHashSet",
                    "java.util.HashMap$KeySet",
                    "java.util.LinkedHashMap$LinkedKeySet" -> SET;
            case "java.util.TreeSet" -> ((TreeSet<?>) value).comparator() == null ? SORTED_SET : null;
            case "java.util.RegularEnumSet", "java.util.JumboEnumSet" -> ENUM_SET;
            case "java.util.HashMap", "java.util.LinkedHashMap" -> MAP;
            case "java.util.TreeMap" -> ((TreeMap<?, ?>) value).comparator() == null ? SORTED_MAP : null;
            case "java.util.EnumMap" -> ENUM_MAP;
            case "java.util.concurrent.ConcurrentHashMap" -> CONCURRENT_MAP;
            case "java.util.Vector", "java.util.Collections$SynchronizedRandomAccessList" -> VECTOR;
            case "java.util.Stack" -> STACK;
            case "java.util.concurrent.CopyOnWriteArrayList" -> COPY_ON_WRITE_LIST;
            case "java.util.concurrent.CopyOnWriteArraySet" -> COPY_ON_WRITE_SET;
            case "java.util.concurrent.ConcurrentLinkedQueue" -> CONCURRENT_QUEUE;
            case "java.util.concurrent.ConcurrentHashMap$KeySetView" -> CONCURRENT_SET;
            case "java.util.Hashtable" -> HASHTABLE;
            case "java.util.Properties" -> hasDefaults((Properties) value) ? null : PROPERTIES;
            case "java.util.AbstractMap$SimpleEntry" -> MUTABLE_ENTRY;
            case "java.util.AbstractMap$SimpleImmutableEntry" -> IMMUTABLE_ENTRY;
            case "java.util.concurrent.atomic.AtomicReference" -> REFERENCE;
            case "java.util.KeyValueHolder" -> ENTRY;
            case "java.util.Optional" -> OPTIONAL;
            case "java.util.OptionalInt" -> OPTIONAL_INT;
            case "java.util.OptionalLong" -> OPTIONAL_LONG;
            case "java.util.OptionalDouble" -> OPTIONAL_DOUBLE;
            default -> SortedContainer.of(value) == null ? ofView(value) : null;
        };
    }

    private static boolean hasDefaults(Properties properties) {
        return !properties.keySet().containsAll(properties.stringPropertyNames());
    }

    private static @Nullable Container ofView(Object value) {
        if (isLoadedByHibernate(value)) {
            return value instanceof Map ? MAP : value instanceof Set ? SET : LIST;
        }
        if (!isUnmodifiable(value)) {
            return null;
        }
        if (value instanceof Collection) {
            return value instanceof Set ? UNMODIFIABLE_SET : UNMODIFIABLE_LIST;
        }
        return value instanceof Map ? UNMODIFIABLE_MAP : null;
    }

    static boolean isUnmodifiable(Object value) {
        return UNMODIFIABLE.matcher(value.getClass().getName()).matches();
    }

    /** Such a collection comes back as a plain one. Loading a lazy one here could pull in the whole database. */
    static boolean isLoadedByHibernate(Object value) {
        if (!(value instanceof Collection || value instanceof Map) || Fields.isOfJdk(value.getClass())) {
            return false;
        }
        try {
            if (Boolean.TRUE.equals(
                    Fields.opened(value.getClass().getMethod("wasInitialized")).invoke(value))) {
                return true;
            }
        } catch (ReflectiveOperationException ofAnotherLibrary) {
            return false;
        }
        throw new IllegalArgumentException("it contains a lazy collection that has not been loaded");
    }

    /** In a map, keys and values alternate. An EnumSet begins with its complement, so an empty one keeps its class. */
    Stream<?> parts(Object value) {
        return switch (this) {
            case LIST,
                    LINKED_LIST,
                    DEQUE,
                    UNMODIFIABLE_LIST,
                    SET,
                    SORTED_SET,
                    UNMODIFIABLE_SET,
                    VECTOR,
                    STACK,
                    COPY_ON_WRITE_LIST,
                    COPY_ON_WRITE_SET,
                    CONCURRENT_QUEUE,
                    CONCURRENT_SET -> ((Collection<?>) value).stream();
            case ENUM_SET ->
                Stream.of(List.copyOf(EnumSet.complementOf((EnumSet<?>) value)), List.copyOf((EnumSet<?>) value));
            case MAP, SORTED_MAP, ENUM_MAP, CONCURRENT_MAP, UNMODIFIABLE_MAP, HASHTABLE, PROPERTIES ->
                ((Map<?, ?>) value).entrySet().stream().flatMap(ENTRY::parts);
            case REFERENCE -> Stream.ofNullable(((AtomicReference<?>) value).get());
            case ENTRY, MUTABLE_ENTRY, IMMUTABLE_ENTRY ->
                Stream.of(((Map.Entry<?, ?>) value).getKey(), ((Map.Entry<?, ?>) value).getValue());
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
            case VECTOR -> new Vector<>(parts);
            case STACK -> filled(new Stack<>(), parts);
            case COPY_ON_WRITE_LIST -> new CopyOnWriteArrayList<>(parts);
            case COPY_ON_WRITE_SET -> new CopyOnWriteArraySet<>(parts);
            case CONCURRENT_QUEUE -> new ConcurrentLinkedQueue<>(parts);
            case CONCURRENT_SET -> filled(ConcurrentHashMap.newKeySet(), parts);
            case HASHTABLE -> pairs(new Hashtable<>(), parts);
            case PROPERTIES -> pairs(new Properties(), parts);
            case MUTABLE_ENTRY -> new AbstractMap.SimpleEntry<>(parts.get(0), parts.get(1));
            case IMMUTABLE_ENTRY -> new AbstractMap.SimpleImmutableEntry<>(parts.get(0), parts.get(1));
            case REFERENCE -> parts.isEmpty() ? new AtomicReference<>() : new AtomicReference<>(parts.get(0));
            case ENTRY -> Map.entry(parts.get(0), parts.get(1));
            case OPTIONAL -> parts.stream().findFirst();
            case OPTIONAL_INT -> parts.stream().mapToInt(Integer.class::cast).findFirst();
            case OPTIONAL_LONG -> parts.stream().mapToLong(Long.class::cast).findFirst();
            case OPTIONAL_DOUBLE ->
                parts.stream().mapToDouble(Double.class::cast).findFirst();
        };
    }

    private static Map<Object, Object> pairs(List<?> parts) {
        return pairs(new LinkedHashMap<>(), parts);
    }

    static <M extends Map<Object, Object>> M pairs(M map, List<?> parts) {
        for (int i = 0; i < parts.size(); i += 2) {
            map.put(parts.get(i), parts.get(i + 1));
        }
        return map;
    }

    static <C extends Collection<Object>> C filled(C collection, List<?> parts) {
        collection.addAll(parts);
        return collection;
    }
}
