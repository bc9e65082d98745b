package dev.gramme.sim.checks;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Topology;
import dev.gramme.sim.availability.Recoveries;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.network.Cut;
import dev.gramme.sim.scenario.Feature;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Decides what a cluster owes to strong keys and to sites once its failure detector has caught up with all faults. */
record CalmCluster(SimCluster cluster) {
    /** Returns why a request for a strong key may have stayed undecided; null if it had to be decided. */
    @Nullable
    Excuse excuseForUndecided(NodeId asked, Key key, long invokedNanos) {
        if (!isUnhindered()) {
            return cluster.scenario().has(Feature.TINY_QUEUES)
                    ? Excuse.OVERLOADED
                    : isNetworkReliable() ? Excuse.DISK_SLOW : Excuse.MESSAGE_LOST;
        }
        SortedSet<NodeId> connected = connectedTo(asked);
        boolean inMajority = 2 * connected.size() > cluster.nodes().size();
        long detectionNanos = inMajority ? Recoveries.DETECTION_NANOS : Recoveries.MINORITY_DETECTION_NANOS;
        if (cluster.undisturbedSinceNanos() + detectionNanos + farNanos() > invokedNanos) {
            return Excuse.RECENT_FAULT;
        }
        boolean canBeOutvoted =
                inMajority && topology(asked).settled().members().size() > 1;
        if (!canBeOutvoted && hadUnconfirmedWrongTime(asked, invokedNanos)) {
            return Excuse.CLOCK_WITHOUT_WITNESS;
        }
        return serves(asked, connected) && hasMajority(asked, key, invokedNanos) ? null : Excuse.NO_MAJORITY;
    }

    /** Such a node refuses writes that depend on a clock that is not set, and changes of what seems to have expired. */
    private boolean hadUnconfirmedWrongTime(NodeId node, long sinceNanos) {
        return cluster.history()
                .times()
                .during(node, sinceNanos, Long.MAX_VALUE)
                .anyMatch(each -> !each.isConfirmed() && each.aheadMillis() != 0);
    }

    /** The failure detector waits longer for each probe if zones are far apart. */
    private long farNanos() {
        return 10 * cluster.sites().roundTripMillis() * Timeline.MILLI;
    }

    /** Whether no queue, disk or link can make a request late or refuse it. */
    boolean isUnhindered() {
        return !cluster.scenario().has(Feature.TINY_QUEUES)
                && cluster.nodes().stream().noneMatch(node -> node.disk().isSlow())
                && isNetworkReliable();
    }

    boolean isNetworkReliable() {
        return cluster.network().conditions().isReliable()
                && !cluster.scenario().has(Fault.LAGGING_SITES)
                && !cluster.scenario().has(Fault.LOSE_VERSIONS);
    }

    /**
     * Returns whether a request for a strong key had to be decided. It needs more than half of each set of owners, with
     * complete replicas and room on their disks. Any node may have been its proposer, so all must have confirmed the
     * ring.
     */
    private boolean hasMajority(NodeId asked, Key key, long invokedNanos) {
        int partition = cluster.partitionOf(key);
        SortedSet<NodeId> connected = connectedTo(asked);
        SortedSet<NodeId> able = new TreeSet<>(connected);
        able.removeAll(joiningNodesWithoutFences(asked, connected));
        able.removeIf(n -> cluster.node(n).disk().isKnownFull());
        able.removeIf(n -> cluster.node(n).disk().readErrors().affects(partition));
        Topology own = topology(asked);
        able.removeIf(n -> (own.settled().owns(n, partition) || own.phase() == Phase.READY)
                && cluster.node(n).wasIncompleteSince(partition, invokedNanos));
        return connected.stream()
                .allMatch(n -> isRingConfirmed(n, connected)
                        && topology(n).quorums(partition).stream()
                                .allMatch(owners -> 2
                                                * owners.stream()
                                                        .filter(able::contains)
                                                        .filter(topology(n)::serves)
                                                        .count()
                                        > owners.size()));
    }

    /**
     * Returns whether all connected nodes see the asked node as a member of the old and the new ring. A node that joins
     * or leaves may refuse requests.
     */
    private boolean serves(NodeId asked, SortedSet<NodeId> connected) {
        return !connected.isEmpty() && connected.stream().allMatch(n -> isMember(topology(n), asked));
    }

    /**
     * Returns the joining nodes that may not know yet which deletes were purged. They ask every member of the settled
     * ring, and store nothing before all have answered. A member with a full disk can't note the change of the ring,
     * and answers when it has room.
     */
    private SortedSet<NodeId> joiningNodesWithoutFences(NodeId asked, SortedSet<NodeId> connected) {
        SortedSet<NodeId> members = new TreeSet<>(topology(asked).settled().memberIds());
        SortedSet<NodeId> joining = new TreeSet<>(connected);
        joining.removeAll(members);
        boolean isAnyFull =
                members.stream().anyMatch(n -> cluster.node(n).disk().isKnownFull());
        return connected.containsAll(members) && !isAnyFull ? new TreeSet<>() : joining;
    }

    /**
     * Returns whether the node has heard from a majority of its ring since its start, or can hear from one now. Until
     * then it may refuse strict requests, because the ring on its disk may be outdated.
     */
    private boolean isRingConfirmed(NodeId node, SortedSet<NodeId> connected) {
        SortedSet<NodeId> members = new TreeSet<>(topology(node).settled().memberIds());
        int all = members.size();
        members.retainAll(connected);
        NodeProcess process = cluster.node(node).process();
        return 2 * members.size() > all || (process != null && process.view().isCurrent());
    }

    private static boolean isMember(Topology topology, NodeId asked) {
        return topology.settled().members().containsKey(asked)
                && topology.latest().members().containsKey(asked);
    }

    private Topology topology(NodeId node) {
        NodeProcess process = cluster.node(node).process();
        if (process == null) {
            throw new IllegalStateException(node + " works, and has no process");
        }
        return process.topology();
    }

    /**
     * Returns the working members that the asked node can reach. Returns none during a one-way network partition or a
     * broken link, because nodes may then disagree about which others are up.
     */
    private SortedSet<NodeId> connectedTo(NodeId asked) {
        SortedSet<NodeId> connected = new TreeSet<>();
        if (!cluster.node(asked).isWorking()
                || !cluster.network().splits().stream().allMatch(Cut::isClean)) {
            return connected;
        }
        for (SimNode node : cluster.nodes()) {
            if (node.isWorking()
                    && isMember(node)
                    && (node.id().equals(asked) || cluster.network().isConnected(asked, node.id()))) {
                connected.add(node.id());
            }
        }
        return connected;
    }

    private static boolean isMember(SimNode node) {
        NodeProcess process = node.process();
        return process != null && process.topology().serves(node.id());
    }
}
