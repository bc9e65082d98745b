package dev.gramme.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class CatalogueSimulationTest {
    private static final int SEEDS = Integer.getInteger("simulation.catalogue.seeds", 2);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "the catalogue during network partitions",
                "the catalogue during crashes and pauses",
                "the catalogue while nodes join"
            })
    void no_acknowledged_change_of_a_bucket_or_a_table_is_lost(String scenario) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation.Verdict verdict = Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null);

            assertThat(verdict.findings()).as(verdict::report).isEmpty();
        }
    }
}
