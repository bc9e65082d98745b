package dev.gramme.protocol.core.replica;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.ReplicaStatus;

/**
 * The answer of one node to a read: its state of the key, that is, the siblings and their causal context.
 *
 * @param hinted whether part of the state comes from hints for others
 * @param status {@code OK}, {@code INCOMPLETE} or {@code DAMAGED}
 * @param fence how recent the state is, by a number that grows with each purge of tombstones. A state from before a
 *     purge may hold a value that was deleted
 */
public record ReadResult(VersionSet state, boolean hinted, ReplicaStatus status, PurgeFence fence) {
    /** Whether the node may have lost versions of the key, so that the answer does not count towards R. */
    public boolean incomplete() {
        return status != ReplicaStatus.OK;
    }
}
