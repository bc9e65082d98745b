package dev.gramme.storage.memory;

import static dev.gramme.storage.memory.Cells.NONE;

import dev.gramme.model.encoding.ByteReader;

/**
 * A table that leads straight to the overwritten entries of a {@link PackedMap}, because each step down its tree misses
 * the CPU's cache. A key has one slot, chosen by its first eight bytes, which in a memtable are a hash. Keys that share
 * a slot displace each other, and are then searched in the tree. The table is a bare array, which saves another miss.
 */
final class Shortcuts {
    private static final int SLOTS_PER_ENTRY = 4;
    private static final int MAX_SLOTS = 1_024;

    private Shortcuts() {}

    /** Returns an entry of the map that may have this key, or {@link Cells#NONE}. */
    static int guess(int[] slots, byte[] key) {
        return slots.length == 0 ? NONE : slots[slot(slots, key)];
    }

    /**
     * Returns slots that lead to the entry: the same ones, or new ones if the map has outgrown them.
     *
     * @param entries how many the map has
     */
    static int[] with(int[] slots, byte[] key, int entry, int entries) {
        int wanted = SLOTS_PER_ENTRY * Math.min(Integer.highestOneBit(entries), MAX_SLOTS / SLOTS_PER_ENTRY);
        int[] enough = slots.length < wanted ? new int[wanted] : slots;
        enough[slot(enough, key)] = entry;
        return enough;
    }

    /** Call this when the entry is removed, because its cells may then go to another map. */
    static void forget(int[] slots, byte[] key, int entry) {
        if (guess(slots, key) == entry) {
            slots[slot(slots, key)] = NONE;
        }
    }

    private static int slot(int[] slots, byte[] key) {
        return key.length < Long.BYTES ? 0 : (int) ByteReader.int64At(key, 0) & (slots.length - 1);
    }
}
