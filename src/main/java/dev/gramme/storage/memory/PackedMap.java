package dev.gramme.storage.memory;

import static dev.gramme.storage.memory.Cells.NONE;

import dev.gramme.model.encoding.Slices;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from byte strings to byte strings that has no Java object for an entry, so that the garbage collector
 * has little to trace. Its memory comes from {@link Cells}. Keys are in unsigned order. Thread-safe. The cells are
 * freed only by {@link #remove} and {@link #clear}.
 *
 * <p>It is a treap (Seidel and Aragon, 1996). Each entry is one chain: the two children, the lengths, the sequence
 * number of its last put, the key and the value. Its priority is a hash of the chain's number, so no choice of keys can
 * unbalance the tree. A key that was overwritten is mostly found without the tree, by {@link Shortcuts}.
 */
public final class PackedMap {
    /** For a limit on the bytes of a value: no limit. */
    public static final int WHOLE = Integer.MAX_VALUE;

    // The offsets of an entry's fields in its chain. LEFT and RIGHT also serve as the parameter "side".
    private static final int LEFT = 0;
    private static final int RIGHT = 4;
    private static final int KEY_LENGTH = 8;
    private static final int VALUE_LENGTH = 12;
    private static final int SEQUENCE_HIGH = 16;
    private static final int SEQUENCE_LOW = 20;
    private static final int KEY = 24;

    /** An iterator copies this many entries at a time, or fewer if they are large. */
    private static final int BATCH_ENTRIES = 16;

    private static final int BATCH_BYTES = 16 << 10;

    /** A copy of an entry. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Entry(byte[] key, byte[] value, long sequenceNumber) {}

    private static final int[] NO_SHORTCUTS = {};

    private final Cells cells;
    private int root = NONE;
    private int entries;
    private int[] shortcuts = NO_SHORTCUTS;
    private long searches;
    private long lastSequenceNumber;
    /**
     * The first 64 turns of the last {@link #search}, from the lowest bit: 1 for right. An insertion repeats them, and
     * need not compare the keys a second time.
     */
    private long turns;

    private volatile long bytes;

    public PackedMap(Cells cells) {
        this.cells = cells;
    }

    /** The memory that the entries take. */
    public long bytes() {
        return bytes;
    }

    public boolean isEmpty() {
        return bytes == 0;
    }

    /** Each {@link #put} gives its entry the next sequence number. This is the last one. */
    public synchronized long sequenceNumber() {
        return lastSequenceNumber;
    }

    /** How many gets and puts had to search the tree. */
    synchronized long searches() {
        return searches;
    }

    /** Returns the first {@code maxBytes} of the key's value; null if there is none. */
    public synchronized byte @Nullable [] get(byte[] key, int maxBytes) {
        int node = find(key);
        return node == NONE ? null : value(node, maxBytes);
    }

    /** As {@link #get}, but null if the key was put after that sequence number. */
    public synchronized byte @Nullable [] getUpTo(long sequenceNumber, byte[] key, int maxBytes) {
        int node = find(key);
        return node == NONE || sequenceNumber(node) > sequenceNumber ? null : value(node, maxBytes);
    }

    public boolean put(byte[] key, byte[] value) {
        return put(key, Slices.wrap(value));
    }

    /** Returns whether the key is new. */
    public synchronized boolean put(byte[] key, Slices value) {
        int size = KEY + key.length + value.size();
        int node = find(key);
        boolean isNew = node == NONE;
        long before = isNew ? 0 : footprint(node);
        long after = Cells.footprint(size);
        if (isNew) {
            node = cells.allocate(size);
            cells.setInt(node, LEFT, NONE);
            cells.setInt(node, RIGHT, NONE);
            cells.setInt(node, KEY_LENGTH, key.length);
            cells.write(node, KEY, key);
            root = insert(root, node, key, /* depth= */ 0);
            entries++;
        } else {
            shortcuts = Shortcuts.with(shortcuts, key, node, entries);
            if (after != before) {
                cells.resize(node, size);
            }
        }
        lastSequenceNumber++;
        cells.setInt(node, SEQUENCE_HIGH, (int) (lastSequenceNumber >>> Integer.SIZE));
        cells.setInt(node, SEQUENCE_LOW, (int) lastSequenceNumber);
        cells.setInt(node, VALUE_LENGTH, value.size());
        cells.write(node, KEY + key.length, value);
        if (after != before) {
            bytes += after - before;
        }
        return isNew;
    }

    public void remove(byte[] key) {
        remove(key, Long.MAX_VALUE);
    }

    /**
     * Removes the key unless it was put again after that sequence number, so that a flush removes only what it has
     * written. Returns whether it was removed.
     */
    public synchronized boolean remove(byte[] key, long sequenceNumber) {
        int parent = NONE;
        int side = LEFT;
        int node = root;
        for (int order; node != NONE && (order = compare(key, node)) != 0; node = child(parent, side)) {
            parent = node;
            side = order < 0 ? LEFT : RIGHT;
        }
        if (node == NONE || sequenceNumber(node) > sequenceNumber) {
            return false;
        }
        int joined = join(child(node, LEFT), child(node, RIGHT));
        if (parent == NONE) {
            root = joined;
        } else {
            withChild(parent, side, joined);
        }
        Shortcuts.forget(shortcuts, key, node);
        if (--entries == 0) {
            shortcuts = NO_SHORTCUTS;
        }
        bytes -= footprint(node);
        cells.free(node);
        return true;
    }

    public synchronized void clear() {
        free(root);
        root = NONE;
        entries = 0;
        shortcuts = NO_SHORTCUTS;
        bytes = 0;
    }

    /** As {@link #entries(byte[], boolean, int)}, for all entries in ascending order. */
    public Iterable<Entry> entries(int maxBytes) {
        return entries(new byte[0], /* backwards= */ false, maxBytes);
    }

    /**
     * Iterates over the entries from a key upwards, or over those below it downwards. The map may change meanwhile: the
     * iterator returns each key that is there all the time, with a value that it had at some moment since the start.
     *
     * @param maxBytes how much of each value to copy
     */
    public Iterable<Entry> entries(byte[] from, boolean backwards, int maxBytes) {
        return () -> new Iterator<>() {
            private final Deque<Entry> batch = new ArrayDeque<>();
            private byte[] start = from;

            @Override
            public boolean hasNext() {
                if (batch.isEmpty()) {
                    synchronized (PackedMap.this) {
                        collect(root, start, backwards, maxBytes, batch, BATCH_BYTES);
                    }
                }
                return !batch.isEmpty();
            }

            @Override
            public Entry next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                Entry next = batch.removeFirst();
                if (batch.isEmpty()) {
                    // Forwards, the next possible key is this one with a zero appended. Backwards, start is exclusive.
                    start = backwards ? next.key : Arrays.copyOf(next.key, next.key.length + 1);
                }
                return next;
            }
        };
    }

    /** Adds the subtree's wanted entries to the batch in order. Returns the room that is left, negative if none. */
    private int collect(
            int node, byte @Nullable [] start, boolean backwards, int maxBytes, Deque<Entry> batch, int room) {
        if (node == NONE) {
            return room;
        }
        int left = room;
        // The node is wanted if it is at or above start going forwards, or below start going backwards. If it is not,
        // neither is the subtree that comes before it. If it is, so is all that follows, which then needs no start.
        boolean isWanted = start == null || compare(start, node) > 0 == backwards;
        if (isWanted) {
            left = collect(child(node, backwards ? RIGHT : LEFT), start, backwards, maxBytes, batch, left);
            if (left < 0) {
                return left;
            }
            Entry entry =
                    new Entry(cells.read(node, KEY, keyLength(node)), value(node, maxBytes), sequenceNumber(node));
            batch.add(entry);
            // A small entry is charged a minimum, so that one number limits both the bytes and the entries.
            left -= Math.max(BATCH_BYTES / BATCH_ENTRIES, entry.value.length);
        }
        return left < 0
                ? left
                : collect(
                        child(node, backwards ? LEFT : RIGHT),
                        isWanted ? null : start,
                        backwards,
                        maxBytes,
                        batch,
                        left);
    }

    private int find(byte[] key) {
        int guess = Shortcuts.guess(shortcuts, key);
        return guess != NONE && compare(key, guess) == 0 ? guess : search(key);
    }

    private int search(byte[] key) {
        searches++;
        int node = root;
        turns = 0;
        for (long turn = 1; node != NONE; turn <<= 1) {
            int order = compare(key, node);
            if (order == 0) {
                break;
            }
            turns |= order < 0 ? 0 : turn;
            node = child(node, order < 0 ? LEFT : RIGHT);
        }
        return node;
    }

    /** Adds a leaf, and rotates it up to where its priority belongs. Returns the subtree's new root. */
    private int insert(int tree, int leaf, byte[] key, int depth) {
        if (tree == NONE) {
            return leaf;
        }
        boolean isLeft = depth < Long.SIZE ? (turns & (1L << depth)) == 0 : compare(key, tree) < 0;
        int side = isLeft ? LEFT : RIGHT;
        int below = insert(child(tree, side), leaf, key, depth + 1);
        if (priority(below) <= priority(tree)) {
            return withChild(tree, side, below);
        }
        int otherSide = side == LEFT ? RIGHT : LEFT;
        return withChild(below, otherSide, withChild(tree, side, child(below, otherSide)));
    }

    private int join(int lower, int higher) {
        if (lower == NONE || higher == NONE) {
            return lower == NONE ? higher : lower;
        }
        return priority(lower) > priority(higher)
                ? withChild(lower, RIGHT, join(child(lower, RIGHT), higher))
                : withChild(higher, LEFT, join(lower, child(higher, LEFT)));
    }

    private void free(int tree) {
        if (tree != NONE) {
            free(child(tree, LEFT));
            free(child(tree, RIGHT));
            cells.free(tree);
        }
    }

    private static int priority(int node) {
        long hash = node * 0x9E3779B97F4A7C15L;
        return (int) ((hash ^ hash >>> 32) * 0xBF58476D1CE4E5B9L >>> 32);
    }

    private int child(int node, int side) {
        return cells.getInt(node, side);
    }

    private int withChild(int node, int side, int child) {
        cells.setInt(node, side, child);
        return node;
    }

    private int compare(byte[] key, int node) {
        return cells.compare(key, node, KEY, keyLength(node));
    }

    private int keyLength(int node) {
        return cells.getInt(node, KEY_LENGTH);
    }

    private byte[] value(int node, int maxBytes) {
        return cells.read(node, KEY + keyLength(node), Math.min(maxBytes, cells.getInt(node, VALUE_LENGTH)));
    }

    private long sequenceNumber(int node) {
        return (long) cells.getInt(node, SEQUENCE_HIGH) << Integer.SIZE
                | Integer.toUnsignedLong(cells.getInt(node, SEQUENCE_LOW));
    }

    private long footprint(int node) {
        return Cells.footprint(KEY + keyLength(node) + cells.getInt(node, VALUE_LENGTH));
    }
}
