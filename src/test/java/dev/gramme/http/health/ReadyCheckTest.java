package dev.gramme.http.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.MemoryNode;
import dev.gramme.model.ring.Liveness;
import dev.gramme.runtime.beans.LocalNode.NodeState;
import java.util.List;
import org.eclipse.microprofile.health.HealthCheckResponse.Status;
import org.junit.jupiter.api.Test;

class ReadyCheckTest {
    private final MemoryNode node = new MemoryNode();
    private final ReadyCheck check = new ReadyCheck(node, node, node);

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
        node.uptimeNanos(ReadyCheck.MAX_WAIT_NANOS - 1);
        assertThat(isReady()).isFalse();
        node.uptimeNanos(ReadyCheck.MAX_WAIT_NANOS);
        assertThat(isReady()).isTrue();
    }

    @Test
    void a_running_node_is_ready_at_the_first_probe_even_if_all_others_died_before() {
        node.uptimeNanos(ReadyCheck.MAX_WAIT_NANOS);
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
    void a_node_that_stops_is_not_ready() {
        assertThat(isReady()).isTrue();
        node.state(new NodeState(true, true, true, true, "stopping"));
        assertThat(isReady()).isFalse();
    }
}
