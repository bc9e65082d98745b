package dev.gramme.protocol.dataplane;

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
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.hints.HintLimits;
import dev.gramme.protocol.message.RepairRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Hints and anti-entropy while a ring change waits for a dead member. In the change, n5 takes a key over from n1. */
class WaitingChangeTest {
    private static final VersionSet VALUE =
            Register.alone(new Version(new Dot(7, 1), 1, Content.value(Bytes.utf8("v"), "")));

    private TransitionCluster five;
    private MiniCluster nodes;
    private NodeId leaver;
    private NodeId gainer;
    private List<NodeId> staying;
    private Key key;
    private int partition;

    private void begin(int replicas) {
        DataPlaneSettings settings =
                PlaneSettings.builder().hints(new HintLimits(1, 1)).build();
        nodes = new MiniCluster(5, 4, replicas, settings);
        five = new TransitionCluster(nodes);
        leaver = five.id(1);
        gainer = five.id(5);
        five.propose(nodes.ids.subList(1, 5));
        five.setPhaseOfAll(Phase.PREPARED, false);
        key = five.movingKey(gainer, leaver);
        partition = nodes.ring.partitionOf(key);
        staying = nodes.owners(key).stream()
                .filter(owner -> !owner.equals(leaver))
                .toList();
    }

    private void keepHintForDead(NodeId holder, NodeId dead, VersionSet state) {
        nodes.lost = flight -> flight.message() instanceof RepairRequest;
        nodes.down(dead);
        nodes.disks.get(holder).apply(new Mutation.SetHint(partition, key, dead, state));
        nodes.sleep(25_000);
    }

    private List<NodeId> holders() {
        return nodes.ids.stream()
                .filter(id -> nodes.held(id, key).equals(VALUE))
                .toList();
    }

    @Test
    void an_expired_hint_goes_to_the_other_owners_of_both_rings() {
        begin(3);
        keepHintForDead(nodes.nonOwner(key), staying.getFirst(), VALUE);

        assertThat(nodes.hints()).isZero();
        assertThat(holders()).containsExactlyInAnyOrder(leaver, gainer, staying.getLast());
    }

    @Test
    void an_expired_pointer_reaches_the_new_owners() {
        begin(3);
        nodes.disks.get(leaver).apply(new Mutation.SetState(partition, key, VALUE));
        keepHintForDead(leaver, staying.getFirst(), VersionSet.EMPTY);

        assertThat(nodes.hints()).isZero();
        assertThat(holders()).contains(gainer, staying.getLast());
    }

    @Test
    void a_hint_for_a_dead_joining_node_expires_once() {
        begin(3);
        keepHintForDead(nodes.nonOwner(key), gainer, VALUE);

        assertThat(nodes.hints()).isZero();
        assertThat(nodes.count(MetricEvent.HINT_RETIRED)).isOne();
        assertThat(holders()).containsAll(staying);
    }

    @Test
    void a_hint_for_the_only_owner_stays_because_the_change_may_be_cancelled() {
        begin(1);
        keepHintForDead(nodes.nonOwner(key), leaver, VALUE);

        assertThat(nodes.hints(leaver)).isOne();
    }

    @Test
    void the_running_owners_of_a_moving_partition_still_repair_each_other() {
        begin(3);
        nodes.down(staying.getFirst());
        nodes.disks.get(leaver).apply(new Mutation.SetState(partition, key, VALUE));

        nodes.sleep(35_000);

        assertThat(holders()).contains(staying.getLast());
    }
}
