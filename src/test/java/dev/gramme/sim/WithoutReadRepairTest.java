package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.sim.mutants.AntiEntropyMutants;
import dev.gramme.sim.scenario.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that anti-entropy alone makes owners equal, even if no read repairs anything. */
@Tag("slow")
class WithoutReadRepairTest {
    private static final int SEEDS = 2;

    @ParameterizedTest
    @ValueSource(strings = {"lost hints", "a wiped disk", "a rolled-back disk", "a long absence"})
    void owners_become_equal_without_read_repair(String scenario) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation.Verdict verdict =
                    Simulation.run(seed, Scenario.named(scenario), new AntiEntropyMutants.NoReadRepair(), null);
            assertTrue(verdict.findings().isEmpty(), verdict::report);
        }
    }
}
