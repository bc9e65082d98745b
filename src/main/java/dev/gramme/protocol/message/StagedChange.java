package dev.gramme.protocol.message;

import dev.gramme.model.ring.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A change of the members that an operator has requested and not yet committed. It is gossiped, so that it can be
 * planned and committed at any node. Of two changes for the same node, the one with the higher number holds, then the
 * one with the later kind. It counts only while the settled ring is still {@code base}.
 *
 * @param node the node that joins, leaves or changes
 * @param number higher than any that the staging node had seen
 * @param base the version of the settled ring when the change was staged
 * @param weight the new weight for {@link Kind#WEIGHT}, otherwise 0
 * @param successor the node that takes all places for {@link Kind#REPLACE}, otherwise null
 */
public record StagedChange(
        NodeId node,
        long number,
        long base,
        Kind kind,
        int weight,
        @Nullable NodeId successor) {
    /** The order of the constants is part of the wire format. */
    public enum Kind {
        /** No change: an earlier one was cancelled. */
        NONE,
        /** The node joins, with the zone and weight in its record. */
        JOIN,
        /** The node hands its partitions over and leaves. */
        LEAVE,
        /** The node is dead. {@code successor} takes its places, and copies the data from the other replicas. */
        REPLACE,
        /** The node is dead. The other members take its places, and copy the data from the other replicas. */
        REMOVE,
        /** The node gets another weight. */
        WEIGHT
    }
}
