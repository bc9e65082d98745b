package dev.gramme.client.cache;

import dev.gramme.client.values.Fields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** The sorted collections that an entry holds. The first part of each is its comparator, or null. */
enum SortedContainer {
    SET,
    UNMODIFIABLE_SET,
    CONCURRENT_SET,
    MAP,
    UNMODIFIABLE_MAP,
    CONCURRENT_MAP,
    QUEUE;

    static @Nullable SortedContainer of(Object value) {
        if (!Fields.isOfJdk(value.getClass()) && !Container.isLoadedByHibernate(value)) {
            return null;
        }
        if (value instanceof PriorityQueue) {
            return QUEUE;
        }
        if (!(value instanceof SortedSet || value instanceof SortedMap) && comparator(value) == null) {
            return null;
        }
        if (Container.isUnmodifiable(value)) {
            return value instanceof Map ? UNMODIFIABLE_MAP : UNMODIFIABLE_SET;
        }
        if (value instanceof Map) {
            return value instanceof ConcurrentNavigableMap ? CONCURRENT_MAP : MAP;
        }
        return value instanceof ConcurrentSkipListSet ? CONCURRENT_SET : SET;
    }

    private static @Nullable Comparator<?> comparator(Object value) {
        if (value instanceof PriorityQueue<?> queue) {
            return queue.comparator();
        }
        if (value instanceof SortedMap<?, ?> map) {
            return map.comparator();
        }
        if (value instanceof SortedSet<?> set) {
            return set.comparator();
        }
        // An unmodifiable view shows the order of its collection only in its spliterator.
        Object keys = value instanceof Map<?, ?> map ? map.keySet() : value;
        return keys instanceof Set<?> set && set.spliterator().hasCharacteristics(Spliterator.SORTED)
                ? set.spliterator().getComparator()
                : null;
    }

    static List<?> parts(Object value) {
        List<@Nullable Object> parts = new ArrayList<>();
        parts.add(comparator(value));
        (value instanceof Map ? Container.MAP : Container.LIST).parts(value).forEachOrdered(parts::add);
        return parts;
    }

    @SuppressWarnings("unchecked") // The comparator has ordered the same elements before.
    Object build(List<?> parts) {
        Comparator<Object> order = (Comparator<Object>) parts.get(0);
        List<?> content = parts.subList(1, parts.size());
        return switch (this) {
            case SET -> Container.filled(new TreeSet<>(order), content);
            case UNMODIFIABLE_SET -> Collections.unmodifiableNavigableSet((TreeSet<?>) SET.build(parts));
            case CONCURRENT_SET -> Container.filled(new ConcurrentSkipListSet<>(order), content);
            case MAP -> Container.pairs(new TreeMap<>(order), content);
            case UNMODIFIABLE_MAP -> Collections.unmodifiableNavigableMap((TreeMap<?, ?>) MAP.build(parts));
            case CONCURRENT_MAP -> Container.pairs(new ConcurrentSkipListMap<>(order), content);
            case QUEUE -> Container.filled(new PriorityQueue<>(order), content);
        };
    }
}
