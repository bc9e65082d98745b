package dev.gramme.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.MetricEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class IndexSimulationTest {
    private static final int SEEDS = Integer.getInteger("simulation.indexes.seeds", 3);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "indexes while all nodes crash",
                "indexes beside isolated nodes",
                "indexes beside wiped disks",
                "indexes while nodes join and leave",
                "indexes over arrays during network partitions",
                "indexes over arrays with wiped disks"
            })
    void each_index_equals_its_values_once_the_faults_have_ended(String scenario) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation.Verdict verdict = Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null);

            assertThat(verdict.findings()).as(verdict::report).isEmpty();
            assertThat(verdict.metricEvents())
                    .containsKeys(MetricEvent.INDEX_DEBT_PAID, MetricEvent.INDEX_PARTITION_PASSED);
        }
    }
}
