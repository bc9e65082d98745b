package dev.gramme.sim.network;

import dev.gramme.model.ring.NodeId;

/**
 * Cuts two nodes off from each other, while both still reach all others.
 *
 * @param oneWay whether messages still pass from {@code second} to {@code first}
 * @param maxPassingBytes messages up to this size still pass, as in a tunnel with a small MTU; 0 if none does
 */
public record BrokenLink(NodeId first, NodeId second, boolean oneWay, int maxPassingBytes) implements Cut {
    @Override
    public boolean blocks(NodeId from, NodeId to) {
        return (from.equals(first) && to.equals(second)) || (!oneWay && from.equals(second) && to.equals(first));
    }

    @Override
    public boolean spares(int sizeBytes) {
        return sizeBytes <= maxPassingBytes;
    }

    @Override
    public boolean isClean() {
        return false;
    }
}
