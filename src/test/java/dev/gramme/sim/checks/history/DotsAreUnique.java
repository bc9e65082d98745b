package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import java.util.List;

/** Checks that no dot is minted twice. */
public final class DotsAreUnique implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        history.ledger().all().forEach(version -> history.tally().judged(getClass()));
        return List.copyOf(history.ledger().duplicateDots());
    }
}
