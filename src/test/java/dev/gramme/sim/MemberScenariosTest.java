package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each of {@link MemberScenarios} with one seed. */
@Tag("slow")
class MemberScenariosTest {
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
}
