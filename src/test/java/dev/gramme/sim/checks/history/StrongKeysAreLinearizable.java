package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Linearization;
import dev.gramme.sim.history.StrongOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that each key of a strong bucket behaves like a single copy: conditions hold, reads see every write that ended
 * before them, a request that is refused or has failed does nothing, and a repeated one acts once.
 */
public final class StrongKeysAreLinearizable implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> violations = new ArrayList<>();
        history.strongOperations()
                .forEach((key, operations) -> Linearization.violation(beforeLoss(operations, history))
                        .ifPresent(found -> violations.add(key + ": " + found)));
        return violations;
    }

    /** Keys lose their guarantees together with their votes, but what happened until then must still have an order. */
    private List<StrongOperation> beforeLoss(List<StrongOperation> operations, History history) {
        List<StrongOperation> before = new ArrayList<>();
        for (StrongOperation operation : operations) {
            Optional<StrongOperation> known =
                    history.mayHaveLostVotes() ? operation.asOf(history.votesLostNanos()) : Optional.of(operation);
            history.tally().judges(getClass(), known.isPresent() ? null : Excuse.COPIES_LOST);
            known.ifPresent(before::add);
        }
        return before;
    }
}
