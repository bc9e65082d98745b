package dev.gramme.storage.memory;

import static dev.gramme.storage.memory.Cells.NONE;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.Slices;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * A cache of byte strings that has no Java object for an entry, so that the garbage collector has little to trace. Its
 * memory comes from its own {@link Cells}, a pool of byte strings that are identified by ints. An entry is one such
 * string: the next entry of its slot, the two lengths, the key and the value. Not thread-safe.
 *
 * <p>It is a hash table with chaining, whose size follows from the capacity, so it never stops to rehash. A hand moves
 * over the slots and evicts what it passes. That is a random choice, and a hit changes nothing.
 */
public final class PackedCache {
    private static final int NEXT = 0;
    private static final int KEY_LENGTH = 4;
    private static final int VALUE_LENGTH = 8;
    private static final int KEY = 12;
    private static final int BYTES_PER_SLOT = 4 * Cells.CELL_BYTES;

    /**
     * An entry that would take more than a quarter of the cache is left out, because it would evict too many others.
     */
    private static final int MAX_SHARE_OF_ONE = 4;

    private final Cells cells = new Cells();
    private final long capacityBytes;
    private final int[] slots;
    private int hand;

    /** The buffer for reads of scattered cells. It is held weakly, so that a large value does not stay in the heap. */
    private WeakReference<byte[]> scratch = new WeakReference<>(new byte[0]);

    public PackedCache(long capacityBytes) {
        this.capacityBytes = capacityBytes;
        this.slots = new int[Math.toIntExact(capacityBytes / BYTES_PER_SLOT + 1)];
    }

    /** @param hash of the key, evenly distributed in its high bits; likewise in the other methods */
    public boolean contains(long hash, byte[] key) {
        return find(hash, key) != NONE;
    }

    public byte @Nullable [] get(long hash, byte[] key) {
        int entry = find(hash, key);
        return entry == NONE ? null : cells.read(entry, KEY + key.length, cells.getInt(entry, VALUE_LENGTH));
    }

    /** Returns a reader of the key's value, which is valid until the next call; null if there is none. */
    public @Nullable ByteReader read(long hash, byte[] key) {
        return read(hash, key, Integer.MAX_VALUE);
    }

    /** As {@link #read(long, byte[])}, for only the first {@code maxBytes} of the value. */
    public @Nullable ByteReader read(long hash, byte[] key, int maxBytes) {
        int entry = find(hash, key);
        if (entry == NONE) {
            return null;
        }
        int length = Math.min(maxBytes, cells.getInt(entry, VALUE_LENGTH));
        ByteReader inPlace = cells.readInPlace(entry, KEY + key.length, length);
        if (inPlace != null) {
            return inPlace;
        }
        byte[] value = scratch.get();
        if (value == null || value.length < length) {
            // With some slack, so that a slightly larger value fits too.
            value = new byte[length + length / 32];
            scratch = new WeakReference<>(value);
        }
        cells.read(entry, KEY + key.length, value, length);
        return new ByteReader(value, 0, length);
    }

    public boolean put(long hash, byte[] key, byte[] value) {
        return put(hash, key, Slices.wrap(value));
    }

    /** Returns false if the value is too large. The key's earlier value is gone in any case. */
    public boolean put(long hash, byte[] key, Slices value) {
        int size = KEY + key.length + value.size();
        int entry = find(hash, key);
        // Mostly the new value needs as many cells as the one that it replaces, and just overwrites it.
        if (entry == NONE || footprint(entry) != Cells.footprint(size)) {
            remove(hash, key);
            entry = add(hash, key, size);
        }
        if (entry == NONE) {
            return false;
        }
        cells.setInt(entry, VALUE_LENGTH, value.size());
        cells.write(entry, KEY + key.length, value);
        return true;
    }

    private long footprint(int entry) {
        return Cells.footprint(KEY + cells.getInt(entry, KEY_LENGTH) + cells.getInt(entry, VALUE_LENGTH));
    }

    /** Returns a new entry that still lacks its value, or {@link Cells#NONE} if it would be too large. */
    private int add(long hash, byte[] key, int size) {
        if (Cells.footprint(size) > capacityBytes / MAX_SHARE_OF_ONE) {
            return NONE;
        }
        // Evicts before it allocates, because the pool never shrinks, and would stay above the capacity.
        while (cells.usedBytes() + Cells.footprint(size) > capacityBytes) {
            if (slots[hand] == NONE) {
                hand = (hand + 1) % slots.length;
            } else {
                unlink(hand, NONE, slots[hand]);
            }
        }
        int entry = cells.allocate(size);
        cells.setInt(entry, NEXT, slots[slot(hash)]);
        cells.setInt(entry, KEY_LENGTH, key.length);
        cells.write(entry, KEY, key);
        slots[slot(hash)] = entry;
        return entry;
    }

    public void remove(long hash, byte[] key) {
        int before = NONE;
        for (int entry = slots[slot(hash)]; entry != NONE; entry = cells.getInt(entry, NEXT)) {
            if (hasKey(entry, key)) {
                unlink(slot(hash), before, entry);
                return;
            }
            before = entry;
        }
    }

    private void unlink(int slot, int before, int entry) {
        if (before == NONE) {
            slots[slot] = cells.getInt(entry, NEXT);
        } else {
            cells.setInt(before, NEXT, cells.getInt(entry, NEXT));
        }
        cells.free(entry);
    }

    private int find(long hash, byte[] key) {
        int entry = slots[slot(hash)];
        while (entry != NONE && !hasKey(entry, key)) {
            entry = cells.getInt(entry, NEXT);
        }
        return entry;
    }

    private boolean hasKey(int entry, byte[] key) {
        return cells.compare(key, entry, KEY, cells.getInt(entry, KEY_LENGTH)) == 0;
    }

    private int slot(long hash) {
        return (int) Math.unsignedMultiplyHigh(hash, slots.length);
    }
}
