package dev.gramme.sim.checks;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks that a read is marked unless owners have vouched for it, that no write built on a marked one destroys a value,
 * and that no key of a lost partition is reported as missing.
 */
public final class OnlyOwnersDenyKeys extends LiveChecker {
    public OnlyOwnersDenyKeys(Timeline timeline) {
        super(timeline);
    }

    /** @param answers the nodes that may have answered the read, each with whether its copy may have been complete */
    void answered(OwnersCopies copies, GetOutcome.Read read, SortedMap<NodeId, Boolean> answers) {
        judged();
        if (!read.isConfirmed()) {
            return;
        }
        if (!mayConfirm(copies, answers, List.of())) {
            addFinding("a read of " + copies.key() + " is unmarked, but its owners are " + copies.owners()
                    + ", and the answers came from " + answers);
        }
        copies.versions()
                .filter(version -> !read.replicaState().context().covers(version.dot()))
                .filter(version -> !mayConfirm(copies, answers, copies.holders(version)))
                .findFirst()
                .ifPresent(version -> addFinding("an unmarked read of " + copies.key() + " lacks " + version.dot()
                        + ", which " + copies.holders(version) + " hold; the answers came from " + answers));
    }

    /** Whether the answers of the other owners include a complete copy, or are a majority. */
    private static boolean mayConfirm(OwnersCopies copies, SortedMap<NodeId, Boolean> answers, List<NodeId> except) {
        SortedMap<NodeId, Boolean> others = new TreeMap<>(answers);
        others.keySet().retainAll(copies.owners());
        except.forEach(others::remove);
        return others.containsValue(true) || 2 * others.size() > copies.owners().size();
    }

    /** An owner has answered a get of a missing key, while no owner had an intact copy and its own was lost. */
    public void answeredInLostPartition(NodeId owner, Key key, GetOutcome outcome) {
        judged();
        if (outcome instanceof GetOutcome.Read) {
            addFinding(owner + " reports " + key + " as missing, although its partition is lost");
        }
    }

    /** The REST API has found after this read that the condition of a put holds. */
    public void conditionHeld(OwnersCopies copies, GetOutcome.Read read) {
        if (Bucket.isLastWriteWins(copies.key()) && read.visible().values().isEmpty()) {
            judged();
            copies.deniedBy(read)
                    .filter(version -> !version.content().tombstone())
                    .findFirst()
                    .ifPresent(version -> addFinding("a create-only put of " + copies.key() + " replaces "
                            + version.dot() + ", which all owners hold"));
        }
    }
}
