package dev.gramme.sim.cluster;

import dev.gramme.protocol.core.replica.IncompletePartitions;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Passes all calls on to the node's disk. When a partition becomes complete, a read could miss a write from then on, so
 * the checkers look.
 */
final class RecordingIncompletePartitions implements IncompletePartitions {
    private final SimNode node;
    private final BitSet awaited = new BitSet();
    private long rebuildableEpoch;

    RecordingIncompletePartitions(SimNode node) {
        this.node = node;
        IntStream.range(0, node.cluster().partitions())
                .filter(this::isIncomplete)
                .forEach(awaited::set);
    }

    /** Whether the partition has been incomplete ever since this boot began, or since all were marked at once. */
    boolean isAwaited(int partition) {
        return awaited.get(partition);
    }

    private IncompletePartitions onDisk() {
        return node.disk().incompletePartitions();
    }

    @Override
    public boolean hasRejoined() {
        return onDisk().hasRejoined();
    }

    @Override
    public long lossOf(int partition) {
        return onDisk().lossOf(partition);
    }

    @Override
    public void markIncomplete(int partition) {
        node.disk().quickEvents().diskUsed("marks partition " + partition + " incomplete");
        onDisk().markIncomplete(partition);
    }

    @Override
    public void markAllIncomplete(long epoch) {
        rebuildableEpoch = Math.max(rebuildableEpoch, epoch);
        awaited.set(0, node.cluster().partitions());
        onDisk().markAllIncomplete(epoch);
    }

    /** Ignores a rebuild by an older topology than {@link #markAllIncomplete} named. */
    @Override
    public void markComplete(int partition, long loss, long epoch) {
        if (epoch >= rebuildableEpoch) {
            if (onDisk().isIncomplete(partition)) {
                node.becameComplete(partition);
            }
            onDisk().markComplete(partition, loss, epoch);
            if (!isIncomplete(partition)) {
                awaited.clear(partition);
            }
            node.cluster().readability().becameComplete(node.id(), partition);
        }
    }

    @Override
    public boolean isDamaged(int partition) {
        return onDisk().isDamaged(partition);
    }

    @Override
    public void setDamaged(int partition, long loss, boolean isDamaged) {
        node.disk().quickEvents().diskUsed("records whether partition " + partition + " is lost");
        onDisk().setDamaged(partition, loss, isDamaged);
    }
}
