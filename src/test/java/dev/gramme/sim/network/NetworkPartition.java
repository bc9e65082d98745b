package dev.gramme.sim.network;

import dev.gramme.model.ring.NodeId;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Cuts some nodes off from all others. Messages pass neither way, or only towards {@code side} if the network partition
 * is one-way.
 *
 * @param stalled whether messages across the network partition arrive in order when it ends; otherwise they are lost
 */
public record NetworkPartition(SortedSet<NodeId> side, boolean oneWay, boolean stalled) implements Cut {
    public NetworkPartition {
        side = new TreeSet<>(side);
    }

    public NetworkPartition(SortedSet<NodeId> side, boolean oneWay) {
        this(side, oneWay, false);
    }

    @Override
    public boolean blocks(NodeId from, NodeId to) {
        boolean leaves = side.contains(from) && !side.contains(to);
        boolean enters = !side.contains(from) && side.contains(to);
        return leaves || (enters && !oneWay);
    }

    @Override
    public boolean spares(int sizeBytes) {
        return false;
    }

    @Override
    public boolean isClean() {
        return !oneWay;
    }
}
