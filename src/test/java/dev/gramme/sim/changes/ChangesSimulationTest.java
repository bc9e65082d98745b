package dev.gramme.sim.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.Scenario;
import dev.gramme.sim.Simulation;
import dev.gramme.sim.Tampering;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ChangesSimulationTest {
    private static final int SEEDS = Integer.getInteger("simulation.changes.seeds", 2);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "changed keys during crashes",
                "changed keys during network partitions",
                "changed keys while nodes join and leave",
                "a history during crashes",
                "a history that loses its head",
                "a history that ends",
                "a history that ends while nodes join and leave",
                "a history with rival publishers",
                "a history while nodes join and leave",
                "a history with a wiped disk and a restore"
            })
    void a_copy_that_follows_the_stream_ends_equal_to_the_bucket(String scenario) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation.Verdict verdict = Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null);
            assertThat(verdict.findings()).as("seed %d", seed).isEmpty();
        }
    }
}
