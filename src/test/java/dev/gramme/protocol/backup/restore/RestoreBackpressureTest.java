package dev.gramme.protocol.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestoreBackpressureTest {
    @Test
    void many_hints_hold_a_restore_back_only_while_their_owner_is_up() {
        MiniCluster nodes = new MiniCluster(3, 3);
        NodeId owner = nodes.ids.getLast();
        Map<NodeId, Long> hints = Map.of(owner, RestoreBackpressure.MAX_WAITING_HINTS + 1);
        assertThat(RestoreBackpressure.refusal(hints, nodes.view())).isNotNull();

        nodes.down(owner);

        assertThat(RestoreBackpressure.refusal(hints, nodes.view())).isNull();
    }
}
