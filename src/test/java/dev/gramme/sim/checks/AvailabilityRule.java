package dev.gramme.sim.checks;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Topology;
import dev.gramme.sim.Feature;
import dev.gramme.sim.NodeProcess;
import dev.gramme.sim.SimCluster;
import dev.gramme.sim.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.network.NetworkPartition;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Decides whether a request had to succeed, because the node that was asked could reach enough others. */
public record AvailabilityRule(SimCluster cluster) {
    /**
     * Longer than the failure detector needs. When no fault has begun or ended for this time, every node knows which
     * others are up.
     */
    static final long DETECTION_NANOS = 4 * Timeline.SECOND;

    /**
     * The detector needs longer on the smaller side of a network partition: a node that hears from few others first
     * doubts itself (Lifeguard's local health), and still does if it is cut off again soon.
     */
    static final long MINORITY_DETECTION_NANOS = 9 * Timeline.SECOND;

    /**
     * @param quorum R or W
     * @param writing whether the request is a write. Writes need nodes that are not known to be full; strict reads need
     *     complete ones
     */
    public boolean mustSucceed(NodeId asked, Key key, int quorum, boolean strict, boolean writing, long invokedNanos) {
        if (cluster.undisturbedSinceNanos() + DETECTION_NANOS + farNanos() > invokedNanos || !isUnhindered()) {
            return false;
        }
        SortedSet<NodeId> connected = connectedTo(asked);
        boolean inMajority = 2 * connected.size() > cluster.nodes().size();
        if (!inMajority && cluster.undisturbedSinceNanos() + MINORITY_DETECTION_NANOS + farNanos() > invokedNanos) {
            return false;
        }
        boolean canBeOutvoted =
                inMajority && topology(asked).settled().members().size() > 1;
        if ((writing || strict) && !canBeOutvoted && hadUnconfirmedWrongTime(asked, invokedNanos)) {
            return false;
        }
        if (!serves(asked, connected) || (strict && !isRingConfirmed(asked, connected))) {
            return false;
        }
        SortedSet<NodeId> able = new TreeSet<>(connected);
        if (writing) {
            able.removeIf(n -> cluster.node(n).disk().isKnownFull());
            able.removeAll(joiningNodesWithoutFences(asked, connected));
        }
        int partition = cluster.partitionOf(key);
        boolean hasReadErrors =
                able.removeIf(n -> cluster.node(n).disk().readErrors().affects(partition));
        boolean hasLostCopy = topology(asked).owners(partition).stream()
                .anyMatch(n -> connected.contains(n)
                        && cluster.node(n).disk().incompletePartitions().isDamaged(partition));
        // A read can't count on a fallback in place of an owner that is up but has lost its copy or can't read it.
        boolean needsOwners = strict || ((hasReadErrors || hasLostCopy) && !writing);
        // Any owner may be the only one to which a strict write can be forwarded.
        if (strict
                && writing
                && topology(asked).owners(partition).stream()
                        .anyMatch(n -> connected.contains(n) && !isRingConfirmed(n, connected))) {
            return false;
        }
        if (needsOwners && !writing) {
            able.removeIf(n -> cluster.node(n).disk().incompletePartitions().isIncomplete(partition));
        }
        return connected.stream()
                .map(n -> topology(n))
                .allMatch(topology -> isEnough(topology, partition, quorum, needsOwners, writing, able));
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
     * Returns whether a request had to succeed although nodes were suspected: they only pause in turn, the asked node
     * does not, and the deadline is longer than both pauses together.
     */
    public boolean outlastsPauses(NodeId asked, int timeoutMillis) {
        return cluster.scenario().faults().equals(Set.of(Fault.PAUSES_IN_TURN))
                && asked.equals(cluster.nodes().getFirst().id())
                && timeoutMillis >= 3_000;
    }

    /**
     * Returns whether a request for a strong key had to be decided. It needs more than half of each set of owners, with
     * complete copies and room on their disks. Any node may have been its proposer, so all must have confirmed the
     * ring.
     */
    boolean mustDecide(NodeId asked, Key key, long invokedNanos) {
        if (!mustSucceed(asked, key, 1, true, true, invokedNanos)) {
            return false;
        }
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
     * Returns whether a node with this topology finds enough able nodes. A strict request needs that many owners in
     * each ring. Any other request needs that many nodes, because an owner in one ring can stand in for an owner in the
     * other.
     */
    private boolean isEnough(
            Topology topology, int partition, int quorum, boolean strict, boolean writing, SortedSet<NodeId> able) {
        List<NodeId> serving = able.stream().filter(topology::serves).toList();
        List<List<NodeId>> sets = topology.quorums(partition);
        for (int i = 0; i < sets.size(); i++) {
            long reached =
                    strict ? sets.get(i).stream().filter(serving::contains).count() : serving.size();
            boolean isOld = i < sets.size() - 1;
            int needed = cluster.quorums().nodes(quorum, strict, isOld ? topology.settled() : topology.latest());
            if (reached < (writing && isOld ? Math.min(needed, sets.get(i).size()) : needed)) {
                return false;
            }
        }
        return true;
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
     * Returns the working members that the asked node can reach. Returns none during a one-way network partition,
     * because nodes may then disagree about which others are up.
     */
    private SortedSet<NodeId> connectedTo(NodeId asked) {
        SortedSet<NodeId> connected = new TreeSet<>();
        if (!cluster.node(asked).isWorking()
                || cluster.network().splits().stream().anyMatch(NetworkPartition::oneWay)) {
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
