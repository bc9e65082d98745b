package dev.gramme.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.scenario.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the purge scenarios do purge tombstones and take the rare paths around it. Otherwise their seeds would
 * prove nothing.
 *
 * <p>Any change of the product can change what a seed does, so each row needs a scenario in which many seeds reach its
 * event. Some rows vary a named scenario for that, since a new named scenario would change what all seeds draw.
 */
@Tag("slow")
class TombstonePurgeSimulationTest {
    private static final int MAX_SEEDS = 20;

    /**
     * An answer is outdated only from the start of a restored node until it catches up with the purge. This scenario
     * restores an old snapshot of a node that owns every key, and pauses another owner so that reads turn to it.
     */
    private static final String OLD_SNAPSHOT = "tombstone purges despite rolled-back disks"
            + " - ROLL_BACK_DISK - CRASH - DUPLICATE + RESTORE_SNAPSHOT + 3 nodes";

    @ParameterizedTest
    @CsvSource({
        "tombstone purges, KEY_PURGED",
        "tombstone purges, OUTDATED_REFUSED",
        "tombstone purges despite isolated nodes, KEY_PURGED",
        "a backup restored after tombstone purges, OUTDATED_REFUSED",
        "tombstone purges despite rolled-back disks, KEY_PURGED",
        "tombstone purges despite rolled-back disks - CRASH + 3 nodes, PURGE_MISSED",
        OLD_SNAPSHOT + ", OUTDATED_ANSWER_PASSED_OVER",
        "tombstone purges despite restored disk images, KEY_PURGED",
        "tombstone purges despite restored disk images, PURGE_MISSED",
        "values expire, KEY_PURGED",
        "values expire, VALUE_RECLAIMED",
        "tombstone purges while nodes join and leave, KEY_PURGED",
        "tombstone purges at high latency, KEY_PURGED",
        "tombstone purges at high latency, PARTITION_PULLED",
    })
    void some_seed_of_the_scenario_reaches_this_event(String scenario, MetricEvent metricEvent) {
        for (long seed = 1; seed <= MAX_SEEDS; seed++) {
            Simulation.Verdict verdict = Simulation.run(seed, Scenario.named(scenario), Tampering.NONE, null);
            assertTrue(verdict.findings().isEmpty(), verdict::report);
            if (verdict.metricEvents().getOrDefault(metricEvent, 0L) > 0) {
                return;
            }
        }
        fail("none of " + MAX_SEEDS + " seeds of '" + scenario + "' reached " + metricEvent);
    }

    @Test
    void some_seed_restores_a_backup_from_before_a_purge() {
        for (long seed = 1; seed <= MAX_SEEDS; seed++) {
            Scenario scenario = Scenario.named("a backup restored after tombstone purges - CRASH");
            Simulation.Verdict verdict = Simulation.run(seed, scenario, Tampering.NONE, null);
            assertTrue(verdict.findings().isEmpty(), verdict::report);
            if (verdict.rareCases().getOrDefault(RareCase.BACKUP_RESTORED_AFTER_PURGE, 0L) > 0) {
                return;
            }
        }
        fail("none of " + MAX_SEEDS + " seeds restored such a backup");
    }
}
