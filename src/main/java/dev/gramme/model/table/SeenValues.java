package dev.gramme.model.table;

import java.util.IdentityHashMap;

/**
 * Numbers values by their identity, which takes constant time however large they are. It can't be iterated, so the
 * order of its table, which differs from run to run, never shows.
 */
public final class SeenValues {
    private final IdentityHashMap<Value, Integer> numbers = new IdentityHashMap<>();

    public boolean contains(Value value) {
        return numbers.containsKey(value);
    }

    /** Returns how many other values were added before this one was added for the first time. */
    public int add(Value value) {
        int next = numbers.size();
        return numbers.computeIfAbsent(value, unseen -> next);
    }
}
