package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.PurgeFences;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Turns a key's preference list (DeCandia et al. 2007, 4.3) into the order in which a request tries the nodes:
 * {@link #coordinators} for a put, and {@link #forReads} for a get or a listing. The nodes that store a put's replicas
 * are chosen by {@code WritePlan}.
 */
public final class ReplicaSelector {
    private ReplicaSelector() {}

    /**
     * The nodes that may coordinate a put:
     *
     * <ol>
     *   <li>the owner that answered the client's read first, which its context names (DeCandia et al. 2007, 5),
     *   <li>this node, if it is an owner,
     *   <li>the other owners. While the ring changes, future owners are among these: they do not hold the key yet,
     *   <li>fallbacks and then further nodes, this one first: if no owner can be reached, any node may take the write,
     *   <li>suspected owners, and for a delete those with full disks,
     *   <li>the other suspects.
     * </ol>
     *
     * A strict put is coordinated by owners only. The changes of a document all go to its first owner that is up, where
     * concurrent ones can be combined into one put ({@link SharedVersions}) and seldom make siblings.
     *
     * <p>Owners in this site come before those of other sites, so each site has its own first owner of a document.
     * Within a site, slow owners come after the others. {@link RestartedOwners} come after those of all sites.
     * If this node's purge fence is or may be outdated, it comes after all nodes that are up.
     */
    public static List<NodeId> coordinators(CommandRequest request, EventContext event, CoordinatorContext context) {
        NodeId self = context.self();
        // If this node's disk has stalled, it comes last. For a strong key, that is needed only if the key is not in
        // memory. A plain put makes no such exception, or the records of a batch could get different coordinators.
        boolean avoidsDisk = request.isStrong()
                ? context.ownDisk().isBypassed(request.key(), event.cluster())
                : context.ownDisk().isStalled(request.key(), event.cluster());
        List<NodeId> nodes = coordinators(
                request, event.cluster(), self, node -> context.hedging().isSlow(node, event.nanos()));
        if (!request.isStrong()) {
            context.restartedOwners()
                    .moveBack(nodes, request.partition(), context.local().isActorProvisional(), event);
            ClusterState cluster = event.cluster();
            if (hasLaggingFence(request.partition(), cluster, self) || mayHaveMissedPurge(request, cluster, self)) {
                nodes.sort(Comparator.comparing((NodeId node) -> !cluster.view().isWritable(node))
                        .thenComparing(self::equals));
            }
        }
        if (avoidsDisk && nodes.remove(self)) {
            nodes.add(self);
        }
        return nodes;
    }

    static List<NodeId> coordinators(
            CommandRequest request, ClusterState cluster, NodeId self, Predicate<NodeId> isSlow) {
        if (request.isStrong()) {
            return proposers(cluster.view(), request.partition(), isSlow);
        }
        PreferenceList list = cluster.forWrites(request.partition());
        List<NodeId> nodes = inPreferenceOrder(request, list, cluster, self);
        moveSlowOwnersBack(nodes, request.partition(), cluster, isSlow);
        orderBySite(nodes, request.partition(), cluster);
        // Suspects are missing from the list, but may well be healthy. Asking them last is better than failing.
        ClusterView view = cluster.view();
        for (NodeId owner : list.missing()) {
            if (request.routing(view).mayStore(owner)) {
                nodes.add(owner);
            }
        }
        if (!request.isStrict() && !view.suspects().isEmpty()) {
            for (NodeId node : cluster.sites().nearFirst(view.walk(request.partition()))) {
                if (view.mayStore(node) && !nodes.contains(node)) {
                    nodes.add(node);
                }
            }
        }
        if (cluster.policy(request.key()) == ConflictPolicy.MERGE) {
            moveFirstOwnerToFront(nodes, request.partition(), cluster, isSlow);
        }
        return counting(nodes, request.quorum(), cluster);
    }

    /**
     * This node has heard of a purge fence above its own, as after a restore of its disk, and fallbacks that have
     * promised that fence refuse its versions. It may not catch up before the next purge round, which needs every
     * member. So while an owner is down, it lets others coordinate, and stores their versions. For a fallback the
     * promise counts, because a version that it merges with its hints carries that fence.
     */
    private static boolean hasLaggingFence(int partition, ClusterState cluster, NodeId self) {
        PurgeFences fences = cluster.purgeFences();
        PurgeFence own = cluster.owns(self, partition) ? fences.fence(partition) : fences.promisedFence(partition);
        return own.isOlderThan(fences.forwardingFence(partition))
                && !cluster.forWrites(partition).missing().isEmpty();
    }

    /**
     * This owner has started while the other owners are down, so nobody has told it whether its disk has missed a
     * purge. If it has, and the fallback's disk too, both would later discard a version that this node has built on its
     * replica. A version that the fallback creates owes nothing to an old disk, and survives in its hint.
     */
    private static boolean mayHaveMissedPurge(CommandRequest request, ClusterState cluster, NodeId self) {
        int partition = request.partition();
        return cluster.purgeFences().awaitsOwners(partition)
                && !request.isStrong()
                && !request.isStrict()
                && cluster.owns(self, partition)
                && cluster.view().topology().remainingOwners(partition, self).stream()
                        .noneMatch(cluster.view()::isWritable);
    }

    /**
     * Whether this node {@linkplain #mayHaveMissedPurge may have missed a purge}, and the sender can stand in for it.
     */
    public static boolean leavesToFallback(CommandRequest request, NodeId sender, ClusterState cluster, NodeId self) {
        return mayHaveMissedPurge(request, cluster, self)
                && !cluster.owns(sender, request.partition())
                && cluster.view().isWritable(sender)
                && cluster.view().walk(request.partition()).contains(sender);
    }

    /** Moves the slow owners behind the other owners. If all are slow, their order stays. */
    public static void moveSlowOwnersBack(
            List<NodeId> nodes, int partition, ClusterState cluster, Predicate<NodeId> isSlow) {
        for (int i = 0; i < nodes.size(); i++) {
            if (isSlow.test(nodes.get(i))) {
                nodes.sort(Comparator.comparing((NodeId node) -> !cluster.owns(node, partition))
                        .thenComparing(isSlow::test));
                return;
            }
        }
    }

    private static void moveFirstOwnerToFront(
            List<NodeId> nodes, int partition, ClusterState cluster, Predicate<NodeId> isSlow) {
        List<NodeId> owners =
                new ArrayList<>(cluster.view().topology().settled().owners(partition));
        moveSlowOwnersBack(owners, partition, cluster, isSlow);
        for (NodeId owner : cluster.sites().nearFirst(owners)) {
            if (cluster.view().isWritable(owner)) {
                nodes.remove(owner);
                nodes.add(0, owner);
                break;
            }
        }
    }

    /** Sorts the owners before other nodes, and within both groups the nodes of this site first. */
    public static void orderBySite(List<NodeId> nodes, int partition, ClusterState cluster) {
        if (cluster.sites().areApart()) {
            nodes.sort(Comparator.comparingInt(node ->
                    (cluster.owns(node, partition) ? 0 : 2) + (cluster.sites().isNear(node) ? 0 : 1)));
        }
    }

    /** Returns those of the nodes that a request with this quorum may ask: for a local one, only this site's. */
    public static List<NodeId> counting(List<NodeId> nodes, Quorum quorum, ClusterState cluster) {
        return quorum == Quorum.LOCAL ? new ArrayList<>(cluster.sites().near(nodes)) : nodes;
    }

    /**
     * The nodes that a get or a listing asks, best first: the {@link #replicas} by site, incomplete owners after the
     * other ones, and last the suspects.
     *
     * @param onlyOwners whether to leave out fallbacks
     */
    public static List<NodeId> forReads(
            int partition, boolean onlyOwners, Quorum quorum, EventContext event, CoordinatorContext context) {
        ClusterState cluster = event.cluster();
        List<NodeId> up = replicas(cluster.forReads(partition), context.self(), onlyOwners, context.latency());
        moveSlowOwnersBack(up, partition, cluster, node -> context.hedging().isSlow(node, event.nanos()));
        orderBySite(up, partition, cluster);
        up = context.incompleteReplicas().moveBack(up, cluster, partition, event.nanos());
        return counting(withSuspects(up, partition, onlyOwners, cluster.view(), context.latency()), quorum, cluster);
    }

    /**
     * Returns the owners that may run Paxos for a strong key, best first. All nodes that see the same members up, and
     * find the same ones slow, pick the same one.
     */
    private static List<NodeId> proposers(ClusterView view, int partition, Predicate<NodeId> isSlow) {
        List<NodeId> owners = new ArrayList<>(view.topology().settled().owners(partition));
        owners.removeIf(owner -> !view.mayAnswer(owner));
        Ring preferred = ringOfProposers(view);
        // Suspects come last, and before them owners with a full disk, which can still read. An owner that is about to
        // leave comes after those that stay. That ranks only the writable owners: the others are last resorts anyway.
        owners.sort(Comparator.comparing((NodeId owner) -> !view.isReadable(owner))
                .thenComparing(owner -> !view.isWritable(owner))
                .thenComparing(owner -> view.isWritable(owner) && !preferred.owns(owner, partition))
                .thenComparing(isSlow::test));
        return owners;
    }

    /**
     * Returns the ring whose owners should propose. Nodes that have ended a ring change refuse an owner that has left,
     * so another must take over before that. But the two compete at each handover, so it waits until the change is
     * locked and can't be withdrawn.
     */
    private static Ring ringOfProposers(ClusterView view) {
        Topology topology = view.topology();
        boolean isLocked = topology.phase() instanceof Phase phase && phase.isAtLeast(Phase.LOCKED);
        return isLocked ? topology.latest() : topology.settled();
    }

    /** Returns the nodes that are up, with the client's preferred owner and then this node moved to the front. */
    private static List<NodeId> inPreferenceOrder(
            CommandRequest request, PreferenceList list, ClusterState cluster, NodeId self) {
        Ring settled = cluster.view().topology().settled();
        NodeId preferred = request.options().preferred();
        List<NodeId> nodes =
                new ArrayList<>(list.entries().size() + list.spare().size());
        for (int i = 0; i < list.entries().size(); i++) {
            PreferenceList.Entry entry = list.entries().get(i);
            NodeId node = entry.node();
            if (!entry.isPrimary()) {
                if (!request.isStrict()) {
                    nodes.add(node);
                }
            } else if (node.equals(preferred) && settled.owns(node, request.partition())) {
                nodes.add(0, node);
            } else if (node.equals(self) && settled.owns(node, request.partition())) {
                // This node saves a hop, but the preferred owner stays first, because it has what the client has read.
                nodes.add(!nodes.isEmpty() && nodes.get(0).equals(preferred) ? 1 : 0, node);
            } else {
                nodes.add(node);
            }
        }
        if (!request.isStrict()) {
            int listed = nodes.size();
            for (NodeId node : list.spare()) {
                nodes.add(node.equals(self) ? listed : nodes.size(), node);
            }
        }
        return nodes;
    }

    /**
     * The replicas to read from: this node first if it is one, which takes no message, then the other owners by recent
     * latency, then fallbacks, then further nodes. A strict get reads from owners only.
     */
    public static List<NodeId> replicas(PreferenceList list, NodeId self, boolean strict, PeerLatency latency) {
        List<NodeId> nodes =
                new ArrayList<>(list.entries().size() + list.spare().size());
        int firstOther = 0;
        for (int i = 0; i < list.entries().size(); i++) {
            PreferenceList.Entry entry = list.entries().get(i);
            NodeId node = entry.node();
            if (strict && !entry.isPrimary()) {
                continue;
            }
            if (node.equals(self)) {
                nodes.add(0, node);
                firstOther = 1;
            } else if (latency.hasRoom(node)) {
                // Insertion sort of the owners by latency. Fallbacks follow them in the list, and keep their order.
                int at = nodes.size();
                while (entry.isPrimary()
                        && at > firstOther
                        && latency.meanNanos(nodes.get(at - 1)) > latency.meanNanos(node)) {
                    at--;
                }
                nodes.add(at, node);
            }
        }
        if (!strict) {
            for (NodeId node : list.spare()) {
                if (node.equals(self) || latency.hasRoom(node)) {
                    nodes.add(node);
                }
            }
        }
        return nodes;
    }

    /** Appends the suspects to the {@link #replicas} of a read, owners first, and returns the same list. */
    private static List<NodeId> withSuspects(
            List<NodeId> replicas, int partition, boolean strict, ClusterView view, PeerLatency latency) {
        if (!view.suspects().isEmpty()) {
            for (NodeId node : strict ? view.ring().owners(partition) : view.walk(partition)) {
                if (view.suspects().contains(node) && !replicas.contains(node) && latency.hasRoom(node)) {
                    replicas.add(node);
                }
            }
        }
        return replicas;
    }
}
