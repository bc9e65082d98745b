package dev.gramme.cli.server;

import dev.gramme.model.text.Units;
import dev.gramme.runtime.log.StartMessages;

/**
 * Relates {@code --memory}, the limit for the whole process, to the size of the heap. A running program can't change
 * its heap, so the launcher script sets {@code -Xmx} by the formula of {@link #heapBytes}. {@link ServerCommand} only
 * warns if the node was started in another way, with too large a heap.
 */
public final class HeapLimit {
    /** The minimum memory for classes, compiled code, threads and buffers, in addition to the heap. */
    private static final long MIN_OTHER_BYTES = 256L << 20;

    private HeapLimit() {}

    /** The largest heap in a process of this size. The collector's own tables grow with the heap. */
    public static long heapBytes(long processBytes) {
        return processBytes - Math.max(MIN_OTHER_BYTES, processBytes / 8);
    }

    /** Prints a warning if the program was started with a larger heap. */
    static void check(long processBytes, StartMessages messages) {
        if (Runtime.getRuntime().maxMemory() > processBytes) {
            messages.warn("--memory is " + Units.bytes(processBytes)
                    + ", but the program was started with a heap of up to "
                    + Units.bytes(Runtime.getRuntime().maxMemory()) + ". Start the node with the launcher, or with -Xmx"
                    + (heapBytes(processBytes) >> 20) + "m");
        }
    }
}
