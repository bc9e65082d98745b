package dev.gramme.testing;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;

/** Measures work by the bytes that it allocates, which depends neither on the machine nor on its load. */
public final class Allocations {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Allocations() {}

    /** Runs the work on this thread. */
    public static long bytesOf(Runnable work) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        work.run();
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    /** Runs the work several times and takes the cheapest round, because some load classes and create buffers. */
    public static long leastBytesOf(Runnable work) {
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 10; round++) {
            least = Math.min(least, bytesOf(work));
        }
        return least;
    }

    /** Runs the work on this thread, and counts what these threads allocate meanwhile. */
    public static long bytesOf(List<Thread> threads, Runnable work) {
        long[] ids = threads.stream().mapToLong(Thread::threadId).toArray();
        long before = Arrays.stream(THREADS.getThreadAllocatedBytes(ids)).sum();
        work.run();
        return Arrays.stream(THREADS.getThreadAllocatedBytes(ids)).sum() - before;
    }
}
