package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Version;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a write reported as {@code failed} was not written: no final state contains it, nor does any read that
 * began after the failure.
 */
public final class FailedWritesNeverAppear implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        history.tally()
                .judged(
                        getClass(),
                        history.writes().stream().filter(Write::failedCertainly).count());
        List<String> found = new ArrayList<>();
        for (FinalState finalState : finalStates) {
            for (Version sibling : finalState.merged().siblings()) {
                Write write = history.writeOf(sibling);
                if (write.failedCertainly()) {
                    found.add(write + " was reported as failed " + write.attempts() + " but is there: "
                            + finalState.describe(history));
                }
            }
        }
        for (Read read : history.reads()) {
            if (read.outcome() instanceof GetOutcome.Read answer) {
                for (Version sibling : answer.versions().siblings()) {
                    Write write = history.writeOf(sibling);
                    if (write.failedCertainly() && write.attempts().getLast().answeredNanos() < read.invokedNanos()) {
                        found.add(write + " was reported as failed " + write.attempts() + " but was read: " + read);
                    }
                }
            }
        }
        return found;
    }
}
