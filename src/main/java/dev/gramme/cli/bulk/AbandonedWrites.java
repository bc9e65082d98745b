package dev.gramme.cli.bulk;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The puts that an import has left at a frozen node and sent to another. The node may wake and carry them out, so a
 * later entry with the same key still waits until they would have timed out. Thread-safe.
 */
final class AbandonedWrites {
    private record Abandoned(EntryWrite write, long timeoutNanos) {}

    private final Map<List<ByteBuffer>, Abandoned> byKey = new ConcurrentHashMap<>();

    void add(List<EntryWrite> writes, long timeoutNanos) {
        byKey.values().removeIf(earlier -> earlier.timeoutNanos - System.nanoTime() < 0);
        writes.stream()
                .filter(write -> !write.isReading())
                .forEach(write -> byKey.put(keyOf(write), new Abandoned(write, timeoutNanos)));
    }

    void awaitEarlierEntries(List<EntryWrite> writes) throws InterruptedException {
        if (!byKey.isEmpty()) {
            TimeUnit.NANOSECONDS.sleep(nanosToWait(writes, System.nanoTime()));
        }
    }

    long nanosToWait(List<EntryWrite> writes, long nowNanos) {
        long longest = 0;
        for (EntryWrite write : writes) {
            if (byKey.get(keyOf(write)) instanceof Abandoned earlier && earlier.write != write) {
                longest = Math.max(longest, earlier.timeoutNanos - nowNanos);
            }
        }
        return longest;
    }

    private static List<ByteBuffer> keyOf(EntryWrite write) {
        return List.of(
                ByteBuffer.wrap(write.entry().key()),
                ByteBuffer.wrap(write.entry().sort()));
    }
}
