package dev.gramme.sim.checks;

import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks a rule inside the nodes while the simulation runs, and collects the breaches. The checkers of {@code history}
 * look at the cluster from outside, after the run.
 */
public abstract class LiveChecker {
    private final Timeline timeline;
    private final List<String> findings = new ArrayList<>();

    LiveChecker(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Adds a finding with the current time. */
    final void addFinding(String finding) {
        findings.add(finding + ", at " + History.seconds(timeline.nowNanos()));
    }

    public final List<String> findings() {
        return findings;
    }
}
