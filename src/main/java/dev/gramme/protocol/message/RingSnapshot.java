package dev.gramme.protocol.message;

import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ring as one node knows it: settled ring, proposal and staged changes. Members exchange it, and each saves it.
 *
 * @param settled the settled ring; its version is 0 if the sender knows none
 * @param proposal the proposal with the highest id to replace that ring; null if there is none
 * @param staged in order of node
 */
public record RingSnapshot(Ring settled, @Nullable Proposal proposal, List<StagedChange> staged) {
    public RingSnapshot {
        staged = List.copyOf(staged);
    }
}
