package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Linearization;
import dev.gramme.sim.history.StrongOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Checks that each key of a strong bucket behaves like a single copy: conditions hold, reads see every write that ended
 * before them, a request that is refused or has failed does nothing, and a repeated one acts once.
 */
public final class StrongKeysAreLinearizable implements Checker {
    /** A larger jump of the time can end the shortest retry window that a seed draws. */
    private static final long HARMLESS_JUMP_MILLIS = 1_000;

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> violations = new ArrayList<>();
        history.strongOperations()
                .forEach((key, operations) ->
                        violation(operations, history).ifPresent(found -> violations.add(key + ": " + found)));
        return violations;
    }

    /**
     * Keys lose their guarantees together with their votes, and forget requests early if the majority's time jumps.
     * The operations until then must still have an order.
     */
    private Optional<String> violation(List<StrongOperation> operations, History history) {
        List<StrongOperation> judged = history.mayHaveLostVotes()
                ? before(history.votesLostNanos(), operations, Excuse.COPIES_LOST, history)
                : operations;
        Optional<String> found = Linearization.violation(judged);
        OptionalLong jumpNanos = history.times().misledNanos(HARMLESS_JUMP_MILLIS);
        if (found.isPresent() && jumpNanos.isPresent()) {
            judged = before(jumpNanos.getAsLong(), judged, Excuse.MOST_CLOCKS_WRONG, history);
            found = Linearization.violation(judged);
        }
        history.tally().judged(getClass(), judged.size());
        return found;
    }

    private List<StrongOperation> before(long nanos, List<StrongOperation> operations, Excuse excuse, History history) {
        List<StrongOperation> before = new ArrayList<>();
        for (StrongOperation operation : operations) {
            operation
                    .asOf(nanos)
                    .ifPresentOrElse(before::add, () -> history.tally().excused(getClass(), excuse));
        }
        return before;
    }
}
