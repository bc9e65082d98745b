package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.sim.clients.SingleNodeWriter;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.scenario.Scenario;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks clusters whose founder loses its disk and founds the cluster a second time, because nothing on its disk tells
 * it that others have joined.
 */
@Tag("slow")
class WipedFirstNodeTest {
    private static final int SEEDS = Integer.getInteger("simulation.founder.seeds", 2);
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int MAX_SEEDS = 40;

    private static List<String> reports(String scenario, long first, @Nullable Consumer<String> lines) {
        return LongStream.range(first, first + SEEDS)
                .parallel()
                .mapToObj(seed -> Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, lines))
                .filter(verdict -> !verdict.findings().isEmpty())
                .map(Simulation.Verdict::report)
                .toList();
    }

    @Test
    void strict_reads_see_the_writes_that_a_founder_acknowledged_before_it_was_wiped() {
        assertEquals(List.of(), reports("the founder is wiped while others join it", FIRST, null));
    }

    @Test
    void writes_to_a_founder_that_founds_its_cluster_again_survive() {
        AtomicInteger writes = new AtomicInteger();
        // An empty founder mostly hears from the others, and yields, before the first write.
        for (long first = FIRST; writes.get() == 0 && first < FIRST + MAX_SEEDS; first += SEEDS) {
            List<String> reports = reports("the wiped founder founds its cluster again", first, line -> {
                if (line.endsWith(SingleNodeWriter.ACKNOWLEDGED_ALONE)) {
                    writes.incrementAndGet();
                }
            });
            assertEquals(List.of(), reports);
        }
        assertTrue(writes.get() > 0, "the founder acknowledged no write alone");
    }
}
