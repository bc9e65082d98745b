package dev.gramme.protocol.core.report;

import dev.gramme.model.ring.NodeId;
import java.util.List;

/**
 * The result of a purge round, for operators to see. The partition's first owner gives the round up if a member refuses
 * or stays silent.
 *
 * @param committed whether the tombstones were purged; else the round was given up
 * @param keys how many keys the round was about
 * @param waitedFor members that had not answered, and so hold the tombstones back until an operator sees to them. Empty
 *     if the round was committed, or if a member refused for now, which a later round simply tries again
 * @param atMillis wall-clock time
 */
public record PurgeReport(int partition, boolean committed, int keys, List<NodeId> waitedFor, long atMillis) {
    public PurgeReport {
        waitedFor = List.copyOf(waitedFor);
    }
}
