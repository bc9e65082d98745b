package dev.gramme.protocol.readiness;

import static dev.gramme.protocol.controlplane.ControlCluster.node;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.controlplane.ControlCluster;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.message.cluster.NodeLoad;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Real control planes, whose readiness is probed once a second. The transport's counters follow from the links that a
 * test blocks, and a node that started empty is rebuilt once it works with all members of its ring.
 */
final class ProbedCluster {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final class Node {
        final Process process;
        final long startedNanos = planes.now().nanos();
        final QuorumRule rule;
        final Readiness readiness = new Readiness();
        final boolean isFirstBoot;
        final SortedMap<NodeId, LinkState> links = new TreeMap<>();

        Node(Process process) {
            this.process = process;
            rule = new QuorumRule(process.id, startedNanos);
            isFirstBoot = !rebuilt.contains(process.id);
        }
    }

    final ControlCluster planes;
    /** The nodes that have their data. */
    final Set<NodeId> rebuilt = new HashSet<>();

    final Set<NodeId> withUnconfirmedClock = new HashSet<>();
    /** The nodes that were ready at each second so far. */
    final List<List<Integer>> history = new ArrayList<>();

    private final int size;
    private final Map<Process, Node> nodes = new HashMap<>();
    private final Set<List<NodeId>> blocked = new HashSet<>();
    private final Set<Set<NodeId>> refusing = new HashSet<>();

    ProbedCluster(int size) {
        this.size = size;
        planes = new ControlCluster(size, 7);
    }

    static ProbedCluster inService(int size) {
        ProbedCluster cluster = new ProbedCluster(size);
        cluster.planes.startAll();
        cluster.readyAfter(5);
        return cluster;
    }

    void block(int from, int to) {
        planes.cut(from, to);
        blocked.add(List.of(node(from), node(to)));
    }

    void blockInbound(int number) {
        IntStream.rangeClosed(1, size).forEach(other -> block(other, number));
    }

    void blockOutbound(int number) {
        IntStream.rangeClosed(1, size).forEach(other -> block(number, other));
    }

    /** Cuts these nodes off from the others. */
    void partition(int... side) {
        separate(side, false);
    }

    /** Gives these nodes a cluster key, or certificates, that the others refuse. */
    void giveOtherKey(int... side) {
        separate(side, true);
    }

    private void separate(int[] side, boolean isRefusal) {
        for (int inside : side) {
            for (int outside = 1; outside <= size; outside++) {
                if (!IntStream.of(side).boxed().toList().contains(outside)) {
                    block(inside, outside);
                    block(outside, inside);
                    if (isRefusal) {
                        refusing.add(Set.of(node(inside), node(outside)));
                    }
                }
            }
        }
    }

    void heal() {
        planes.healLinks();
        blocked.clear();
        refusing.clear();
    }

    /** Returns the numbers of the nodes that are ready at the end. */
    List<Integer> readyAfter(int seconds) {
        for (int second = 0; second < seconds; second++) {
            planes.running().forEach(process -> nodes.computeIfAbsent(process, Node::new));
            planes.run(1_000);
            history.add(planes.running().stream()
                    .filter(process -> !process.paused && probe(nodes.get(process)))
                    .map(process -> Integer.parseInt(process.id.name().substring(1)))
                    .sorted()
                    .toList());
        }
        return history.getLast();
    }

    private boolean probe(Node node) {
        NodeId self = node.process.id;
        long nowNanos = planes.now().nanos();
        ClusterView view = viewOf(node.process);
        ClusterSnapshot snapshot = node.process.snapshot();
        sampleLinks(node);
        boolean givesWay =
                !node.rule.sample(view, snapshot, node.links, SECOND, nowNanos).isEmpty();
        if (view.serves(self) && view.ring().memberIds().stream().allMatch(id -> worksWith(node.process, id))) {
            rebuilt.add(self);
        }
        Readiness.Situation situation = new Readiness.Situation(
                self,
                view,
                QuorumAvailability.ofDefaults(view),
                RebuildStatus.of(self, view, partition -> !rebuilt.contains(self)),
                true,
                givesWay,
                false,
                node.isFirstBoot,
                !snapshot.clusterId().isEmpty(),
                nowNanos - node.startedNanos);
        return node.readiness.isReady(
                situation, node.readiness.needsReports(situation) ? reports(view) : new TreeMap<>());
    }

    private ClusterView viewOf(Process process) {
        ClusterView view = process.plane.view();
        boolean isCurrent = view.isCurrent() && !withUnconfirmedClock.contains(process.id);
        return new ClusterView(
                view.topology(),
                view.liveness(),
                view.nonMembers(),
                view.version(),
                view.bootIds(),
                isCurrent,
                view.sites());
    }

    private boolean worksWith(Process process, NodeId member) {
        ClusterView view = process.plane.view();
        return view.isReadable(member)
                && running(member)
                        .filter(other -> other.plane.view().ring().equals(view.ring()))
                        .isPresent();
    }

    private Optional<Process> running(NodeId id) {
        return planes.running().stream()
                .filter(process -> process.id.equals(id))
                .findAny();
    }

    private void sampleLinks(Node node) {
        NodeId self = node.process.id;
        for (int number = 1; number <= size; number++) {
            NodeId peer = node(number);
            if (peer.equals(self)) {
                continue;
            }
            LinkState before = node.links.getOrDefault(peer, LinkState.NONE);
            boolean isRunning = running(peer).isPresent();
            boolean isFrozen = running(peer).filter(process -> process.paused).isPresent();
            boolean isConnected = isRunning && !blocked.contains(List.of(self, peer));
            boolean sends = isRunning && !isFrozen && !blocked.contains(List.of(peer, self));
            node.links.put(
                    peer,
                    new LinkState(
                            isConnected,
                            before.connections() + (isConnected && !before.isConnected() ? 1 : 0),
                            before.roundTripNanos() + (isFrozen ? SECOND : 1),
                            before.receivedBatches() + (sends ? 1 : 0),
                            isRunning && refusing.contains(Set.of(self, peer))));
        }
    }

    private SortedMap<NodeId, Optional<NodeLoad>> reports(ClusterView view) {
        SortedMap<NodeId, Optional<NodeLoad>> reports = new TreeMap<>();
        for (NodeId member : view.ring().memberIds()) {
            int incomplete = rebuilt.contains(member) ? 0 : view.ring().ownedPartitions(member);
            NodeLoad load = new NodeLoad(0, List.of(), 0, 0, 0, 0, incomplete, 0, 0, 0, 0, 0);
            reports.put(member, Optional.of(load).filter(report -> view.isReadable(member)));
        }
        return reports;
    }
}
