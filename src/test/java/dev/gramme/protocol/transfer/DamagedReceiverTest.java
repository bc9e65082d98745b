package dev.gramme.protocol.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import org.junit.jupiter.api.Test;

/** N falls from three to one, before the owner that stays has rebuilt its damaged replica. */
class DamagedReceiverTest {
    private static final Key KEY = Key.of("b", "k");

    private final TransitionCluster three = TransitionCluster.of(3, 3);
    private final MiniCluster nodes = three.nodes;
    private final int partition = three.settled.partitionOf(KEY);
    private final NodeId staying =
            three.proposeReplicas(1).target().owners(partition).getFirst();

    @Test
    void a_partition_that_was_received_from_intact_owners_is_not_lost() {
        nodes.put(staying, KEY, CausalContext.EMPTY, "v");
        damage(staying);

        changeRingWithoutRebuild();

        assertThat(nodes.disks.get(staying).losses.statusOf(partition)).isEqualTo(ReplicaStatus.OK);
        assertThat(MiniCluster.texts(nodes.held(staying, KEY))).containsExactly("v");
    }

    @Test
    void a_partition_without_any_intact_replica_stays_lost() {
        nodes.ids.forEach(this::damage);
        nodes.pass(5_000);
        damage(staying);

        changeRingWithoutRebuild();

        assertThat(nodes.disks.get(staying).losses.isLost(partition)).isTrue();
    }

    private void damage(NodeId node) {
        nodes.disks.get(node).losses.markDamaged(partition);
        nodes.disks.get(node).apply(new Mutation.DropPartition(partition));
    }

    private void changeRingWithoutRebuild() {
        nodes.lost = flight -> flight.message() instanceof RepairRequest;
        three.setPhaseOfAll(Phase.PREPARED, true);
        nodes.pass(5_000);
        three.settle();
        nodes.pass(20_000);
    }
}
