package dev.gramme.http.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.ScriptedNode;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.message.cluster.NodeLoad;
import dev.gramme.runtime.beans.LocalNode.NodeState;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.eclipse.microprofile.health.HealthCheckResponse.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadyCheckTest {
    private static final long SECOND = 1_000_000_000;
    private static final long MAX_WAIT_NANOS = 30 * SECOND;

    private final ScriptedNode node = new ScriptedNode();
    private final SortedMap<NodeId, Optional<NodeLoad>> reports = new TreeMap<>();
    private final ReadyCheck check =
            new ReadyCheck(node, node, node, () -> Uni.createFrom().item(reports));

    @BeforeEach
    void start() {
        node.uptimeNanos(0);
    }

    private void reportIncomplete(int partitions, String... members) {
        for (String member : members) {
            reports.put(
                    new NodeId(member), Optional.of(new NodeLoad(0, List.of(), 0, 0, 0, 0, partitions, 0, 0, 0, 0, 0)));
        }
    }

    private boolean isReady() {
        return check.call().getStatus() == Status.UP;
    }

    private void others(Liveness liveness) {
        List.of("n2", "n3", "n4").forEach(other -> node.liveness(other, liveness));
    }

    @Test
    void a_new_node_is_ready_as_soon_as_it_reaches_the_default_quorums() {
        others(Liveness.DOWN);
        assertThat(isReady()).isFalse();
        node.liveness("n2", Liveness.UP);
        assertThat(isReady()).isTrue();
    }

    @Test
    void a_new_node_that_does_not_reach_them_is_ready_after_thirty_seconds() {
        others(Liveness.DOWN);
        assertThat(isReady()).isFalse();
        node.uptimeNanos(MAX_WAIT_NANOS - 1);
        assertThat(isReady()).isFalse();
        node.uptimeNanos(MAX_WAIT_NANOS);
        assertThat(isReady()).isTrue();
    }

    @Test
    void a_running_node_is_ready_at_the_first_probe_even_if_all_others_died_before() {
        node.uptimeNanos(MAX_WAIT_NANOS);
        others(Liveness.DOWN);
        assertThat(isReady()).isTrue();
    }

    @Test
    void a_running_node_stays_ready_when_all_others_die_or_have_full_disks() {
        assertThat(isReady()).isTrue();
        others(new Liveness(Liveness.State.UP, false));
        assertThat(isReady()).isTrue();
        others(Liveness.DOWN);
        assertThat(isReady()).isTrue();
    }

    @Test
    void a_new_cluster_is_ready_when_all_other_members_are_complete() {
        node.beginFirstBoot();
        assertThat(isReady()).as("no other member has reported").isFalse();
        reportIncomplete(0, "n2", "n3");
        assertThat(isReady()).as("n4 has not reported").isFalse();
        reportIncomplete(1, "n4");
        assertThat(isReady()).isFalse();
        reportIncomplete(0, "n4");
        assertThat(isReady()).isTrue();
    }

    @Test
    void the_last_incomplete_member_of_a_new_cluster_waits_for_itself() {
        node.beginFirstBoot();
        node.partitionsIncomplete(12);
        reportIncomplete(0, "n2", "n3");
        reportIncomplete(5, "n4");
        assertThat(isReady()).isFalse();
        reportIncomplete(0, "n4");
        assertThat(isReady()).isFalse();
        node.partitionsIncomplete(0);
        assertThat(isReady()).isTrue();
    }

    private void startEmptyWithoutN4() {
        node.beginFirstBoot();
        node.partitionsIncomplete(12);
        node.liveness("n4", Liveness.DOWN);
        node.uptimeNanos(100 * MAX_WAIT_NANOS);
    }

    @Test
    void nodes_that_all_lack_data_serve_without_a_member_until_it_returns_with_some() {
        startEmptyWithoutN4();
        reportIncomplete(12, "n2");
        assertThat(isReady()).as("n3 has not reported").isFalse();
        reportIncomplete(12, "n3");
        assertThat(isReady()).isTrue();
        node.liveness("n4", Liveness.UP);
        reportIncomplete(0, "n4");
        assertThat(isReady()).isFalse();
    }

    @Test
    void an_empty_node_waits_for_a_dead_member_and_says_what_to_do_even_if_the_others_have_lost_a_file() {
        startEmptyWithoutN4();
        reportIncomplete(1, "n2", "n3");
        assertThat(isReady()).isFalse();
        assertThat(check.call().getData().orElseThrow().get("waitingFor"))
                .asString()
                .contains("without [n4]", "gramme cluster remove --force n4");
    }

    @Test
    void an_empty_node_without_a_quorum_is_never_ready() {
        startEmptyWithoutN4();
        others(Liveness.DOWN);
        assertThat(isReady()).isFalse();
    }

    @Test
    void a_node_that_has_lost_its_disk_is_ready_only_when_it_is_rebuilt() {
        node.beginFirstBoot();
        node.partitionsIncomplete(12);
        reportIncomplete(0, "n2", "n3", "n4");
        node.uptimeNanos(100 * MAX_WAIT_NANOS);
        assertThat(isReady()).isFalse();
        assertThat(check.call().getData().orElseThrow()).containsKey("rebuild").doesNotContainKey("waitingFor");
        node.partitionsIncomplete(0);
        assertThat(isReady()).isTrue();
    }

    @Test
    void a_restarted_node_waits_neither_for_members_that_rebuild_nor_for_dead_ones() {
        reportIncomplete(12, "n2", "n3");
        node.liveness("n4", Liveness.DOWN);
        assertThat(isReady()).isTrue();
    }

    @Test
    void a_restarted_node_is_ready_when_it_has_taken_its_hints() {
        assertThat(isReadyWithHints(900, 0)).isFalse();
        assertThat(isReadyWithHints(400, 5 * SECOND)).isFalse();
        assertThat(isReadyWithHints(0, 5 * SECOND)).isTrue();
        assertThat(isReadyWithHints(900, 6 * SECOND)).isTrue();
    }

    @Test
    void a_restarted_node_does_not_wait_for_the_hints_of_a_dead_one() {
        assertThat(isReadyWithHints(900, 0)).isFalse();
        assertThat(isReadyWithHints(950, SECOND)).isTrue();
    }

    @Test
    void a_restarted_node_does_not_wait_for_all_hints_of_a_long_outage() {
        assertThat(isReadyWithHints(900, 0)).isFalse();
        assertThat(isReadyWithHints(800, 15 * SECOND)).isTrue();
    }

    @Test
    void a_restarted_node_waits_briefly_for_the_report_of_a_live_member() {
        reports.put(new NodeId("n3"), Optional.empty());
        assertThat(isReadyWithHints(0, 0)).isFalse();
        assertThat(isReadyWithHints(0, 3 * SECOND)).isTrue();
    }

    private boolean isReadyWithHints(long hints, long uptimeNanos) {
        reports.put(new NodeId("n2"), Optional.of(new NodeLoad(0, List.of(), 0, hints, 0, 0, 0, 0, 0, 0, 0, 0)));
        node.uptimeNanos(uptimeNanos);
        return isReady();
    }

    @Test
    void a_node_that_stops_is_not_ready() {
        assertThat(isReady()).isTrue();
        node.state(new NodeState(true, true, true, true, "stopping"));
        assertThat(isReady()).isFalse();
    }

    @Test
    void pods_that_the_size_leaves_out_keep_only_a_starting_node_unready() {
        node.uptimeNanos(MAX_WAIT_NANOS);
        node.readyObstacle(Rejection.of("scale up"));
        assertThat(isReady()).isFalse();
        node.readyObstacle(Optional.empty());
        assertThat(isReady()).isTrue();
        node.readyObstacle(Rejection.of("scale up"));
        assertThat(isReady()).isTrue();
    }
}
