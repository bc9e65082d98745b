package dev.gramme.sim.history;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;
import java.util.SortedMap;

/**
 * The state of one key after the simulation has healed all faults and the cluster has converged.
 *
 * @param lastWriteWins whether the last write wins in the key's bucket; otherwise siblings are kept
 * @param merged the merge of all replicas and hints, resolved by the bucket's policy
 * @param statesOfOwners the state of each owner after the final reads
 * @param reads the final reads, at R = N, through different nodes
 */
public record FinalState(
        Key key,
        boolean lastWriteWins,
        VersionSet merged,
        SortedMap<NodeId, VersionSet> statesOfOwners,
        List<Read> reads) {
    public ConflictPolicy policy() {
        return lastWriteWins ? ConflictPolicy.LAST_WRITE_WINS : ConflictPolicy.SIBLINGS;
    }

    /** Describes the siblings for a finding. */
    public String describe(History history) {
        StringBuilder text = new StringBuilder();
        for (Version sibling : merged.siblings()) {
            text.append(text.isEmpty() ? "" : ", ").append(history.ledger().require(sibling.dot()));
        }
        return key + " ends as [" + text + "] with context " + merged.context();
    }
}
