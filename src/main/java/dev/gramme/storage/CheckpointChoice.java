package dev.gramme.storage;

import dev.gramme.storage.log.LogRecovery;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Chooses the files that a checkpoint writes, and remembers which log segments the others still need.
 *
 * <p>Each flush costs an fsync, and the smaller its run, the more often that is merged. So a checkpoint writes only
 * the files with the most pending changes, a quarter of the total, and lets the others accumulate more. The size of the
 * log limits the delay: files that need its oldest segments are written too.
 */
final class CheckpointChoice {
    /** A checkpoint writes at least 1/SHARE of all pending bytes. */
    private static final int SHARE = 4;

    /**
     * By file, the first log segment that may have something that the file lacks. The last file is that of the hints.
     */
    private final long[] firstNeeded;

    /** @param marked the segments that the files need, as the last checkpoint's mark says */
    CheckpointChoice(int files, NeededSegments marked) {
        this.firstNeeded = new long[files];
        Arrays.setAll(firstNeeded, marked::firstOf);
    }

    /** The log segments that the files need now. */
    NeededSegments needed() {
        long first = Arrays.stream(firstNeeded).min().orElse(1);
        SortedMap<Integer, Long> later = new TreeMap<>();
        for (int file = 0; file < firstNeeded.length; file++) {
            if (firstNeeded[file] > first) {
                later.put(file, firstNeeded[file]);
            }
        }
        return new NeededSegments(first, later);
    }

    /** The file needs nothing from before this segment. */
    void written(int file, long segment) {
        firstNeeded[file] = segment;
    }

    /** The partitions whose files need something from before this segment. */
    IntStream needingOlder(int partitions, long segment) {
        return IntStream.range(0, partitions).filter(partition -> firstNeeded[partition] < segment);
    }

    /**
     * Chooses partitions to write.
     *
     * @param partitions how many there are
     * @param waitingBytes by partition, the size of its pending changes
     * @param firstKept partitions that need an older log segment are chosen in any case
     */
    BitSet choose(int partitions, IntToLongFunction waitingBytes, long firstKept) {
        long[] waiting = IntStream.range(0, partitions).mapToLong(waitingBytes).toArray();
        List<Integer> byWaiting = IntStream.range(0, partitions)
                .boxed()
                .sorted(Comparator.comparingLong(partition -> -waiting[partition]))
                .toList();
        long left = Arrays.stream(waiting).sum() / SHARE;
        BitSet chosen = new BitSet();
        for (int partition : byWaiting) {
            if (left > 0 || firstNeeded[partition] < firstKept) {
                chosen.set(partition);
                left -= waiting[partition];
            }
        }
        return chosen;
    }

    /** Returns the oldest of the newest log segments that together fit into {@code bytes}. */
    static long firstOfNewest(List<LogRecovery.Segment> segments, long bytes) {
        long first = Long.MAX_VALUE;
        long left = bytes;
        for (LogRecovery.Segment segment : segments.reversed()) {
            left -= segment.bytes();
            if (left < 0) {
                break;
            }
            first = segment.number();
        }
        return first;
    }
}
