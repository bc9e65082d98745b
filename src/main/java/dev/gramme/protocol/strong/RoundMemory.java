package dev.gramme.protocol.strong;

import dev.gramme.model.ring.Key;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory for large values in the {@linkplain Round rounds} of Paxos that one event loop runs on strong keys.
 * Limiting the size of requests would not do: a lock or a delete is small, but its round holds the key's whole stored
 * state. {@link LocalProposer} reserves memory here before it starts a round, and a key that gets none waits in line.
 */
final class RoundMemory {
    private static final long MAX_BYTES = 8 << 20;

    /** The rounds of smaller states never wait. */
    private static final long SMALL_BYTES = 64 << 10;

    /** Used only for lookups. */
    private final Map<Key, Long> held = new HashMap<>();

    private final SequencedSet<Key> waiting = new LinkedHashSet<>();
    private long heldBytes;

    /** Returns false if the key must wait. Its state is not read again while it does. */
    boolean tryReserve(Key key, LongSupplier stateBytes) {
        if (heldBytes >= MAX_BYTES && waiting.contains(key)) {
            return false;
        }
        long bytes = stateBytes.getAsLong();
        if (bytes <= SMALL_BYTES) {
            return true;
        }
        if (heldBytes >= MAX_BYTES) {
            waiting.add(key);
            return false;
        }
        held.put(key, bytes);
        heldBytes += bytes;
        return true;
    }

    void stopWaiting(Key key) {
        waiting.remove(key);
    }

    /** Returns the key that may try next; null if none waits, or if nothing was freed. */
    @Nullable
    Key release(Key key) {
        Long bytes = held.remove(key);
        if (bytes == null) {
            return null;
        }
        heldBytes -= bytes;
        return waiting.isEmpty() ? null : waiting.removeFirst();
    }
}
