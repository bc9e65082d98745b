package dev.gramme.sim.checks.history;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that the store is always writable: a put succeeds whenever its node can reach W nodes, and a get whenever its
 * node can reach R. {@code AvailabilityRule} decides when this holds.
 */
public final class ReachableQuorumsSucceed implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Write write : Stream.concat(
                        history.writes().stream(), history.documents().additions())
                .toList()) {
            for (Write.Attempt attempt : write.attempts()) {
                history.tally().judged(getClass(), attempt.mustSucceed() ? 1 : 0);
                if (attempt.mustSucceed()
                        && !(attempt.outcome() instanceof PutOutcome.Written)
                        && !isMistakenForAnother(write, attempt, history)) {
                    found.add(write + " of " + write.key() + " could reach " + attempt.w()
                            + " nodes but did not succeed: " + attempt);
                }
            }
        }
        for (Read read : Stream.concat(history.reads().stream(), history.documents().reads().stream())
                .toList()) {
            history.tally().judged(getClass(), read.mustSucceed() ? 1 : 0);
            if (read.mustSucceed() && !(read.outcome() instanceof GetOutcome.Read)) {
                found.add(
                        "a get of " + read.key() + " could reach " + read.r() + " nodes but did not succeed: " + read);
            }
        }
        return found;
    }

    /**
     * Returns whether a node refused a retry because faulty memory had altered the value of the first attempt. The
     * retry then looks like another write with the same idempotency key.
     */
    private static boolean isMistakenForAnother(Write write, Write.Attempt attempt, History history) {
        return attempt.outcome() instanceof PutOutcome.Failed failed
                && failed.failure() == Failure.IDEMPOTENCY_KEY_REUSED
                && history.ledger().isAnyAltered(write);
    }
}
