package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that hints and anti-entropy bring all owners to the same state once the faults are over, and that every final
 * read returns it.
 */
public final class ReplicasConverge implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        history.tally().judged(getClass(), finalStates.size());
        List<String> found = new ArrayList<>();
        for (FinalState finalState : finalStates) {
            List<Version> purged = history.purgedStates().versions(finalState.key(), Long.MAX_VALUE);
            List<Dot> expected = dots(finalState.merged(), purged);
            for (Map.Entry<NodeId, VersionSet> owner :
                    finalState.statesOfOwners().entrySet()) {
                if (!dots(owner.getValue().resolve(finalState.policy()), purged).equals(expected)) {
                    found.add("owner " + owner.getKey() + " still holds " + dots(owner.getValue(), purged)
                            + " with context " + owner.getValue().context() + " in the end: "
                            + finalState.describe(history));
                }
            }
            for (Read read : finalState.reads()) {
                if (!(read.outcome() instanceof GetOutcome.Read answer)) {
                    found.add("the healed cluster did not answer " + read);
                } else if (!dots(answer.versions(), purged).equals(expected)) {
                    found.add("read through " + read.asked() + " at R=" + read.r() + " shows "
                            + dots(answer.versions(), purged) + ": " + finalState.describe(history));
                }
            }
        }
        return found;
    }

    /**
     * Returns the dots of the siblings, except purged ones: during a purge some owners still have them and others do
     * not.
     */
    private static List<Dot> dots(VersionSet state, List<Version> purged) {
        List<Dot> gone = purged.stream().map(Version::dot).toList();
        return state.siblings().stream()
                .map(Version::dot)
                .filter(dot -> !gone.contains(dot))
                .toList();
    }
}
