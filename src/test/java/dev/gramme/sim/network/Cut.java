package dev.gramme.sim.network;

import dev.gramme.model.ring.NodeId;

/** Something that keeps messages from passing between some nodes. */
public sealed interface Cut permits NetworkPartition, BrokenLink {
    /** Whether any message is kept from passing this way. */
    boolean blocks(NodeId from, NodeId to);

    /** Whether a message of this size passes all the same. */
    boolean spares(int sizeBytes);

    /** Whether the nodes form groups that are connected within, and hear nothing of each other. */
    boolean isClean();
}
