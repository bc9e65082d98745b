package dev.gramme.storage.checkpoint;

import dev.gramme.storage.file.NeededSegments;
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
 * Chooses the files that a checkpoint writes, and remembers which segments of the commit log the others still need. A
 * checkpoint moves pending changes from memory to the files, one for each partition and one for the hints. A segment
 * can be deleted once every file has the changes in it.
 *
 * <p>Writing a file costs an fsync and adds an SSTable to it, and small SSTables cause more merging later. So a
 * checkpoint writes only the files with the most pending changes, until it has a quarter of all pending bytes, and lets
 * the others accumulate more. The size of the log limits the delay: files that need its oldest segments are written
 * too.
 */
final class CheckpointChoice {
    /** A checkpoint writes at least 1/SHARE of all pending bytes. */
    private static final int SHARE = 4;

    /**
     * By file, the first log segment that may have something that the file lacks. The last file is that of the hints.
     */
    private final long[] firstNeeded;

    /** @param checkpointed the segments that the files need, as the last checkpoint saved them */
    CheckpointChoice(int files, NeededSegments checkpointed) {
        this.firstNeeded = new long[files];
        Arrays.setAll(firstNeeded, checkpointed::firstOf);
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
            // The second case is a seldom written partition. Without it, one small change would keep the whole log.
            if (left > 0 || firstNeeded[partition] < firstKept) {
                chosen.set(partition);
                left -= waiting[partition];
            }
        }
        return chosen;
    }

    /**
     * Returns the number of the oldest segment to keep if the log may retain only its newest {@code bytes};
     * {@link Long#MAX_VALUE} if not even the newest segment fits.
     */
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
