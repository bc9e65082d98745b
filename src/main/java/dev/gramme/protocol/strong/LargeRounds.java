package dev.gramme.protocol.strong;

import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.ring.Key;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory for large values in the {@linkplain Round rounds} of Paxos that one data loop runs on strong keys.
 * Limiting the size of requests would not do: a lock or a delete is small, but its round holds the key's whole stored
 * state. {@link LocalProposer} reserves memory here before it starts a round, and a key that gets none waits in line.
 */
final class LargeRounds {
    private static final long BASE_BYTES = 8 << 20;

    /** The rounds of states up to this size never wait, so that a few large keys can't hold up all others. */
    private static final long SMALL_BYTES = 64 << 10;

    /** Used only for lookups. */
    private final Map<Key, ByteBudget.Share> held = new HashMap<>();

    private final SequencedSet<Key> waiting = new LinkedHashSet<>();
    private final ByteBudget budget;

    /** The data loops divide the scaled budget, but each gets at least {@link #BASE_BYTES}. */
    LargeRounds(long heapBytes, int loops) {
        this.budget = new ByteBudget(Math.max(BASE_BYTES, ByteBudget.scaled(BASE_BYTES, heapBytes) / loops));
    }

    /** Returns false if the key must wait. Its retries do not read the state again, which may have megabytes. */
    boolean tryReserve(Key key, LongSupplier stateBytes) {
        if (budget.isFull() && waiting.contains(key)) {
            return false;
        }
        long bytes = stateBytes.getAsLong();
        if (bytes <= SMALL_BYTES) {
            return true;
        }
        if (budget.isFull()) {
            waiting.add(key);
            return false;
        }
        held.computeIfAbsent(key, first -> budget.newShare()).resize(bytes);
        return true;
    }

    void stopWaiting(Key key) {
        waiting.remove(key);
    }

    /** Returns the key that may try next; null if none waits, or if nothing was freed. */
    @Nullable
    Key release(Key key) {
        ByteBudget.Share share = held.remove(key);
        if (share == null) {
            return null;
        }
        share.release();
        return waiting.isEmpty() ? null : waiting.removeFirst();
    }
}
