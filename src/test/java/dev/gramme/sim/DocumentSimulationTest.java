package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients change the same few documents at all nodes while faults happen, and repeat their requests. */
@Tag("slow")
class DocumentSimulationTest {
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int SEEDS = Integer.getInteger("simulation.documents.seeds", 2);
    private static final int MAX_REPORTED = 3;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "documents",
                "documents beside crashes",
                "documents beside isolated nodes",
                "documents beside wiped disks",
                "documents in a restored backup",
                "documents while nodes join and leave",
                "documents expire during network partitions",
                "lists during crashes, with wrong clocks",
                "lists with isolated nodes",
                "lists in a restored backup",
            })
    void documents_contain_each_change_once(String scenario) {
        List<Simulation.Verdict> verdicts = LongStream.range(FIRST, FIRST + SEEDS)
                .parallel()
                .mapToObj(seed -> Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null))
                .toList();
        List<String> reports = verdicts.stream()
                .filter(verdict -> !verdict.findings().isEmpty())
                .map(Simulation.Verdict::report)
                .toList();
        assertTrue(
                reports.isEmpty(),
                () -> reports.size() + " of " + SEEDS + " seeds broke a promise.\n"
                        + String.join("\n", reports.subList(0, Math.min(MAX_REPORTED, reports.size()))));
    }
}
