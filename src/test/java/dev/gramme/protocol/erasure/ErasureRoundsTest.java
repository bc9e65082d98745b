package dev.gramme.protocol.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErasureRoundsTest {
    private static final Key KEY = Key.of("b", "ann");
    private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();

    private ErasingCluster cluster = new ErasingCluster(0);

    private long deleteKey() {
        NodeId at = cluster.node(1);
        CausalContext written = cluster.planes
                .put(at, KEY, CausalContext.EMPTY, cluster.markers.of("value"))
                .context();
        cluster.noteFiles();
        long millis = cluster.planes.wallMillis();
        cluster.planes.send(
                at,
                new PutCommand(
                        KEY,
                        written,
                        0,
                        Content.delete().withIdempotencyKey(Bytes.utf8("delete")),
                        RequestOptions.DEFAULT));
        cluster.planes.sleep(5);
        return millis;
    }

    private List<Hold.Cause> causes() {
        return cluster.status(cluster.node(1)).holds().stream().map(Hold::cause).toList();
    }

    private long watermark() {
        return cluster.status(cluster.node(1)).watermark().millis();
    }

    private void runUntilStep(ErasureStep step) {
        cluster.runUntil(
                () -> cluster.rounds.get(cluster.node(2)).task() instanceof ErasureTask task && task.step() == step);
    }

    @Test
    void a_tombstone_holds_the_watermark_at_its_time_until_it_is_purged() {
        long deleted = deleteKey();

        cluster.erase();
        assertEquals(deleted, watermark());
        assertThat(cluster.status(cluster.node(3)).holds())
                .containsExactly(
                        new Hold(Hold.Cause.TOMBSTONES, "b", deleted, deleted + ErasingCluster.PURGE_AGE_MILLIS));
        assertThat(cluster.files.values()).allMatch(Set::isEmpty);

        cluster.pass(3 * ErasingCluster.PURGE_AGE_MILLIS);
        cluster.erase();
        assertEquals(cluster.watermark(cluster.node(1)).roundMillis(), watermark());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_name_of_a_deleted_key_is_behind_the_watermark_only_if_rounds_overlook_tombstones(boolean overlooks) {
        cluster = new ErasingCluster(0, /* purgeAgeMillis= */ 60_000);
        cluster.overlooked = overlooks ? Hold.Cause.TOMBSTONES : null;
        Key key = Key.of("b", cluster.markers.of("name"));
        Content delete = Content.delete().withIdempotencyKey(Bytes.utf8("delete"));
        long deleted = cluster.planes.wallMillis();
        cluster.planes.put(
                cluster.node(1), new PutCommand(key, CausalContext.EMPTY, 0, delete, RequestOptions.DEFAULT));

        cluster.erase();

        assertThat(cluster.files.get(cluster.planes.owners(key).getFirst())).containsExactly("name");
        assertEquals(overlooks, watermark() > deleted);
    }

    @Test
    void a_member_that_is_down_is_named_and_the_request_waits_for_it() {
        cluster.down.add(cluster.node(4));
        long requested = cluster.request();
        cluster.pass(3_000);
        assertThat(cluster.status(cluster.node(1)).holds())
                .containsExactly(new Hold(Hold.Cause.NODE_SILENT, "n4", 0, 0));
        assertEquals(0, watermark());

        cluster.down.clear();
        cluster.runUntil(() -> watermark() >= requested);
    }

    @Test
    void a_full_member_whose_hints_stall_a_round_is_named() {
        NodeId full = cluster.planes.owners(KEY).getLast();
        cluster.planes.fillUpToReserve(full);
        cluster.planes.put(cluster.planes.owners(KEY).getFirst(), KEY, CausalContext.EMPTY, "value");
        assertThat(causes()).isEmpty();

        cluster.request();
        cluster.pass(3_000);

        assertEquals(0, watermark());
        assertThat(cluster.status(cluster.node(1)).holds())
                .containsExactly(new Hold(Hold.Cause.NODE_FULL, full.name(), 0, 0));
    }

    @Test
    void a_node_that_can_not_erase_a_file_is_named_and_the_same_round_goes_on_afterwards() {
        cluster.stalls.put(cluster.node(3), Hold.Cause.FILE_UNAVAILABLE);
        cluster.request();
        runUntilStep(ErasureStep.FILES);
        long began = cluster.rounds.get(cluster.node(2)).task().beganMillis();
        cluster.pass(1_000);
        assertThat(cluster.status(cluster.node(1)).holds())
                .containsExactly(new Hold(Hold.Cause.FILE_UNAVAILABLE, "n3", 0, 0));

        cluster.stalls.clear();
        cluster.runUntil(() -> watermark() == began);
        assertThat(causes()).isEmpty();
    }

    @Test
    void no_round_begins_while_any_node_lacks_a_confirmed_time() {
        cluster.planes.unconfirmedTime = cluster.node(3)::equals;
        cluster.pass(100);
        cluster.request();
        cluster.pass(1_000);

        assertThat(causes()).containsExactly(Hold.Cause.UNCONFIRMED_TIME);
        assertThat(cluster.rounds.values()).allMatch(rounds -> rounds.task() == null);
        assertEquals(0, watermark());
    }

    @ParameterizedTest
    @ValueSource(strings = {"request", "round that nobody has joined", "finished round"})
    void after_the_clocks_are_set_back_a_value_is_erased_despite_an_earlier(String event) {
        cluster.pass(100);
        cluster.aheadMillis = YEAR_MILLIS;
        switch (event) {
            case "request" -> cluster.request();
            case "finished round" -> cluster.erase();
            default -> {
                cluster.request();
                cluster.turn(cluster.node(1));
                assertThat(cluster.rounds.get(cluster.node(1)).task()).isNotNull();
            }
        }
        cluster.aheadMillis = 0;
        cluster.pass(100);
        long deleted = deleteKey();
        assertThat(watermark()).isLessThanOrEqualTo(deleted);

        cluster.erase();

        assertThat(cluster.files.values()).allMatch(Set::isEmpty);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rounds_run_by_themselves_after_the_clocks_are_set_back(boolean hadRound) {
        cluster = new ErasingCluster(/* afterMillis= */ 60_000);
        cluster.aheadMillis = YEAR_MILLIS;
        cluster.pass(100);
        if (hadRound) {
            cluster.erase();
        }

        cluster.aheadMillis = 0;
        long corrected = cluster.planes.wallMillis();

        cluster.runUntil(() -> watermark() >= corrected && watermark() <= cluster.planes.wallMillis());
    }

    @Test
    void a_small_correction_of_the_clocks_keeps_the_watermark() {
        cluster.aheadMillis = 4_000;
        cluster.erase();
        long before = watermark();
        assertThat(before).isGreaterThan(cluster.planes.wallMillis() + 100);

        cluster.aheadMillis = 0;
        cluster.pass(100);

        assertEquals(before, watermark());
    }

    @Test
    void no_round_runs_before_the_cluster_version_has_risen() {
        cluster.planes.setVersion(ClusterVersion.V0_9);
        cluster.request();
        cluster.pass(3_000);

        assertThat(causes()).containsExactly(Hold.Cause.PREVIOUS_RELEASE);
        assertEquals(0, watermark());
    }

    @Test
    void a_quarantined_file_keeps_the_watermark_where_it_was() {
        cluster.erase();
        long before = watermark();
        cluster.withQuarantine.add(cluster.node(3));
        cluster.pass(100);

        cluster.erase();

        assertEquals(before, watermark());
        assertThat(causes()).containsExactly(Hold.Cause.QUARANTINE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "file transfer"})
    void a_round_begins_again_after(String event) {
        long requested = cluster.request();
        runUntilStep(ErasureStep.FILES);
        long interrupted = cluster.planes.wallMillis();
        NodeId node = cluster.node(3);
        if (event.equals("restart")) {
            cluster.restart(node, cluster.watermark(node));
        } else {
            cluster.upheavals.put(node, 1L);
        }

        cluster.runUntil(() -> watermark() >= requested);

        assertThat(watermark()).isGreaterThanOrEqualTo(interrupted);
    }

    @Test
    void all_nodes_go_back_to_the_watermark_of_a_restored_disk_but_a_new_disk_takes_theirs() {
        cluster.erase();
        Watermark snapshot = cluster.watermark(cluster.node(2));
        cluster.pass(100);
        cluster.erase();
        long latest = watermark();

        cluster.restart(cluster.node(3), Watermark.first(true));
        cluster.pass(100);
        assertEquals(latest, cluster.watermark(cluster.node(3)).millis());

        cluster.restart(cluster.node(2), snapshot);
        assertEquals(snapshot.millis(), watermark());
        cluster.pass(100);
        assertThat(cluster.planes.ids).allMatch(node -> cluster.watermark(node).millis() == snapshot.millis());
        assertThat(snapshot.millis()).isLessThan(latest);
    }

    @Test
    void rounds_keep_the_deadline_by_themselves_and_are_no_more_frequent_than_that_needs() {
        long afterMillis = 60_000;
        cluster = new ErasingCluster(afterMillis);
        ErasureSchedule schedule = new ErasureSchedule(afterMillis, ErasingCluster.PURGE_AGE_MILLIS);
        Set<Long> rounds = new TreeSet<>();
        for (int i = 0; i < 80; i++) {
            Key key = Key.of("b", "key " + i);
            cluster.planes.send(
                    cluster.node(1),
                    new PutCommand(
                            key,
                            CausalContext.EMPTY,
                            0,
                            Content.delete().withIdempotencyKey(key.name()),
                            RequestOptions.DEFAULT));
            cluster.pass(1_000);
            Watermark watermark = cluster.status(cluster.node(1)).watermark();
            assertFalse(schedule.isLate(watermark, cluster.planes.wallMillis()));
            rounds.add(watermark.roundMillis());
        }
        rounds.remove(0L);
        assertThat(rounds).hasSize(2);

        cluster.down.add(cluster.node(4));
        cluster.runUntil(() -> schedule.isLate(cluster.watermark(cluster.node(1)), cluster.planes.wallMillis()));
        assertThat(schedule.deadlineMillis(cluster.watermark(cluster.node(1))))
                .isGreaterThan(cluster.planes.wallMillis());
    }
}
