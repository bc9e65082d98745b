package dev.gramme.sim.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class SnapshotSimulationTest {
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int SEEDS = Integer.getInteger("simulation.snapshot.seeds", 6);
    private static final int MAX_SEEDS_FOR_A_FLAW = 40;

    @Test
    void a_consistent_backup_has_each_transfer_whole_or_not_at_all() {
        List<SnapshotSimulation.Result> results = LongStream.range(FIRST, FIRST + SEEDS)
                .mapToObj(seed -> SnapshotSimulation.run(seed, SnapshotSimulation.Flaw.NONE))
                .toList();

        assertThat(results).flatMap(SnapshotSimulation.Result::findings).isEmpty();
        assertThat(results.stream()
                        .mapToInt(SnapshotSimulation.Result::accepted)
                        .sum())
                .isGreaterThan(2 * SEEDS);
        assertThat(results.stream().mapToInt(SnapshotSimulation.Result::refused).sum())
                .isPositive();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void a_flawed_snapshot_is_noticed(SnapshotSimulation.Flaw flaw) {
        assertThat(LongStream.rangeClosed(1, MAX_SEEDS_FOR_A_FLAW)
                        .anyMatch(seed ->
                                !SnapshotSimulation.run(seed, flaw).findings().isEmpty()))
                .isTrue();
    }
}
