package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deletes many keys in the background while faults happen and clients go on writing. */
@Tag("slow")
class BulkDeleteSimulationTest {
    @ParameterizedTest
    @CsvSource({
        "background deletes while nodes crash, 2",
        "background deletes beside wrong clocks, 1",
        "background deletes while nodes join and leave, 1",
        "background deletes while nodes with wrong clocks join and leave, 1",
    })
    void background_deletes_leave_nothing_and_spare_later_writes(String scenario, int seeds) {
        List<Simulation.Verdict> verdicts = LongStream.rangeClosed(1, seeds)
                .parallel()
                .mapToObj(seed -> Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null))
                .toList();
        List<String> reports = verdicts.stream()
                .filter(verdict -> !verdict.findings().isEmpty())
                .map(Simulation.Verdict::report)
                .toList();
        assertEquals(List.of(), reports);
        long done = verdicts.stream()
                .mapToLong(verdict -> verdict.rareCases().getOrDefault(RareCase.BULK_DELETE_DONE, 0L))
                .sum();
        assertTrue(done > seeds, "only " + done + " background deletes were done");
    }
}
