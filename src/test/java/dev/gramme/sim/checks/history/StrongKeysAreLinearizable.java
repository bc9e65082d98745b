package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Linearization;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that each key of a strong bucket behaves like a single copy: conditions hold, reads see every write that ended
 * before them, a request that is refused or has failed does nothing, and a repeated one acts once.
 */
public final class StrongKeysAreLinearizable implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> violations = new ArrayList<>();
        if (!history.mayHaveLostVotes()) {
            history.strongOperations()
                    .forEach((key, operations) ->
                            Linearization.violation(operations).ifPresent(found -> violations.add(key + ": " + found)));
        }
        return violations;
    }
}
