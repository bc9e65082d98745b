package dev.gramme.sim.availability;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.disk.SimDisk;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.network.SimNetwork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Everything that has kept nodes from serving one request, at any moment since it began. A slow disk or a late message
 * only delays a node, and hinders it only if the request has no time to wait for it.
 */
final class Hindrances {
    /** With any other hindrance, a node refuses at once. */
    private static final Set<Excuse> SILENCING = EnumSet.of(
            Excuse.NODE_DOWN,
            Excuse.NODE_CUT_OFF,
            Excuse.MESSAGE_LOST,
            Excuse.DISK_SLOW,
            Excuse.NODE_RETURNING,
            Excuse.NOT_IN_RING);

    /** A request may wait for a read, for the fsync in progress, and for its own. */
    private static final int DISK_STEPS = 3;

    private final SimCluster cluster;
    private final Recoveries recoveries;
    private final Demands request;
    private final NodeProcess asked;
    private final long beganNanos;
    private final SortedMap<NodeId, Set<Excuse>> byNode = new TreeMap<>();
    private final SortedMap<NodeId, Map<Excuse, Long>> delaysMillis = new TreeMap<>();
    private final Set<NodeId> forwardedTo = new HashSet<>();

    /** Nodes that are delayed by at most this time count as unhindered. */
    private long awaitedMillis;

    Hindrances(SimCluster cluster, Recoveries recoveries, Demands request, NodeProcess asked) {
        this.cluster = cluster;
        this.recoveries = recoveries;
        this.request = request;
        this.asked = asked;
        this.beganNanos = cluster.timeline().nowNanos();
    }

    void add(NodeId node, Excuse hindrance) {
        byNode.computeIfAbsent(node, first -> EnumSet.noneOf(Excuse.class)).add(hindrance);
    }

    /** Of each cause, the longest delay counts. */
    void delay(NodeId node, Excuse cause, long millis) {
        delaysMillis.computeIfAbsent(node, first -> new EnumMap<>(Excuse.class)).merge(cause, millis, Math::max);
    }

    /** The request and its reply may both take as long as this message. */
    void noteMessage(NodeId node, long lateMillis) {
        if (lateMillis == SimNetwork.Observer.LOST) {
            add(node, Excuse.MESSAGE_LOST);
        } else if (lateMillis > 0) {
            delay(node, Excuse.MESSAGE_LOST, 2 * lateMillis);
        }
    }

    private long delayMillis(NodeId node) {
        return delaysMillis.getOrDefault(node, Map.of()).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /**
     * Returns the request's excuse, or null if it could have succeeded either without the delayed nodes or by waiting
     * for the faster of them.
     *
     * @param judge gives the excuse of a request that waits so many milliseconds for them
     */
    @Nullable
    Excuse excuse(LongFunction<@Nullable Excuse> judge) {
        Excuse excuse = judge.apply(0);
        for (NodeId node : delaysMillis.keySet()) {
            awaitedMillis = delayMillis(node);
            excuse = excuse == null || judge.apply(awaitedMillis) == null ? null : excuse;
        }
        awaitedMillis = 0;
        return excuse;
    }

    Set<Excuse> of(NodeId node) {
        Set<Excuse> lasting = byNode.getOrDefault(node, Set.of());
        if (!delaysMillis.containsKey(node) || delayMillis(node) <= awaitedMillis) {
            return lasting;
        }
        Set<Excuse> all = EnumSet.copyOf(delaysMillis.get(node).keySet());
        all.addAll(lasting);
        return all;
    }

    boolean mayBeSilent(NodeId node) {
        return !Collections.disjoint(of(node), SILENCING);
    }

    private boolean mayNeverAnswer(SimNode node) {
        return !isAsked(node)
                && byNode.get(node.id()) instanceof Set<Excuse> lasting
                && !Collections.disjoint(lasting, SILENCING);
    }

    boolean isOutOfReach(NodeId node) {
        return of(node).contains(Excuse.NODE_DOWN) || of(node).contains(Excuse.NODE_CUT_OFF);
    }

    /** Adds the present hindrances of these nodes, and returns those that may still be counted on. */
    List<SimNode> observe(Set<NodeId> members) {
        List<SimNode> answering = new ArrayList<>();
        for (NodeId id : members) {
            SimNode node = cluster.node(id);
            if (!node.isWorking() || node.process().startedNanos() > beganNanos) {
                add(id, Excuse.NODE_DOWN);
            } else if (!cluster.network().isConnected(asked.node(), id)
                    || !cluster.network().isConnected(id, asked.node())) {
                add(id, Excuse.NODE_CUT_OFF);
            } else {
                observeDisk(node);
                observeProcess(node);
                answering.add(node);
            }
        }
        for (SimNode viewer : answering) {
            answering.forEach(other -> observePair(viewer, other));
        }
        answering.removeIf(this::mayNeverAnswer);
        return answering;
    }

    private void observeDisk(SimNode node) {
        SimDisk disk = node.disk();
        int partition = request.partition();
        if (disk.lags()) {
            disk.lagMillis()
                    .ifPresentOrElse(
                            millis -> delay(node.id(), Excuse.DISK_SLOW, DISK_STEPS * millis),
                            () -> add(node.id(), Excuse.DISK_SLOW));
        }
        addIf(
                disk.readErrors().affects(partition)
                        || disk.corruptStates().isAny(partition)
                        || (request.isPut() && (disk.isFull() || disk.isKnownFull())),
                node,
                Excuse.DISK_REFUSES);
        ClusterView view = node.process().view();
        if (!request.isPut() && view.topology().owns(node.id(), partition)) {
            addIf(
                    disk.incompletePartitions().statusOf(partition) != ReplicaStatus.OK
                            || (!view.isDiskChecked() && !recoveries.mustBeConfirmed(node.id())),
                    node,
                    Excuse.COPY_INCOMPLETE);
        }
        if (!request.isPut() && request.isStrict()) {
            Ring read = asked.view().ring();
            addIf(
                    read.owns(node.id(), partition) && recoveries.mayRepeatChangeTo(read, node),
                    node,
                    Excuse.COPY_INCOMPLETE);
        }
    }

    private void observeProcess(SimNode node) {
        NodeId id = node.id();
        ClusterView view = node.process().view();
        addIf(!view.takesRequests(id) || !view.serves(asked.node()), node, Excuse.NOT_IN_RING);
        addIf(hasForgottenPurge(node) || wasNotToldOfPurge(node, view.topology()), node, Excuse.NODE_RETURNING);
        addIf(
                (!request.isPut() || isOnlyCoordinator(node, view.topology()))
                        && awaitsPurgeWitness(node, view.topology()),
                node,
                Excuse.NODE_RETURNING);
        if (request.isStrict() && (request.isPut() || isAsked(node))) {
            boolean isCurrent = request.isLocal() ? view.isCurrentInSite() : view.isCurrent();
            addIf(!isCurrent && !recoveries.mustBeConfirmed(id), node, Excuse.NODE_RETURNING);
            addIf(!isCurrent && !request.isLocal() && recoveries.mayAwaitCatalogue(node), node, Excuse.NODE_RETURNING);
        }
        if (request.isPut()) {
            addIf(mayLackFences(id, view.topology()), node, Excuse.COPY_INCOMPLETE);
            addIf(recoveries.mayRefuseAfterPause(id), node, Excuse.NODE_RETURNING);
            addIf(
                    Bucket.hasDocuments(request.key()) && !node.buckets().containsKey(Bucket.DOCUMENTS),
                    node,
                    Excuse.CATALOGUE_MISSED);
            Now now = node.now();
            boolean mayRefuse = (now.trust() == Now.Trust.UNKNOWN && isAsked(node) && request.needsTime())
                    || (!now.isConfirmed() && Bucket.hasDocuments(request.key()));
            addIf(mayRefuse && !recoveries.mustBeConfirmed(id), node, Excuse.CLOCK_WITHOUT_WITNESS);
        }
    }

    /** Others refuse the versions and answers of a disk from before a purge, which may hold deleted values. */
    private boolean hasForgottenPurge(SimNode node) {
        if (!cluster.history().losses().hasLostData(node.id()) || recoveries.mustBeConfirmed(node.id())) {
            return false;
        }
        DiskContents own = node.disk().durable();
        int partition = request.partition();
        PurgeFence known = PurgeFence.max(own.promisedFence(partition), own.purgedFence(partition));
        return cluster.nodes().stream()
                .anyMatch(
                        other -> other.disk().visible().promisedFence(partition).isNewerThan(known));
    }

    /** Whether the put is strict, and no other owner is within reach to coordinate it. */
    private boolean isOnlyCoordinator(SimNode node, Topology topology) {
        return request.isStrict()
                && topology.remainingOwners(request.partition(), node.id()).stream()
                        .noneMatch(other -> cluster.node(other).isWorking()
                                && cluster.network().isConnected(asked.node(), other));
    }

    /**
     * Until an owner has settled a missed purge, gets ignore its answers, and it coordinates no put. To settle it, a
     * majority may be too few.
     */
    private boolean awaitsPurgeWitness(SimNode node, Topology topology) {
        NodeId id = node.id();
        int partition = request.partition();
        if (!cluster.history().losses().hasLostData(id) || !topology.settled().owns(id, partition)) {
            return false;
        }
        PurgeInquiries inquiries = cluster.reachableQuorums().purgeInquiries();
        PurgeFence promised = node.disk().durable().promisedFence(partition);
        Predicate<NodeId> isReachable =
                other -> cluster.node(other).isWorking() && cluster.network().isConnected(id, other);
        return inquiries.awaitsWitness(id, partition, promised, topology.remainingOwners(partition, id), isReachable)
                || (!recoveries.mustHaveDeclaredDown()
                        && inquiries.awaitsSuspect(
                                id,
                                partition,
                                promised,
                                isReachable,
                                cluster.timeline().nowNanos()));
    }

    /** A wiped sole owner can't tell a joining node of its last purge, but may have told another one before. */
    private boolean wasNotToldOfPurge(SimNode node, Topology topology) {
        if (!cluster.history().losses().hasSoleOwnerLostDisk()) {
            return false;
        }
        int partition = request.partition();
        PurgeFence promised = node.disk().durable().promisedFence(partition);
        return topology.owners(partition).stream()
                .anyMatch(owner -> cluster.node(owner)
                        .disk()
                        .visible()
                        .purgedFence(partition)
                        .isNewerThan(promised));
    }

    /** A joining node stores nothing until it is told which tombstones were purged. Only then is it prepared. */
    private boolean mayLackFences(NodeId node, Topology topology) {
        Set<NodeId> members = topology.settled().memberIds();
        return !members.contains(node)
                && topology.phase() == null
                && !(recoveries.isCalmFor(node)
                        && cluster.network().splits().isEmpty()
                        && members.stream()
                                .map(cluster::node)
                                .allMatch(member ->
                                        member.isWorking() && !member.disk().isKnownFull()));
    }

    /** If one node is wrong about another, the request can count on only one of them. */
    private void observePair(SimNode viewer, SimNode other) {
        if (!mayCoordinate(viewer.id()) && !mayCoordinate(other.id())) {
            return;
        }
        ClusterView view = viewer.process().view();
        if (!cluster.network().isConnected(viewer.id(), other.id())) {
            add(dispensableOf(viewer.id(), other.id()), Excuse.NODE_CUT_OFF);
            return;
        }
        ClusterView own = other.process().view();
        NodeId id = other.id();
        boolean isKnown = view.bootId(id) == own.bootId(id)
                && (request.isPut() && !other.disk().isKnownFull() ? view.mayStore(id) : view.mayAnswer(id))
                && view.topology().latest().version()
                        >= own.topology().settled().version();
        if (isKnown || mayNeverAnswer(viewer) || mayNeverAnswer(other)) {
            return;
        }
        Comparator<SimNode> byBlame = Comparator.<SimNode, Boolean>comparing(node -> !isAsked(node))
                .thenComparing(node -> delaysMillis.containsKey(node.id()))
                .thenComparingLong(recoveries::absentNanos);
        boolean blamesOther = byBlame.compare(other, viewer) >= 0;
        SimNode blamed = blamesOther ? other : viewer;
        addIf(!view.serves(id), blamed, Excuse.NOT_IN_RING);
        addIf(recoveries.mayBeMisjudged(viewer) || recoveries.mayBeMisjudged(other), blamed, Excuse.NODE_RETURNING);
    }

    /** The link between two nodes is broken. An owner may coordinate the put, and then can't count on the other. */
    private NodeId dispensableOf(NodeId one, NodeId other) {
        List<NodeId> owners = asked.topology().settled().owners(request.partition());
        return Collections.min(
                List.of(one, other),
                Comparator.<NodeId, Boolean>comparing(owners::contains).thenComparing(Comparator.naturalOrder()));
    }

    boolean mayCoordinate(NodeId node) {
        return node.equals(asked.node()) || forwardedTo.contains(node);
    }

    /** The nodes to which the asked one has forwarded a command for the key. The caller adds them. */
    Set<NodeId> forwardedTo() {
        return forwardedTo;
    }

    private boolean isAsked(SimNode node) {
        return node.id().equals(asked.node());
    }

    private void addIf(boolean isHindered, SimNode node, Excuse hindrance) {
        if (isHindered) {
            add(node.id(), hindrance);
        }
    }

    @Override
    public String toString() {
        return byNode + (delaysMillis.isEmpty() ? "" : ", delayed by ms " + delaysMillis);
    }
}
