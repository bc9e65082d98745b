package dev.gramme.protocol.core;

import dev.gramme.model.ring.NodeId;
import java.util.List;

/**
 * The result of a <i>purge round</i>, for operators to see. In a round, the first owner of a partition gets all members
 * to agree that some old tombstones can be removed. It gives the round up if a member refuses or stays silent.
 *
 * @param committed whether the tombstones were purged; else the round was given up
 * @param keys how many keys the round was about
 * @param waitedFor members that had not answered; empty if the round was committed, or if a member refused for now
 * @param atMillis wall-clock time
 */
public record PurgeReport(int partition, boolean committed, int keys, List<NodeId> waitedFor, long atMillis) {
    public PurgeReport {
        waitedFor = List.copyOf(waitedFor);
    }
}
