package dev.gramme.runtime;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.MemberRecord;
import dev.gramme.protocol.message.TransitionProgress;
import dev.gramme.protocol.node.admin.ClusterSnapshot;
import dev.gramme.protocol.node.admin.ClusterSnapshot.MemberState;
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
                "Version of the settled ring; 0 while this node knows none",
                c -> c.ring().topology().settled().version());
        cluster(
                "gramme.ring.changing",
                "1 while the ring is changing, else 0",
                c -> c.ring().change() == null ? 0 : 1);
        cluster(
                "gramme.ring.waiting",
                "Things that the change of the ring waits for and that an operator may have to do; gramme status lists"
                        + " them",
                c -> c.ring().waitingFor().size());
        own(
                "gramme.transfer.partitions",
                "Partitions that this node gains in the current change of the ring",
                TransitionProgress::gained);
        own(
                "gramme.transfer.partitions.received",
                "Partitions that this node has received in the current change of the ring",
                TransitionProgress::received);
        own(
                "gramme.transfer.bytes.received",
                "Bytes that this node has received in the current change of the ring",
                TransitionProgress::receivedBytes);
        own(
                "gramme.transfer.bytes.per.second",
                "Bytes a second that this node receives in the current change of the ring",
                TransitionProgress::bytesPerSecond);
        metrics.gauge(
                "gramme.loops.behind",
                "Serial loops that still have requests from before the last step of the ring's change",
                loops,
                l -> l.behind(control.view().topology().epoch()));
        metrics.gauge(
                "gramme.loop.queue",
                "Events that wait in the queues of the serial loops",
                loops,
                l -> l.all().stream().mapToInt(DataLoop::queued).sum());
        metrics.counter(
                "gramme.gossip.sent",
                "Messages about members and the ring sent to other members",
                control,
                ControlLoop::sent);
        metrics.counter(
                "gramme.gossip.contacts",
                "Messages sent to addresses, such as seeds, whose node was not known yet",
                control,
                ControlLoop::contacts);
        metrics.counter(
                "gramme.gossip.received",
                "Messages about members and the ring received from other nodes",
                control,
                ControlLoop::received);
    }

    private static boolean isRestarting(MemberState member) {
        return member.liveness() == Liveness.State.DOWN
                && member.standing() == MemberRecord.Standing.LEAVING_FOR_RESTART;
    }

    private void members(String state, Predicate<MemberState> counted) {
        metrics.gauge(
                "gramme.members",
                "Nodes that this one knows, by the state in which it sees them",
                "state",
                state,
                control,
                c -> c.cluster().members().stream().filter(counted).count());
    }

    private void cluster(String name, String description, ToLongFunction<ClusterSnapshot> value) {
        metrics.gauge(name, description, control, c -> value.applyAsLong(c.cluster()));
    }

    private void own(String name, String description, ToLongFunction<TransitionProgress> value) {
        metrics.gauge(
                name,
                description,
                control,
                c -> value.applyAsLong(c.cluster().ring().progress().getOrDefault(self, TransitionProgress.NONE)));
    }
}
