package dev.gramme.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.sim.engine.Trace;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each of {@link MemberScenarios} with one seed. */
@Tag("slow")
class MemberScenariosTest {
    private static final int SITE_SEEDS = Integer.getInteger("simulation.sites.seeds", 1);
    private static final long FIRST = Long.getLong("simulation.first", 1);

    @Test
    void no_promise_depends_on_who_the_members_are() {
        List<Scenario> scenarios = MemberScenarios.SCENARIOS;
        List<Simulation.Verdict> verdicts = IntStream.range(0, scenarios.size())
                .parallel()
                .mapToObj(i -> Simulation.run(1 + i, scenarios.get(i), Tampering.NONE, null))
                .toList();
        assertEquals(
                List.of(),
                verdicts.stream()
                        .filter(verdict -> !verdict.findings().isEmpty())
                        .map(Simulation.Verdict::report)
                        .toList());
        Set<RareCase> reached = EnumSet.noneOf(RareCase.class);
        verdicts.forEach(verdict -> reached.addAll(verdict.rareCases().keySet()));
        assertTrue(reached.containsAll(Set.of(RareCase.REMOVED_MEMBERS_RETURNED, RareCase.NODE_UPGRADED)));
    }

    @Test
    void each_site_keeps_its_promises_and_all_converge() {
        List<Simulation.Verdict> verdicts = LongStream.range(FIRST, FIRST + SITE_SEEDS)
                .boxed()
                .flatMap(seed -> MemberScenarios.SITES.stream()
                        .map(scenario -> Map.entry(seed, seed % 2 == 0 ? scenario.plusAllClients() : scenario)))
                .toList()
                .parallelStream()
                .map(run -> Simulation.run(run.getKey(), run.getValue(), Tampering.NONE, null))
                .toList();

        assertThat(verdicts.stream()
                        .filter(verdict -> !verdict.findings().isEmpty())
                        .map(Simulation.Verdict::report))
                .isEmpty();
        assertThat(verdicts).anyMatch(verdict -> verdict.rareCases().containsKey(RareCase.SITE_ANSWERED_DURING_CUT));
    }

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
