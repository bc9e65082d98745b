package dev.gramme.protocol.message.cluster;

import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ring as one node knows it, with any changes to come. Members exchange it by gossip, and each saves it on its
 * disk.
 *
 * @param settled the ring that is in force; its version is 0 if the sender knows none
 * @param proposal the next ring, which an operator has committed and to which the members are moving; of several, the
 *     one with the highest id. Null if there is none
 * @param staged the changes that an operator has requested but not committed yet, in order of node
 */
public record RingSnapshot(Ring settled, @Nullable Proposal proposal, List<StagedChange> staged) {
    public RingSnapshot {
        staged = List.copyOf(staged);
    }
}
