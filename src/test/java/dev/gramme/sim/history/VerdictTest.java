package dev.gramme.sim.history;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.sim.Simulation;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Checks the report of a failed run. */
class VerdictTest {
    @Test
    void a_report_says_how_to_run_the_seed_again_in_the_same_scenario() {
        Simulation.Verdict verdict = new Simulation.Verdict(
                59, "full disks", new TreeSet<>(), List.of("a finding"), 0, 0, 0, 0, Map.of(), Map.of(), new Tally());

        String report = verdict.report();

        assertTrue(report.contains("--replay 59 --scenario 'full disks'"), report);
    }
}
