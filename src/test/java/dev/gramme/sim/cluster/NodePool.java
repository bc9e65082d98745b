package dev.gramme.sim.cluster;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.faults.pods.SimStatefulSet;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Scenario;
import dev.gramme.sim.scenario.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** All nodes of a simulation: the founders, those added later, and those destroyed since. */
public final class NodePool {
    /** Limits how many nodes exist at once, so that a run does not take too long. */
    static final int MAX_NODES = 9;

    private static final int WIDE_PARTITIONS = 256;
    private static final int ZONES = 3;
    private static final List<Integer> WEIGHTS = List.of(50, 100, 200, 400);

    private final SimCluster cluster;
    private final boolean zoned;
    private final boolean weighted;
    private final Ring founding;
    private final SortedMap<NodeId, SimNode> all = new TreeMap<>();
    private final SortedSet<NodeId> founders = new TreeSet<>();
    private final SortedSet<NodeId> destroyed = new TreeSet<>();
    private List<SimNode> remaining = List.of();

    /** @param shape draws the number of nodes, their zones and their weights */
    NodePool(SimCluster cluster, Randomness shape) {
        this.cluster = cluster;
        Scenario scenario = cluster.scenario();
        int count = (int) shape.between(scenario.nodes().low(), scenario.nodes().high());
        this.zoned = shape.chance(0.6);
        this.weighted = shape.chance(0.3);
        List<RingMember> claims = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            RingMember claim = claim(i + 1, shape);
            claims.add(claim);
            // Pods have no list of members, and create the same ring from their size.
            if (!scenario.hasPods()) {
                founders.add(claim.id());
            }
        }
        boolean hasFewPartitions = scenario.has(Feature.FEW_PARTITIONS) || scenario.changesReplicas();
        this.founding = Claim.first(
                isWide() ? WIDE_PARTITIONS : shape.chance(0.5) || hasFewPartitions ? 16 : 64,
                scenario.changesReplicas() ? 1 : scenario.replicas(),
                claims);
        claims.forEach(claim -> all.put(claim.id(), new SimNode(cluster, claim)));
        all.values().forEach(node -> cluster.network().attach(node.id(), node));
        nodesChanged();
    }

    /** A wide cluster has enough partitions for all members, and room for one more node. */
    private boolean isWide() {
        return cluster.scenario().workload() == Workload.MANY_KEYS;
    }

    private RingMember claim(int number, Randomness dice) {
        int weight = weighted ? dice.pick(WEIGHTS) : RingMember.DEFAULT_WEIGHT;
        int sites = cluster.scenario().sites();
        int zone = sites > 1 ? number % sites : zoned ? dice.below(ZONES) : 0;
        NodeId id = cluster.scenario().hasPods() ? SimStatefulSet.PODS.pod(number - 1) : new NodeId("n" + number);
        return new RingMember(id, "z" + zone, weight);
    }

    /** Returns the first ring. The founders compute it from their configuration. */
    public Ring founding() {
        return founding;
    }

    boolean isFounder(NodeId id) {
        return founders.contains(id);
    }

    /** Configures a founder with seeds alone, so that it looks for its cluster when it starts on an empty disk. */
    public void giveSeeds(SimNode founder) {
        founders.remove(founder.id());
        founder.addSeeds();
    }

    public boolean isZoned() {
        return zoned || cluster.scenario().has(Fault.CHANGE_ZONE);
    }

    /** Returns the configured addresses of the other founders; empty for a node that was added later. */
    SortedMap<NodeId, String> configuredPeers(NodeId self) {
        SortedMap<NodeId, String> bridges = new TreeMap<>();
        if (founders.contains(self)) {
            founders.forEach(id -> bridges.put(id, SimNode.address(id, 0)));
            bridges.remove(self);
        }
        return bridges;
    }

    /** Returns the nodes that are not destroyed, up or down, ordered by id. */
    List<SimNode> remaining() {
        return remaining;
    }

    /** Returns a node, destroyed or not. */
    SimNode get(NodeId id) {
        SimNode node = all.get(id);
        if (node == null) {
            throw new IllegalArgumentException("no node " + id);
        }
        return node;
    }

    /** Adds a node with an empty disk and no ring. The caller starts it. */
    public SimNode add(Randomness dice) {
        return add(claim(all.size() + 1, dice));
    }

    /** Adds a node with the zone and weight of another one. */
    public SimNode addLike(RingMember other) {
        return add(new RingMember(new NodeId("n" + (all.size() + 1)), other.zone(), other.weight()));
    }

    private SimNode add(RingMember claim) {
        SimNode node = new SimNode(cluster, claim);
        all.put(claim.id(), node);
        cluster.network().attach(claim.id(), node);
        nodesChanged();
        return node;
    }

    private void nodesChanged() {
        remaining =
                all.values().stream().filter(n -> !destroyed.contains(n.id())).toList();
    }

    public boolean hasRoom() {
        return remaining().size() < (isWide() ? cluster.scenario().nodes().high() + 1 : MAX_NODES);
    }

    /** Destroys a node with its disk. */
    public void destroy(SimNode node) {
        node.crash();
        node.note("is destroyed for good");
        destroyed.add(node.id());
        nodesChanged();
        cluster.recordDataLoss(node.disk().visible());
    }

    public boolean isDestroyed(NodeId id) {
        return destroyed.contains(id);
    }

    public SortedSet<NodeId> destroyed() {
        return Collections.unmodifiableSortedSet(destroyed);
    }

    /** Returns the addresses of a few nodes, up or down, as a DNS name of the cluster would. */
    public List<String> someAddresses(Randomness dice) {
        List<SimNode> nodes = new ArrayList<>(remaining());
        dice.shuffle(nodes);
        int count = Math.min(nodes.size(), 2 + dice.below(2));
        return nodes.subList(0, count).stream().map(SimNode::address).toList();
    }
}
