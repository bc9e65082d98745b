package dev.gramme.sim.checks;

import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Tally;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks a rule inside the nodes while the simulation runs, and collects the breaches. The checkers of {@code history}
 * look at the cluster from outside, after the run.
 */
public abstract class LiveChecker {
    private final Timeline timeline;
    private final List<String> findings = new ArrayList<>();

    private final Tally tally = new Tally();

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

    final void judged() {
        tally.judged(getClass());
    }

    /** See {@link Tally#judges}. */
    final boolean judges(@Nullable Excuse excuse) {
        return tally.judges(getClass(), excuse);
    }

    final long nowNanos() {
        return timeline.nowNanos();
    }

    public final Tally tally() {
        return tally;
    }
}
