package dev.gramme.model.request;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Bounds the heap that one kind of work holds at a time. Each piece of work has a {@link Share}, which it resizes as it
 * learns the sizes of its values. Not thread-safe.
 */
public final class ByteBudget {
    /** The heap of a node with {@code --memory 512m}, for which the budgets are declared. */
    public static final long BASE_HEAP_BYTES = 256L << 20;

    /** The values also pass through the queues between nodes, which do not grow with the heap. */
    private static final int MAX_GROWTH = 4;

    private final long maxBytes;
    private final long smallBytes;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private long heldBytes;

    public ByteBudget(long maxBytes) {
        this(maxBytes, 0);
    }

    /**
     * @param smallBytes a share of this size is always granted, so that large ones can't keep small ones out. The
     *     caller must limit the number of shares
     */
    public ByteBudget(long maxBytes, long smallBytes) {
        this.maxBytes = maxBytes;
        this.smallBytes = smallBytes;
    }

    /**
     * Scales a budget in proportion to the heap. It never shrinks, because the largest values must still fit.
     *
     * @param baseBytes the budget for a heap of {@link #BASE_HEAP_BYTES}
     */
    public static long scaled(long baseBytes, long heapBytes) {
        return baseBytes * Math.clamp(heapBytes, BASE_HEAP_BYTES, MAX_GROWTH * BASE_HEAP_BYTES) / BASE_HEAP_BYTES;
    }

    public Share newShare() {
        return new Share();
    }

    public boolean isFull() {
        return heldBytes >= maxBytes;
    }

    /** Runs a task as soon as the budget is not full, which may be at once. Tasks run in the order of their arrival. */
    public void whenNotFull(Runnable task) {
        waiting.add(task);
        admitWaiting();
    }

    private void admitWaiting() {
        while (!isFull() && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    /** The bytes that one piece of work holds; none at first. */
    public final class Share {
        private long bytes;

        private Share() {}

        /** Returns false, and changes nothing, if the budget has no room. Shrinking always succeeds. */
        public boolean tryResize(long wantedBytes) {
            if (wantedBytes > Math.max(bytes, smallBytes) && heldBytes - bytes + wantedBytes > maxBytes) {
                return false;
            }
            resize(wantedBytes);
            return true;
        }

        /** Succeeds even beyond the budget. If the share shrinks, waiting tasks may run before this returns. */
        public void resize(long wantedBytes) {
            long growth = wantedBytes - bytes;
            heldBytes += growth;
            bytes = wantedBytes;
            if (growth < 0) {
                admitWaiting();
            }
        }

        public void release() {
            resize(0);
        }

        /** Whether this share is large, and the budget has no room for another one of {@code otherBytes}. */
        public boolean crowdsOut(long otherBytes) {
            return bytes > smallBytes && heldBytes + otherBytes > maxBytes;
        }
    }
}
