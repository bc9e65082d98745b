package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Token;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers roughly for which keys this replica has minted a version since the process started, so that a
 * <i>quarantine</i> finds them without reading the whole partition. That sets a partition's data aside because the node
 * has missed a purge, but keeps the versions from this boot ({@link CurrentBootDots}). The ring is divided into 2^24
 * equal <i>cells</i>, with a bit for each, which takes at most 2 MiB. Not thread-safe.
 */
public final class MintedKeys {
    private static final int CELL_SHIFT = Long.SIZE - 24;
    private static final int CELLS = 1 << 24;

    /** The bits are allocated in groups, as they are needed. */
    private static final int GROUP_CELLS = 1 << 14;

    /**
     * The keys between two positions.
     *
     * @param end null at the end of the ring
     */
    public record Range(Key start, @Nullable Key end) {}

    private final SortedMap<Integer, BitSet> groups = new TreeMap<>();

    void add(Key key) {
        int cell = cellOf(key);
        groups.computeIfAbsent(cell / GROUP_CELLS, group -> new BitSet(GROUP_CELLS))
                .set(cell % GROUP_CELLS);
    }

    /**
     * Returns the first cells of the partition that have minted keys, in order.
     *
     * @param from a position in the first cell to consider; null for the beginning of the partition
     */
    public List<Range> ranges(int partition, int partitions, @Nullable Key from, int limit) {
        int first = from == null ? (int) ((long) partition * CELLS / partitions) : cellOf(from);
        List<Range> ranges = new ArrayList<>();
        for (Map.Entry<Integer, BitSet> group :
                groups.tailMap(first / GROUP_CELLS).entrySet()) {
            int offset = group.getKey() * GROUP_CELLS;
            BitSet bits = group.getValue();
            for (int bit = bits.nextSetBit(Math.max(0, first - offset)); bit >= 0; bit = bits.nextSetBit(bit + 1)) {
                int cell = offset + bit;
                Token start = startOf(cell).token();
                if (ranges.size() == limit || start.partition(partitions) > partition) {
                    return ranges;
                }
                ranges.add(new Range(startOf(cell), cell + 1 < CELLS ? startOf(cell + 1) : null));
            }
        }
        return ranges;
    }

    private static int cellOf(Key key) {
        return (int) (key.token().high() >>> CELL_SHIFT);
    }

    private static Key startOf(int cell) {
        return Key.positionBefore((long) cell << CELL_SHIFT);
    }
}
