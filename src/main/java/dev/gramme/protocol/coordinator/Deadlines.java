package dev.gramme.protocol.coordinator;

import java.util.Arrays;

/**
 * The timer queue of {@link OperationTable}: a binary min-heap of wake-up times, each with the id of an operation. It
 * holds ids, not operations, so an operation that has ended can be garbage-collected at once. Entries are never
 * cancelled; a stale one leaves the heap once it is the earliest.
 *
 * <p>Entries with the same time leave in the order of their ids. The puts of a batch then wake one after the other,
 * which their writes need to share a log entry.
 */
final class Deadlines {
    private long[] atNanos = new long[64];
    private long[] ids = new long[64];
    private int size;

    void add(long nanos, long id) {
        if (size == ids.length) {
            atNanos = Arrays.copyOf(atNanos, size * 2);
            ids = Arrays.copyOf(ids, size * 2);
        }
        int hole = size++;
        while (hole > 0) {
            int parent = (hole - 1) / 2;
            if (isBefore(parent, nanos, id)) {
                break;
            }
            atNanos[hole] = atNanos[parent];
            ids[hole] = ids[parent];
            hole = parent;
        }
        atNanos[hole] = nanos;
        ids[hole] = id;
    }

    private boolean isBefore(int index, long nanos, long id) {
        return atNanos[index] < nanos || (atNanos[index] == nanos && ids[index] < id);
    }

    boolean isEmpty() {
        return size == 0;
    }

    long firstNanos() {
        return atNanos[0];
    }

    long firstId() {
        return ids[0];
    }

    boolean isDue(long nowNanos) {
        return size > 0 && atNanos[0] <= nowNanos;
    }

    /** Removes the earliest entry and returns its id. */
    long poll() {
        long first = ids[0];
        size--;
        long nanos = atNanos[size];
        long id = ids[size];
        int hole = 0;
        while (2 * hole + 1 < size) {
            int child = 2 * hole + 1;
            if (child + 1 < size && isBefore(child + 1, atNanos[child], ids[child])) {
                child++;
            }
            if (!isBefore(child, nanos, id)) {
                break;
            }
            atNanos[hole] = atNanos[child];
            ids[hole] = ids[child];
            hole = child;
        }
        atNanos[hole] = nanos;
        ids[hole] = id;
        return first;
    }
}
