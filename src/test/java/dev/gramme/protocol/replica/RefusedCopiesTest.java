package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A state that its receiver has not stored never counts: not for a quorum, and not as the delivery of a hint. */
class RefusedCopiesTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(4, 3);
    private final int partition = nodes.ring.partitionOf(KEY);
    private final NodeId coordinator = nodes.owners(KEY).getFirst();
    private final NodeId owner = nodes.owners(KEY).getLast();
    private final NodeId fallback = nodes.nonOwner(KEY);

    enum Obstacle {
        FULL_DISK,
        BROKEN_DISK,
        STUCK_LOG,
        LATER_PURGE,
        NO_RING,
        SILENCE,
        NO_CONNECTION
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LATER_PURGE")
    void a_put_that_needs_the_owner_is_indeterminate_and_leaves_a_hint(Obstacle obstacle) {
        obstruct(owner, obstacle);

        assertThat(put(true)).isInstanceOf(PutOutcome.Indeterminate.class);
        assertThat(nodes.hints(owner)).isOne();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LATER_PURGE")
    void a_put_that_needs_the_fallback_is_indeterminate(Obstacle obstacle) {
        nodes.down(owner);
        obstruct(fallback, obstacle);
        nodes.doubled = true;

        assertThat(put(false)).isInstanceOf(PutOutcome.Indeterminate.class);
    }

    @Test
    void a_put_that_the_fallback_calls_outdated_succeeds_only_with_another_coordinator() {
        nodes.down(owner);
        obstruct(fallback, Obstacle.LATER_PURGE);
        nodes.doubled = true;

        assertThat(((PutOutcome.Written) put(false)).coordinator()).isEqualTo(fallback);
        assertThat(nodes.hints(owner)).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = {"STUCK_LOG"})
    void the_replica_of_the_coordinator_counts_only_on_disk(Obstacle obstacle) {
        obstruct(coordinator, obstacle);

        assertThat(put(true)).isInstanceOf(PutOutcome.Indeterminate.class);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LATER_PURGE")
    void a_hint_stays_however_often_it_is_sent(Obstacle obstacle) {
        nodes.down(owner);
        put(false);
        nodes.heal();
        obstruct(owner, obstacle);
        nodes.pass(1_000);

        assertThat(nodes.hints(owner)).isOne();
    }

    @Test
    void a_hint_that_its_owner_calls_outdated_stays() {
        nodes.down(owner);
        put(false);
        long id = holdDelivery().id();
        nodes.deliver(owner, fallback, new Message.Outdated(id, partition, PurgeFence.NONE, PurgeFence.NONE));

        assertThat(nodes.hints(owner)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_hint_that_changes_during_its_delivery_stays(boolean isPointer) {
        nodes.down(owner);
        write(isPointer);
        Message.ReplicaPut delivery = holdDelivery();
        nodes.publish(owner, Liveness.DOWN);
        write(isPointer);
        nodes.deliver(isPointer ? coordinator : fallback, owner, delivery);

        assertThat(nodes.count(MetricEvent.HINT_DELIVERED)).isOne();
        assertThat(nodes.hints(owner)).isOne();
    }

    @Test
    void a_hint_that_points_to_an_unreadable_state_stays() {
        nodes.down(owner);
        write(true);
        Message.ReplicaPut delivery = holdDelivery();
        nodes.disks.get(coordinator).broken = true;
        nodes.deliver(coordinator, owner, delivery);
        nodes.pass(300);
        assertThat(nodes.hints(owner)).isOne();

        nodes.disks.get(coordinator).broken = false;
        nodes.heal();
        nodes.pass(1_000);
        assertThat(nodes.hints(owner)).isZero();
    }

    @Test
    void a_strict_put_is_not_acknowledged_by_an_owner_with_a_newer_ring() {
        nodes.setTopology(
                owner,
                Topologies.settled(
                        Claim.change(nodes.ring, 4, nodes.ring.members().values())));

        assertThat(put(true)).isInstanceOf(PutOutcome.Indeterminate.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"BROKEN_DISK"})
    void a_hint_that_the_coordinator_cannot_write_fills_no_place(Obstacle obstacle) {
        nodes.silentlyDown(owner);
        nodes.deliver(
                coordinator,
                fallback,
                new Message.CoordinatePut(
                        1,
                        nodes.command(KEY, CausalContext.EMPTY, "v").withOptions(MiniCluster.options(0, 3, false, 800)),
                        PurgeFence.NONE,
                        0));
        obstruct(fallback, obstacle);
        nodes.pass(810);

        assertThat(nodes.count(MetricEvent.PUT_INDETERMINATE)).isOne();
    }

    @Test
    void a_put_from_before_a_purge_is_not_coordinated() {
        obstruct(owner, Obstacle.LATER_PURGE);
        nodes.deliver(
                fallback,
                owner,
                new Message.CoordinatePut(1, nodes.command(KEY, CausalContext.EMPTY, "v"), PurgeFence.NONE, 0));

        assertThat(nodes.held(owner, KEY)).isEqualTo(VersionSet.EMPTY);
    }

    private Message.ReplicaPut holdDelivery() {
        List<Message.ReplicaPut> held = new ArrayList<>();
        nodes.heal();
        nodes.lost = flight ->
                flight.to().equals(owner) && flight.message() instanceof Message.ReplicaPut put && held.add(put);
        nodes.pass(20);
        return held.getFirst();
    }

    private void write(boolean isStrict) {
        nodes.send(
                coordinator,
                nodes.command(KEY, CausalContext.EMPTY, "v").withOptions(MiniCluster.options(0, 2, isStrict, 100)));
    }

    private PutOutcome put(boolean isStrict) {
        return nodes.put(
                coordinator,
                nodes.command(KEY, CausalContext.EMPTY, "v").withOptions(MiniCluster.options(0, 3, isStrict, 100)));
    }

    private void obstruct(NodeId node, Obstacle obstacle) {
        MemoryDisk disk = nodes.disks.get(node);
        switch (obstacle) {
            case FULL_DISK -> disk.writable = false;
            case BROKEN_DISK -> {
                disk.broken = true;
                disk.hintsUnreadable = true;
            }
            case STUCK_LOG -> nodes.stuckDisk = node::equals;
            case LATER_PURGE -> disk.apply(new Mutation.Purge(partition, PurgeFence.of(9), List.of()));
            case NO_RING -> nodes.setTopology(node, Topologies.settled(Ring.empty(nodes.ring.partitions(), 3)));
            case SILENCE -> nodes.silentlyDown(node);
            case NO_CONNECTION -> nodes.refused = flight -> flight.to().equals(node);
        }
    }
}
