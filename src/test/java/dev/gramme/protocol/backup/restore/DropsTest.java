package dev.gramme.protocol.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.version.PurgeFence;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DropsTest {
    private static final long BACKUP_MILLIS = 100 * PurgeFence.CLOCK_MARGIN_MILLIS;

    private static Drops dropped(long millis, boolean isInProgress) {
        return new Drops(Map.of("carts", millis), isInProgress ? Set.of("carts") : Set.of(), BACKUP_MILLIS);
    }

    private static RestorePlan plan(Drops ofBackup, Drops ofCluster, boolean returnsDeleted) {
        BackupContents backup = new BackupContents(
                List.of(BucketProperties.builder("carts").ttlSeconds(60).build()), ofBackup);
        return new RestorePlan(
                backup, new KnownBuckets(List.of(), bucket -> false, List.of(), ofCluster), List.of(), returnsDeleted);
    }

    @Test
    void a_bucket_that_was_dropped_after_the_backup_is_left_out_whatever_the_clocks_say() {
        RestorePlan plan = plan(dropped(1, false), dropped(BACKUP_MILLIS - 1_000, false), false);

        assertThat(plan.changes()).isEmpty();
        assertThat(plan.detours()).containsEntry("carts", Findings.LEFT_OUT);
        assertThat(plan.notes()).singleElement().asString().contains("dropped after the backup");
    }

    @Test
    void the_operator_can_ask_for_it_once_the_drop_is_done() {
        assertThat(plan(Drops.NONE, dropped(BACKUP_MILLIS, false), true).changes())
                .hasSize(1);
        assertThat(plan(Drops.NONE, dropped(BACKUP_MILLIS, true), true).changes())
                .isEmpty();
    }

    @Test
    void a_drop_that_the_backup_knows_or_that_is_much_older_is_no_obstacle() {
        Drops recent = dropped(BACKUP_MILLIS - 1_000, false);

        assertThat(plan(recent, recent, false).changes()).hasSize(1);
        assertThat(plan(dropped(0, false), dropped(1, false), false).changes()).hasSize(1);
    }

    @Test
    void what_a_backup_has_found_of_a_bucket_during_its_drop_is_never_restored() {
        assertThat(plan(dropped(BACKUP_MILLIS, true), Drops.NONE, true).detours())
                .containsEntry("carts", Findings.LEFT_OUT);
    }
}
