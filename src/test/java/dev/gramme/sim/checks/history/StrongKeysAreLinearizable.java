package dev.gramme.sim.checks.history;

import dev.gramme.model.ring.Key;
import dev.gramme.sim.engine.Timeline;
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
    /** Repeats within this time are tried first: the search can get lost among many that may act at any time. */
    private static final long PROMPT_NANOS = 2 * Timeline.SECOND;

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> violations = new ArrayList<>();
        history.strongOperations()
                .forEach((key, operations) ->
                        violation(key, operations, history).ifPresent(found -> violations.add(key + ": " + found)));
        return violations;
    }

    /** Keys lose their guarantees together with their votes, but what happened until then must still have an order. */
    private Optional<String> violation(Key key, List<StrongOperation> operations, History history) {
        OptionalLong lostNanos = history.losses().votesLostNanos(key);
        List<StrongOperation> judged =
                lostNanos.isPresent() ? before(lostNanos.getAsLong(), operations, history) : operations;
        history.tally().judged(getClass(), judged.size());
        return Linearization.violation(judged).flatMap(found -> violationWithRepeats(key, judged, history));
    }

    /** Lets each write act again whose retry window was ended by a jump of the time. */
    private Optional<String> violationWithRepeats(Key key, List<StrongOperation> operations, History history) {
        List<StrongOperation> repeated = new ArrayList<>();
        for (StrongOperation write : operations) {
            if (write.mayHaveActed() && history.shortenedWindows().excuse(key, write.name()) instanceof Excuse excuse) {
                history.tally().excused(getClass(), excuse);
                repeated.add(write);
            }
        }
        return Linearization.violation(withRepeats(operations, repeated, /* arePrompt= */ true))
                .flatMap(found -> Linearization.violation(withRepeats(operations, repeated, /* arePrompt= */ false)));
    }

    private static List<StrongOperation> withRepeats(
            List<StrongOperation> operations, List<StrongOperation> repeated, boolean arePrompt) {
        List<StrongOperation> all = new ArrayList<>(operations);
        for (StrongOperation write : repeated) {
            all.removeIf(other -> other.equals(write) || other.isRefusedOver(write));
            all.addAll(write.actingTwice(arePrompt ? write.invokedNanos() + PROMPT_NANOS : Long.MAX_VALUE));
        }
        return all;
    }

    private List<StrongOperation> before(long lostNanos, List<StrongOperation> operations, History history) {
        List<StrongOperation> before = new ArrayList<>();
        for (StrongOperation operation : operations) {
            operation
                    .asOf(lostNanos)
                    .ifPresentOrElse(before::add, () -> history.tally().excused(getClass(), Excuse.COPIES_LOST));
        }
        return before;
    }
}
