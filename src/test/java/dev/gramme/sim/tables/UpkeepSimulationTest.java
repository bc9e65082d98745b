package dev.gramme.sim.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.Scenario;
import dev.gramme.sim.Simulation;
import dev.gramme.sim.Tampering;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class UpkeepSimulationTest {
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int SEEDS = Integer.getInteger("simulation.upkeep.seeds", 1);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "items expire",
                "items expire during crashes",
                "items expire during network partitions, with skewed clocks",
                "items expire while nodes join and leave"
            })
    void only_expired_items_and_those_of_deleted_tables_vanish(String scenario) {
        assertThat(LongStream.range(FIRST, FIRST + SEEDS)
                        .boxed()
                        .flatMap(seed ->
                                Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null).findings().stream()
                                        .map(finding -> "seed " + seed + ": " + finding)))
                .isEmpty();
    }
}
