package dev.gramme.sim.faults.pods;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.MemberScenarios;
import dev.gramme.sim.Scenario;
import dev.gramme.sim.Simulation;
import dev.gramme.sim.Tampering;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each scenario of a cluster that follows its StatefulSet. Even seeds add all kinds of client. */
@Tag("slow")
class PodSimulationTest {
    private static final int SEEDS = Integer.getInteger("simulation.pods.seeds", 1);
    private static final long FIRST = Long.getLong("simulation.first", 1);

    @Test
    void the_ring_follows_the_size_and_keeps_every_promise() {
        List<Scenario> scenarios = MemberScenarios.PODS;
        List<String> reports = LongStream.range(FIRST, FIRST + (long) SEEDS * scenarios.size())
                .parallel()
                .mapToObj(seed -> run(seed, scenarios.get((int) (seed % scenarios.size()))))
                .filter(verdict -> !verdict.findings().isEmpty())
                .map(Simulation.Verdict::report)
                .toList();

        assertThat(reports).isEmpty();
    }

    private static Simulation.Verdict run(long seed, Scenario scenario) {
        return Simulation.run(seed, seed % 2 == 0 ? scenario.plusAllClients() : scenario, Tampering.NONE, null);
    }
}
