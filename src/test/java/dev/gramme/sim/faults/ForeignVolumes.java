package dev.gramme.sim.faults;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.network.SimNetwork;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Starts one node, or all, on the volumes of another installation with the same settings, and later on their own
 * again. The other installation is a second simulated cluster whose nodes take the place of the real ones in the
 * network, so that the checkers never see its disks.
 */
final class ForeignVolumes {

    /** Longer than a message is in flight, or is held for a node that is not admitted. */
    private static final long REMOUNT_NANOS = 600 * Timeline.MILLI;

    private final SimCluster cluster;
    private final SimCluster other;
    private final List<SimNode> machines;
    private final BooleanSupplier healed;
    private final Set<Long> ownRequests = new HashSet<>();

    ForeignVolumes(SimCluster cluster, BooleanSupplier healed) {
        this.cluster = cluster;
        this.other = cluster.twin();
        this.machines = cluster.nodes();
        this.healed = healed;
    }

    void begin(Randomness dice) {
        other.nodes().forEach(SimNode::start);
        advanceOther(3 * Timeline.SECOND);
        Objects.requireNonNull(other.nodes().getFirst().process())
                .post(new ControlEvent.SetBucket(
                        1,
                        BucketProperties.builder(Bucket.FOREIGN).quorums(2, 2).build()));
        advanceOther(Timeline.SECOND);
        other.nodes().forEach(SimNode::crash);
        advanceOther(Timeline.SECOND);
        for (SimNode node : cluster.nodes()) {
            cluster.network().attach(node.id(), new Machine(node, other.node(node.id())));
            other.network().attach(node.id(), new Uplink(node, ownRequests));
        }
        cluster.backups().sharesAddressesWith(other);
        keepPace();
        repeat(dice, /* onAll= */ false);
    }

    private void advanceOther(long nanos) {
        other.timeline().runUntil(other.timeline().nowNanos() + nanos);
    }

    private void keepPace() {
        if (healed.getAsBoolean()) {
            cluster.nodes().forEach(node -> cluster.separation().checkLacks(node, Bucket.FOREIGN));
        } else {
            advanceOther(Timeline.MILLI);
            cluster.timeline().after(Timeline.MILLI, this::keepPace);
        }
    }

    private void repeat(Randomness dice, boolean onAll) {
        for (SimNode node : onAll ? machines : List.of(dice.pick(machines))) {
            long nanos = dice.between(1_500, 4_000) * Timeline.MILLI;
            after(Timeline.SECOND - REMOUNT_NANOS, () -> {
                node.unmount();
                cluster.network().resetConnections(node.id());
            });
            after(Timeline.SECOND, other.node(node.id())::start);
            after(Timeline.SECOND + nanos, other.node(node.id())::crash);
            after(
                    Timeline.SECOND + nanos + 50 * Timeline.MILLI,
                    () -> cluster.network().resetConnections(node.id()));
            after(Timeline.SECOND + nanos + REMOUNT_NANOS, node::mount);
        }
        if (!onAll) {
            after(6 * Timeline.SECOND, () -> repeat(dice, /* onAll= */ true));
        }
    }

    private void after(long nanos, Runnable step) {
        cluster.timeline().after(nanos, () -> {
            cluster.disturbed();
            step.run();
        });
    }

    /** An address in the real network, at which either node may listen. */
    private record Machine(SimNode own, SimNode foreign) implements SimNetwork.Host {
        @Override
        public boolean isUp() {
            return own.isUp() || foreign.isUp();
        }

        @Override
        public String address() {
            return own.address();
        }

        @Override
        public void receive(NodeId from, Message message) {
            (own.isUp() ? own : foreign).receive(from, message);
        }

        @Override
        public void undeliverable(NodeId to, Message message) {
            own.undeliverable(to, message);
        }
    }

    /**
     * Passes the other installation's messages for a node into the real network.
     *
     * @param ownRequests the ids of its requests about partitions. A late answer to one may find the volume changed
     */
    private record Uplink(SimNode node, Set<Long> ownRequests) implements SimNetwork.Host {
        @Override
        public boolean isUp() {
            return true;
        }

        @Override
        public String address() {
            return node.address();
        }

        @Override
        public void receive(NodeId from, Message message) {
            if (message instanceof Message.PartitionRequest request) {
                ownRequests.add(request.id());
            }
            boolean answersOwn = message instanceof Message.KeyReply reply && ownRequests.contains(reply.id());
            if (node.isUp() && !answersOwn) {
                node.cluster().separation().crossed(from, node.id(), message);
            }
            node.cluster().network().send(from, node.id(), address(), message, Effects.NO_DEADLINE);
        }

        @Override
        public void undeliverable(NodeId to, Message message) {}
    }
}
