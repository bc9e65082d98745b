package dev.gramme.it.torture.history;

import dev.gramme.model.ring.Key;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The operations of all clients, by key. Thread-safe. */
public final class Journal {
    private final SortedMap<Key, List<Operation>> byKey = new ConcurrentSkipListMap<>();

    public void add(Key key, Operation operation) {
        byKey.computeIfAbsent(key, ignored -> new CopyOnWriteArrayList<>()).add(operation);
    }

    /** Returns the keys of a bucket that have an operation. */
    public List<Key> keys(String bucket) {
        return byKey.keySet().stream()
                .filter(key -> key.bucket().equals(bucket))
                .toList();
    }

    public int keys() {
        return byKey.size();
    }

    public int operations() {
        return byKey.values().stream().mapToInt(List::size).sum();
    }

    /** Returns the first violation of each key that has any. All operations must have ended. */
    public List<Violation> violations(Circumstances circumstances) {
        return byKey.entrySet().stream()
                .flatMap(each -> Violation.find(each.getKey(), each.getValue(), circumstances).stream())
                .toList();
    }
}
