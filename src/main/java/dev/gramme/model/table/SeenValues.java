package dev.gramme.model.table;

import java.util.IdentityHashMap;

/**
 * A set of {@link Value} objects by identity, which numbers them in the order in which they were added. Unlike
 * {@code equals}, identity takes constant time however large a value is. The set can't be iterated, because the order
 * of an identity map differs from run to run, and pure code must be deterministic.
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
