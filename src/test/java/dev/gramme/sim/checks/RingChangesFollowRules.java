package dev.gramme.sim.checks;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Holdings;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rules that nodes follow while the ring changes:
 * <ul>
 *   <li>A loop reports that it has caught up only when it has answered all requests from older topologies.
 *   <li>A new owner reports a partition as received only when its disk has everything that the disks of its sources had
 *       at the beginning of the transfer, promises included.
 *   <li>If no source is left, its disk must say that the partition is lost.
 *   <li>A node that has dropped a partition mints with a new actor.
 *   <li>A node drops a hint for an owner that gives the partition away only when the next owner knows the hinted state
 *       or will get it through another hint.
 *   <li>After the change nobody asks a former member for data.
 * </ul>
 *
 * <p>The checker looks inside the nodes. So it finds at once what a read would reveal in few seeds only.
 */
public final class RingChangesFollowRules extends LiveChecker {
    private record Transfer(NodeId joiningNode, Proposal.Id proposal, int partition) implements Comparable<Transfer> {
        @Override
        public int compareTo(Transfer other) {
            int byNode = joiningNode.compareTo(other.joiningNode);
            int byProposal = byNode != 0 ? byNode : proposal.compareTo(other.proposal);
            return byProposal != 0 ? byProposal : Integer.compare(partition, other.partition);
        }
    }

    private final SimCluster cluster;
    private final SortedMap<Transfer, SortedMap<Key, CausalContext>> expectedContexts = new TreeMap<>();
    private final SortedMap<Transfer, SortedMap<Key, Ballot>> expectedPromises = new TreeMap<>();
    private final SortedMap<Transfer, Long> begunNanos = new TreeMap<>();
    private final Set<Long> actorsOfDroppedPartitions = new HashSet<>();
    private boolean settled;

    public RingChangesFollowRules(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    /** Records that no ring change is in progress any more and every node knows it. */
    public void ringSettled() {
        settled = true;
    }

    /**
     * Records that a node uses this topology from now on. Before it reports a partition as received, it must have
     * everything that the sources have now.
     */
    public void published(NodeId self, Topology topology) {
        Proposal proposal = topology.proposal();
        if (proposal == null || !topology.transferring()) {
            return;
        }
        for (int p = 0; p < topology.settled().partitions(); p++) {
            Transfer transfer = new Transfer(self, proposal.id(), p);
            for (NodeId source :
                    expectedContexts.containsKey(transfer) ? List.<NodeId>of() : topology.sources(p, self)) {
                begunNanos.putIfAbsent(transfer, nowNanos());
                SortedMap<Key, CausalContext> expected =
                        expectedContexts.computeIfAbsent(transfer, r -> new TreeMap<>());
                cluster.node(source).disk().durable().partition(p).forEach((key, state) -> {
                    // The context of a strong key names only its latest version.
                    if (!Bucket.isStrong(key)) {
                        expected.merge(key, state.context(), CausalContext::join);
                    } else {
                        expectedPromises
                                .computeIfAbsent(transfer, first -> new TreeMap<>())
                                .merge(key, Register.of(state).promised(), Ballot::max);
                    }
                });
            }
        }
    }

    public void received(NodeId self, ControlEvent.PartitionReceived report) {
        Transfer transfer = new Transfer(self, report.proposal(), report.partition());
        Long begun = begunNanos.get(transfer);
        Predicate<Holdings> holders = Holdings.withAnyKey(key -> cluster.partitionOf(key) == report.partition());
        if (begun == null || !judges(cluster.history().losses().excuseForLosing(holders, 1, begun, nowNanos()))) {
            return;
        }
        checkPromises(transfer);
        SortedMap<Key, CausalContext> expected = expectedContexts.get(transfer);
        for (Map.Entry<Key, CausalContext> entry : expected.entrySet()) {
            CausalContext actual =
                    cluster.node(self).stored().mergedState(entry.getKey()).context();
            if (!actual.join(cluster.history().purgedStates().context(entry.getKey()))
                    .covers(entry.getValue())) {
                addFinding(self + " reports partition " + report.partition() + " as received, but its disk has "
                        + actual + " of " + entry.getKey() + " and its sources had " + entry.getValue());
            }
        }
    }

    /** Call this when a node has received a partition whose owners are all being removed by force. */
    public void receivedWithoutSource(SimNode node, int partition) {
        judged();
        if (!node.disk().incompletePartitions().isDamaged(partition)) {
            addFinding(node.id() + " takes partition " + partition + " for intact, but all its owners are removed");
        }
    }

    private void checkPromises(Transfer transfer) {
        NodeId self = transfer.joiningNode();
        expectedPromises.getOrDefault(transfer, new TreeMap<>()).forEach((key, expected) -> {
            Ballot actual = Register.of(cluster.node(self).stored().state(key)).promised();
            boolean mayBePurged = !cluster.history().purgedStates().context(key).equals(CausalContext.EMPTY);
            if (expected.isAbove(actual) && !mayBePurged) {
                addFinding(self + " reports partition " + transfer.partition() + " as received, but has promised "
                        + actual + " for " + key + ", and its sources " + expected);
            }
        });
    }

    public void caughtUp(NodeId self, int loop, long epoch, boolean hasOlderRequest) {
        if (hasOlderRequest) {
            addFinding(self + " reports that loop " + loop + " has caught up with topology " + epoch
                    + ", but an older request is unanswered");
        }
    }

    /** Remembers the actor of a loop that drops a partition with data. */
    public void recordDrops(DataEffect.Persist persist, NodeId self, long actor) {
        for (Mutation mutation : persist.mutations()) {
            if (mutation instanceof Mutation.DropPartition drop
                    && !cluster.node(self)
                            .disk()
                            .visible()
                            .partition(drop.partition())
                            .isEmpty()) {
                actorsOfDroppedPartitions.add(actor);
            }
        }
    }

    /**
     * Checks the hints that a loop of a node is about to drop.
     *
     * @param topology the one that this loop knows. If the node already has a newer one, the new owners copy nothing
     *     before the loop has caught up with it, so they will get what the old owner has just stored.
     * @param missedPurge selects the partitions that others have purged without this node's promise
     */
    public void checkDroppedHints(SimNode self, Topology topology, List<Mutation> mutations, IntPredicate missedPurge) {
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.DropHint drop && !Bucket.isStrong(drop.key())) {
                Hints.Hint hint = self.disk().visible().hintsOf(drop.key()).get(drop.owner());
                if (hint == null) {
                    continue;
                }
                for (NodeId newOwner : newOwnersAfter(topology, drop)) {
                    if (!knows(newOwner, drop.key(), stateOf(self, hint))
                            && !willKnow(newOwner, drop.key(), mutations)
                            && !isOutdatedAndMayGo(self, drop, hint, mutations, missedPurge)) {
                        addFinding(self.id() + " drops the hint for " + drop.owner() + " of " + drop.key()
                                + ", but the new owner " + newOwner + " does not know it");
                    }
                }
            }
        }
    }

    private static VersionSet stateOf(SimNode self, Hints.Hint hint) {
        return hint.state().isEmpty() ? self.disk().visible().state(hint.key()) : hint.state();
    }

    /**
     * A node that has missed a purge drops its hints, in the log entry that promises the fence or in earlier ones. That
     * needs no excuse if the hint was delivered, and only a rollback has brought it back.
     */
    private boolean isOutdatedAndMayGo(
            SimNode self, Mutation.DropHint drop, Hints.Hint hint, List<Mutation> mutations, IntPredicate missedPurge) {
        boolean isOutdated = missedPurge.test(drop.partition())
                || mutations.stream()
                        .anyMatch(m -> m instanceof Mutation.PromiseFence && m.partition() == drop.partition());
        return isOutdated && (knows(drop.owner(), drop.key(), stateOf(self, hint)) || !judges(excuseForDropping(self)));
    }

    /** A node that has lost data or was removed by force can't tell its recent hints from outdated ones. */
    private @Nullable Excuse excuseForDropping(SimNode self) {
        return cluster.history().losses().hasLostData(self.id()) ? Excuse.COPIES_LOST : null;
    }

    private static List<NodeId> newOwnersAfter(Topology topology, Mutation.DropHint drop) {
        if (!topology.owns(drop.owner(), drop.partition())) {
            return topology.owners(drop.partition());
        }
        return topology.successors(drop.partition(), drop.owner());
    }

    private boolean knows(NodeId newOwner, Key key, VersionSet hinted) {
        return knownBy(newOwner, key).covers(hinted.context());
    }

    private CausalContext knownBy(NodeId node, Key key) {
        return cluster.node(node)
                .disk()
                .visible()
                .mergedState(key)
                .context()
                .join(cluster.history().purgedStates().context(key));
    }

    private boolean willKnow(NodeId newOwner, Key key, List<Mutation> mutations) {
        return mutations.stream().anyMatch(m -> switch (m) {
                    case Mutation.SetHint set ->
                        set.key().equals(key) && set.owner().equals(newOwner);
                    case Mutation.SetState set -> set.key().equals(key);
                    case Mutation.DropHint ignored -> false;
                    case Mutation.DropPartition ignored -> false;
                    case Mutation.QuarantinePartition ignored -> false;
                    case Mutation.Barrier ignored -> false;
                    case Mutation.SetPendingUpdate ignored -> false;
                    case Mutation.DropPendingUpdate ignored -> false;
                    case Mutation.Purge ignored -> false;
                    case Mutation.PromiseFence ignored -> false;
                })
                || cluster.nodes().stream()
                        .anyMatch(n -> n.disk().visible().hintsOf(key).containsKey(newOwner));
    }

    public void minted(NodeId self, Dot dot) {
        if (actorsOfDroppedPartitions.contains(dot.actor())) {
            addFinding(self + " mints " + dot + " as the actor that had dropped a partition");
        }
    }

    public void sent(NodeId self, NodeId to, Message message) {
        boolean aboutData = message instanceof Message.KeyRequest
                || (message instanceof Message.PartitionRequest && !(message instanceof PurgeRequest));
        if (settled && aboutData && !cluster.rings().settled().members().containsKey(to)) {
            addFinding(self + " asks " + to + ", which is no longer a member: " + message);
        }
    }
}
