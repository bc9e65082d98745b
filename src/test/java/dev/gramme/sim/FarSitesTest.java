package dev.gramme.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.sim.engine.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FarSitesTest {
    @Test
    void a_round_trip_of_300_ms_causes_no_suspicion() {
        Scenario calm = Scenario.named("two sites");
        long seed = LongStream.iterate(1, each -> each + 1)
                .filter(each -> new SimCluster(calm, each, Tampering.NONE, new Trace(null))
                                .sites()
                                .roundTripMillis()
                        == 300)
                .findFirst()
                .orElseThrow();

        Simulation.Verdict verdict = Simulation.run(seed, calm, Tampering.NONE, null);

        assertThat(verdict.metricEvents())
                .containsKey(MetricEvent.MEMBER_UP)
                .doesNotContainKeys(MetricEvent.MEMBER_DOWN, MetricEvent.FALLBACK_ASKED, MetricEvent.HINT_DELIVERED);
    }
}
