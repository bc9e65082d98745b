package dev.gramme.protocol.dataplane;

import dev.gramme.protocol.core.replica.IncompletePartitions;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;

/** The incomplete partitions of a node in memory: none, until a test marks some. */
public final class InMemoryIncompletePartitions implements IncompletePartitions {
    /** Runs before a partition is marked incomplete or damaged, and may throw as a failing disk does. */
    public Runnable marking = () -> {};

    public boolean hasRejoined;

    private final BitSet damaged = new BitSet();
    private final SortedMap<Integer, Long> losses = new TreeMap<>();
    private final BitSet copied = new BitSet();
    private long last;

    @Override
    public boolean hasRejoined() {
        return hasRejoined;
    }

    @Override
    public long lossOf(int partition) {
        return losses.getOrDefault(partition, NONE);
    }

    @Override
    public void markIncomplete(int partition) {
        marking.run();
        copied.clear(partition);
        losses.put(partition, ++last);
    }

    @Override
    public void markAllIncomplete(long epoch) {
        throw new IllegalStateException("there is no control plane that could find a forgotten ring");
    }

    @Override
    public void markComplete(int partition, long loss, long epoch) {
        losses.remove(partition, loss);
    }

    /** Marks a loss that is certain. */
    public void markDamaged(int partition) {
        damaged.set(partition);
        markIncomplete(partition);
    }

    @Override
    public boolean isDamaged(int partition) {
        return damaged.get(partition);
    }

    @Override
    public void setDamaged(int partition, long loss, boolean isDamaged) {
        if (isDamaged) {
            marking.run();
        }
        if (lossOf(partition) == loss) {
            damaged.set(partition, isDamaged);
        }
    }

    public void markCopied(int partition) {
        markIncomplete(partition);
        copied.set(partition);
    }

    @Override
    public boolean isOnlyCopied(int partition) {
        return copied.get(partition) && isIncomplete(partition) && !isDamaged(partition);
    }
}
