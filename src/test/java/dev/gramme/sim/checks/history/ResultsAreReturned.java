package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.StrongOperation;
import dev.gramme.sim.history.StrongOperation.FirstResult;
import java.util.ArrayList;
import java.util.List;

/** Checks that the first attempt of a write to a strong item gets the values that it has asked for. */
public final class ResultsAreReturned implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> violations = new ArrayList<>();
        history.strongOperations().forEach((key, operations) -> {
            for (StrongOperation write : operations) {
                FirstResult result = write.firstResult();
                Excuse excuse = switch (result) {
                    case LOST_WITH_PROPOSER -> Excuse.RESULT_LOST_WITH_PROPOSER;
                    case LOST_IN_CLOCK_JUMP -> Excuse.MOST_CLOCKS_WRONG;
                    case RETURNED, LOST -> null;
                    case null -> null;
                };
                if (result != null && history.tally().judges(getClass(), excuse) && result == FirstResult.LOST) {
                    violations.add(key + ": the result is lost of " + write);
                }
            }
        });
        return violations;
    }
}
