package dev.gramme.runtime;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.DataLoop;
import dev.gramme.runtime.loops.DataLoops;
import dev.gramme.runtime.metrics.NodeMetrics;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Registers the metrics of the members and the ring, as this node knows them, of gossip, and of the loops. */
final class RingMetrics {
    private final NodeId self;
    private final ControlLoop control;
    private final DataLoops loops;
    private final NodeMetrics metrics;

    RingMetrics(NodeId self, ControlLoop control, DataLoops loops, NodeMetrics metrics) {
        this.self = self;
        this.control = control;
        this.loops = loops;
        this.metrics = metrics;
    }

    void register() {
        for (Liveness.State state : Liveness.State.values()) {
            members(
                    state.name().toLowerCase(Locale.ROOT),
                    member -> member.liveness() == state && !isRestarting(member));
        }
        members("restarting", RingMetrics::isRestarting);
        cluster(
                "gramme.ring.version",
                "Version of the settled ring; 0 until this node has one",
                c -> c.ring().topology().settled().version());
        cluster(
                "gramme.foreign.nodes",
                "Nodes with which this one exchanges no data, because their data directories do not belong together",
                c -> c.rejectedPeers().reasons().size());
        cluster(
                "gramme.ring.changing",
                "1 while the ring is changing, else 0",
                c -> c.ring().change() == null ? 0 : 1);
        cluster(
                "gramme.ring.waiting",
                "Steps and members that the ring change is waiting for; gramme status lists them",
                c -> c.ring().waitingFor().size());
        own(
                "gramme.transfer.partitions",
                "Partitions that this node gains in the current ring change",
                TransitionProgress::gained);
        own(
                "gramme.transfer.partitions.received",
                "Partitions that this node has received in the current ring change",
                TransitionProgress::received);
        own(
                "gramme.transfer.bytes.received",
                "Bytes that this node has received in the current ring change",
                TransitionProgress::receivedBytes);
        own(
                "gramme.transfer.bytes.per.second",
                "Bytes per second that this node receives in the current ring change",
                TransitionProgress::bytesPerSecond);
        metrics.gauge(
                "gramme.loops.behind",
                "Serial loops that still have requests from before the last step of the ring's change",
                () -> loops.behind(control.view().topology().epoch()));
        metrics.gauge(
                "gramme.loop.queue",
                "Events waiting in the queues of the serial loops",
                () -> loops.all().stream().mapToInt(DataLoop::queued).sum());
        control.register(metrics);
    }

    private static boolean isRestarting(MemberState member) {
        return member.liveness() == Liveness.State.DOWN
                && member.servingState() == MemberDescriptor.ServingState.LEAVING_FOR_RESTART;
    }

    private void members(String state, Predicate<MemberState> counted) {
        metrics.gauge(
                "gramme.members",
                "Known nodes, by their state as seen from this node",
                () -> control.cluster().members().stream().filter(counted).count(),
                "state",
                state);
    }

    private void cluster(String name, String description, ToLongFunction<ClusterSnapshot> value) {
        metrics.gauge(name, description, () -> value.applyAsLong(control.cluster()));
    }

    private void own(String name, String description, ToLongFunction<TransitionProgress> value) {
        metrics.gauge(
                name,
                description,
                () -> value.applyAsLong(
                        control.cluster().ring().progress().getOrDefault(self, TransitionProgress.NONE)));
    }
}
