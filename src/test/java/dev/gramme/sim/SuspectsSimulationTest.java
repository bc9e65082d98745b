package dev.gramme.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.scenario.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes pause one after another for long enough to be suspected, as cold or busy nodes do. */
@Tag("slow")
class SuspectsSimulationTest {
    private static final int SEEDS = Integer.getInteger("simulation.suspects.seeds", 2);

    @ParameterizedTest
    @ValueSource(strings = {"three nodes pause in turn", "nodes pause in turn"})
    void a_request_whose_deadline_outlasts_the_pauses_succeeds(String scenario) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Simulation.Verdict verdict = Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null);

            assertThat(verdict.findings()).as(verdict::report).isEmpty();
            assertThat(verdict.guaranteedRequests()).isPositive();
        }
    }
}
