package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.disk.RealEngineKeepsWrites;
import dev.gramme.sim.scenario.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies the writes of seeds with deltas, purges, hints and dropped partitions to the real storage engine. */
@Tag("slow")
class RealEngineSimulationTest {
    private static final String ON_REAL_STORAGE =
            " + FEW_CLIENTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + REAL_STORAGE";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "documents despite crashes + INDEXES",
                "strong keys at durability interval + DOCUMENTS",
                "tombstone purges while nodes join and leave + STRONG_KEYS"
            })
    void a_power_failure_loses_nothing_that_the_engine_has_acknowledged(String scenario) {
        Simulation.Verdict verdict =
                Simulation.run(1, Scenario.named(scenario + ON_REAL_STORAGE), Tampering.NONE, null);
        assertTrue(verdict.findings().isEmpty(), verdict::report);
        assertTrue(verdict.tally().judgedBy(RealEngineKeepsWrites.class) > 0);
    }
}
