package dev.gramme.protocol.dataplane.background;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Only n1 has the data, and all nodes answer their clients so slowly that the throttle stays at its floor. */
class RecoveryUnderLoadTest {
    private static final int VALUE_BYTES = 16 << 10;
    private static final int SECONDS = 3;

    private final TransitionCluster cluster = TransitionCluster.of(3, 2);
    private final MiniCluster nodes = cluster.nodes;
    private final Map<NodeId, BackgroundController> controllers = new HashMap<>();

    RecoveryUnderLoadTest() {
        Content value = Content.value(Bytes.utf8("v".repeat(VALUE_BYTES)), "");
        for (int i = 1; i <= 800; i++) {
            Key key = Key.of("b", "k" + i);
            VersionSet state = Register.alone(new Version(new Dot(7, i), 1, value));
            nodes.disks.get(cluster.id(1)).apply(new Mutation.SetState(nodes.ring.partitionOf(key), key, state));
        }
        nodes.control =
                id -> controllers.computeIfAbsent(id, same -> new BackgroundController(BackgroundPace.ADAPTIVE));
        nodes.ids.forEach(nodes::start);
    }

    private double mebibytesPerSecondAt(NodeId receiver) {
        for (int millis = 0; millis < SECONDS * 1_000; millis += 50) {
            controllers.values().forEach(each -> each.observe(LatencySignal.GETS, 600_000_000, nodes.nanos()));
            nodes.sleep(50);
        }
        return (double) nodes.disks.get(receiver).owned.size() * VALUE_BYTES / SECONDS / (1 << 20);
    }

    @Test
    void a_rebuild_gets_the_minimum_on_both_sides() {
        for (int partition = 0; partition < nodes.ring.partitions(); partition++) {
            nodes.disks.get(cluster.id(2)).losses.markIncomplete(partition);
        }
        assertThat(mebibytesPerSecondAt(cluster.id(2))).isBetween(1.8, 2.5);
    }

    @Test
    void a_change_that_excludes_a_member_gets_the_minimum_on_both_sides() {
        cluster.propose(List.of(cluster.id(1), cluster.id(3)), cluster.id(2));
        cluster.setPhaseOfAll(Phase.PREPARED, true);
        assertThat(mebibytesPerSecondAt(cluster.id(3))).isBetween(1.8, 2.5);
    }

    @Test
    void an_ordinary_join_stays_at_the_floor() {
        cluster.propose(nodes.ids);
        cluster.setPhaseOfAll(Phase.PREPARED, true);
        assertThat(mebibytesPerSecondAt(cluster.id(3))).isBetween(0.1, 0.6);
    }
}
