package dev.gramme.sim.disk;

import dev.gramme.protocol.core.replica.IncompletePartitions;
import java.util.Arrays;
import java.util.BitSet;

/** The incomplete partitions that one simulated disk records. On an empty disk all partitions are incomplete. */
public final class SimIncompletePartitions implements IncompletePartitions {
    private final BitSet damaged = new BitSet();
    private long[] byPartition = {};
    /** Applies to the partitions beyond the end of {@link #byPartition}. */
    private long defaultLoss = 1;

    private long lastLoss = 1;
    private boolean hasRejoined;

    SimIncompletePartitions() {}

    private SimIncompletePartitions(SimIncompletePartitions other) {
        byPartition = other.byPartition.clone();
        defaultLoss = other.defaultLoss;
        lastLoss = other.lastLoss;
        hasRejoined = other.hasRejoined;
        damaged.or(other.damaged);
    }

    SimIncompletePartitions copy() {
        return new SimIncompletePartitions(this);
    }

    @Override
    public boolean hasRejoined() {
        return hasRejoined;
    }

    @Override
    public long lossOf(int partition) {
        return partition < byPartition.length ? byPartition[partition] : defaultLoss;
    }

    @Override
    public void markIncomplete(int partition) {
        set(partition, ++lastLoss);
    }

    @Override
    public void markAllIncomplete(long epoch) {
        byPartition = new long[0];
        defaultLoss = ++lastLoss;
    }

    @Override
    public void markComplete(int partition, long loss, long epoch) {
        if (lossOf(partition) == loss) {
            set(partition, NONE);
        }
    }

    private void set(int partition, long loss) {
        int before = byPartition.length;
        if (partition >= before) {
            byPartition = Arrays.copyOf(byPartition, partition + 1);
            Arrays.fill(byPartition, before, partition, defaultLoss);
        }
        byPartition[partition] = loss;
    }

    public void rejoins(boolean holdsData) {
        hasRejoined |= holdsData;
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
        if (lossOf(partition) == loss) {
            damaged.set(partition, isDamaged);
        }
    }
}
