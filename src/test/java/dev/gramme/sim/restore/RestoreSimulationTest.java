package dev.gramme.sim.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.restore.RestoreSimulation.Flaw;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups are restored into a cluster that is in use. */
@Tag("slow")
class RestoreSimulationTest {
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int SEEDS = Integer.getInteger("simulation.restore.seeds", 8);
    private static final int MAX_SEEDS_FOR_A_FLAW = 60;

    @Test
    void each_key_ends_with_its_latest_write_in_either_cluster() {
        assertThat(LongStream.range(FIRST, FIRST + SEEDS)
                        .parallel()
                        .mapToObj(seed -> RestoreSimulation.run(seed, Flaw.NONE))
                        .filter(findings -> !findings.isEmpty()))
                .isEmpty();
    }

    @Test
    void some_keys_are_verified_by_their_leaves() {
        assertThat(LongStream.rangeClosed(1, MAX_SEEDS_FOR_A_FLAW).anyMatch(RestoreSimulation::verifiesByLeaves))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "MERGES_STRONG_KEYS, its latest write was",
        "KEEPS_PROPERTIES, the bucket has other properties",
        "OVERLOOKS_TABLES, place=orders",
        "OVERLOOKS_DELETED_TABLES, the deleted table is back",
        "LOSES_RECORDS, finds neither the backup"
    })
    void a_flawed_restore_is_noticed(Flaw flaw, String finding) {
        assertThat(LongStream.rangeClosed(1, MAX_SEEDS_FOR_A_FLAW)
                        .anyMatch(seed ->
                                RestoreSimulation.run(seed, flaw).toString().contains(finding)))
                .isTrue();
    }

    @Test
    void transactions_are_restored_whole_and_act_once() {
        assertThat(LongStream.range(FIRST, FIRST + 3L * SEEDS)
                        .parallel()
                        .mapToObj(seed -> BankRestoreSimulation.run(seed, BankRestoreSimulation.Flaw.NONE))
                        .filter(findings -> !findings.isEmpty()))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "JUDGES_BY_BALLOTS, the total is",
        "DATES_VALUES_BY_RELEASE, the total is",
        "DROPS_TRANSACTION_RECORDS, after the retries",
        "LEAVES_TRANSACTIONS_UNFINISHED, the total is",
        "NO_PURGE_IS_INTERNAL, the backup is rejected",
        "EVERY_PURGE_IS_INTERNAL, has undone a later delete",
        "REPORTS_NOTHING, the report is wrong"
    })
    void a_flawed_restore_of_transactions_is_noticed(BankRestoreSimulation.Flaw flaw, String finding) {
        assertThat(LongStream.rangeClosed(1, 5 * MAX_SEEDS_FOR_A_FLAW)
                        .anyMatch(seed ->
                                BankRestoreSimulation.run(seed, flaw).toString().contains(finding)))
                .isTrue();
    }
}
