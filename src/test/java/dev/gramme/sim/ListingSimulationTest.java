package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists buckets and sends batches while faults happen and the ring changes. */
@Tag("slow")
class ListingSimulationTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "records beside crashes",
                "records beside isolated nodes",
                "records beside wiped disks",
                "records while nodes join and leave"
            })
    void pages_and_batches_of_records_keep_every_promise(String scenario) {
        Simulation.Verdict verdict = Simulation.run(1, Scenario.named(scenario), Tampering.NONE, null);
        assertTrue(verdict.findings().isEmpty(), verdict::report);
        assertTrue(verdict.rareCases().containsKey(RareCase.BUCKET_LISTED), "no listing ended while there were faults");
    }

    @ParameterizedTest
    @CsvSource({
        "listings beside random faults, 8",
        "listings beside isolated nodes, 2",
        "listings beside wiped disks, 2",
        "listings while nodes join and leave, 2",
    })
    void listings_and_batches_keep_every_promise(String scenario, int seeds) {
        List<Simulation.Verdict> verdicts = LongStream.rangeClosed(1, seeds)
                .parallel()
                .mapToObj(seed -> Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null))
                .toList();
        List<String> reports = verdicts.stream()
                .filter(verdict -> !verdict.findings().isEmpty())
                .map(Simulation.Verdict::report)
                .toList();
        assertEquals(List.of(), reports);
        long listed = verdicts.stream()
                .mapToLong(verdict -> verdict.rareCases().getOrDefault(RareCase.BUCKET_LISTED, 0L))
                .sum();
        assertTrue(listed > seeds, "only " + listed + " listings ended while there were faults");
        long batches = verdicts.stream()
                .mapToLong(verdict -> verdict.rareCases().getOrDefault(RareCase.BATCH_ENDED, 0L))
                .sum();
        assertTrue(batches > 5L * seeds, "only " + batches + " batches ended");
    }
}
