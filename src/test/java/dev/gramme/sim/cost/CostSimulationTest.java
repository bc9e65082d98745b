package dev.gramme.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.cluster.Tampering;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each case with slow links and with slow disks. {@code -Dcost.case} chooses cases by a regular expression. */
@Tag("slow")
class CostSimulationTest {
    private static final long FIRST = Long.getLong("cost.first", 1);
    private static final int SEEDS = Integer.getInteger("cost.seeds", 2);

    static Stream<Arguments> runs() {
        return Stream.of(CostCase.values())
                .filter(each -> each.name().matches(System.getProperty("cost.case", ".*")))
                .flatMap(each -> LongStream.range(FIRST, FIRST + SEEDS).mapToObj(seed -> Arguments.of(each, seed)));
    }

    @ParameterizedTest
    @MethodSource("runs")
    void work_is_bounded_and_disturbs_no_bystander(CostCase costCase, long seed) {
        CostSimulation.Verdict verdict = new CostSimulation(costCase, seed, Tampering.NONE).run();
        System.out.println(verdict.figures());
        assertThat(verdict.findings()).isEmpty();
    }
}
