package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients write the same few keys of a strong bucket at all nodes while faults happen, and repeat their requests. */
@Tag("slow")
class StrongSimulationTest {
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int SEEDS = Integer.getInteger("simulation.strong.seeds", 2);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "strong keys beside crashes",
                "strong keys at durability interval",
                "strong keys beside isolated nodes",
                "strong keys beside wiped disks",
                "strong keys beside wrong clocks",
                "strong keys while nodes join and leave",
                "strong keys while nodes are replaced",
                "strong keys during pauses longer than every deadline",
                "transactions during crashes",
                "transactions while all nodes crash",
                "transactions during network partitions",
                "transactions with wrong clocks",
                "transactions with wiped disks",
                "transactions while nodes join and leave",
                "items during crashes",
                "items during network partitions",
                "items during long pauses",
                "items while nodes join and leave",
                "items during an upgrade",
                "removed members return + BACKGROUND_DELETES + DOCUMENTS + STRONG_KEYS",
            })
    void each_key_behaves_like_a_single_copy(String scenario) {
        List<String> reports = LongStream.range(FIRST, FIRST + SEEDS)
                .parallel()
                .mapToObj(seed -> Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null))
                .filter(verdict -> !verdict.findings().isEmpty())
                .map(Simulation.Verdict::report)
                .toList();

        assertEquals(List.of(), reports);
    }
}
