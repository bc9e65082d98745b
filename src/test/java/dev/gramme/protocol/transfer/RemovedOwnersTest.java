package dev.gramme.protocol.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A change removes the owners of a partition by force. */
class RemovedOwnersTest {
    private static final Key KEY = Key.of("b", "k");

    private final TransitionCluster six = TransitionCluster.of(6, 6);
    private final MiniCluster nodes = six.nodes;
    private final int partition = six.settled.partitionOf(KEY);
    private final List<NodeId> owners = six.settled.owners(partition);
    private final List<NodeId> others =
            nodes.ids.stream().filter(id -> !owners.contains(id)).toList();

    @Test
    void the_partition_is_lost_at_its_new_owners_until_one_accepts_that() {
        removeAllBut(others);
        six.settle();
        nodes.sleep(2_000);
        assertThat(nodes.get(others.getFirst(), KEY, RequestOptions.DEFAULT))
                .isInstanceOfSatisfying(
                        GetOutcome.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(Failure.DATA_LOST));

        nodes.disks.get(others.getLast()).losses.acceptLoss(partition);
        nodes.sleep(5_000);
        assertThat(others).noneMatch(this::isMarked);
    }

    @Test
    void a_sole_surviving_owner_stays_intact() {
        removeAllBut(List.of(owners.getFirst()));

        assertThat(hasReceived(owners.getFirst())).isTrue();
        assertThat(isMarked(owners.getFirst())).isFalse();
    }

    @Test
    void the_change_waits_until_the_loss_is_on_the_disk() {
        NodeId full = others.getFirst();
        nodes.disks.get(full).losses.marking = () -> {
            throw new IllegalStateException("the disk is full");
        };
        removeAllBut(others);
        assertThat(hasReceived(full)).isFalse();

        nodes.disks.get(full).losses.marking = () -> {};
        nodes.sleep(2_000);
        assertThat(hasReceived(full) && isMarked(full)).isTrue();
    }

    @Test
    void a_cancelled_change_clears_the_markers_even_after_a_restart() {
        removeAllBut(others);
        assertThat(others).allMatch(this::isMarked);

        six.proposal = null;
        six.setPhaseOfAll(null, false);
        nodes.start(others.getFirst());
        nodes.sleep(10_000);
        assertThat(others).noneMatch(this::isMarked);
    }

    private void removeAllBut(List<NodeId> staying) {
        List<NodeId> dead =
                nodes.ids.stream().filter(id -> !staying.contains(id)).toList();
        dead.forEach(nodes::down);
        six.propose(staying, dead.toArray(NodeId[]::new));
        six.setPhaseOfAll(Phase.PREPARED, true);
        nodes.sleep(500);
    }

    private boolean isMarked(NodeId node) {
        return nodes.disks.get(node).losses.isDamaged(partition);
    }

    private boolean hasReceived(NodeId node) {
        return nodes.reports(node, ControlEvent.PartitionReceived.class).stream()
                .anyMatch(report -> report.partition() == partition);
    }
}
