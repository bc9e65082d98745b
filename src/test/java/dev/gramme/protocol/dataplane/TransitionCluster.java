package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Data planes whose ring changes phase by phase. The test takes the part of the control planes. */
public final class TransitionCluster {
    public final MiniCluster nodes;
    public Ring settled;
    private final SortedMap<NodeId, Long> epochs = new TreeMap<>();

    @Nullable
    public Proposal proposal;

    private final TreeSet<NodeId> participants = new TreeSet<>();
    private long proposals;

    public TransitionCluster(MiniCluster nodes) {
        this.nodes = nodes;
        this.settled = nodes.ring;
        for (NodeId outsider : nodes.ids) {
            if (!settled.members().containsKey(outsider)) {
                nodes.setTopology(outsider, Topologies.settled(Ring.empty(settled.partitions(), settled.replicas())));
            }
        }
    }

    /** A cluster in which the first {@code ringSize} nodes are in the ring. */
    public static TransitionCluster of(int nodes, int ringSize) {
        return of(nodes, ringSize, PlaneSettings.defaults(new NodeId("n"), 1));
    }

    public static TransitionCluster of(int nodes, int ringSize, DataPlaneSettings like) {
        return new TransitionCluster(new MiniCluster(nodes, ringSize, 3, like));
    }

    public NodeId id(int number) {
        return nodes.ids.get(number - 1);
    }

    /** Proposes a ring with these members. */
    public Proposal propose(Collection<NodeId> members, NodeId... excluded) {
        List<RingMember> ringMembers = new ArrayList<>();
        members.forEach(
                id -> ringMembers.add(new RingMember(id, "z" + id.name().substring(1), RingMember.DEFAULT_WEIGHT)));
        return propose(Claim.change(settled, ringMembers), excluded);
    }

    public void proposeEviction(Collection<NodeId> members, NodeId evicted) {
        propose(members, evicted);
        propose(target().withEviction(Eviction.of(evicted, settled)), evicted);
    }

    public Proposal proposeReplicas(int replicas) {
        return propose(Claim.change(settled, replicas, settled.members().values()));
    }

    private Proposal propose(Ring target, NodeId... excluded) {
        Proposal next = new Proposal(++proposals, id(1), settled.version(), target, new TreeSet<>(List.of(excluded)));
        proposal = next;
        return next;
    }

    public Proposal withdraw() {
        Proposal next = new Proposal(++proposals, id(1), settled.version(), null, new TreeSet<>());
        proposal = next;
        return next;
    }

    /** Brings every participant to this phase. */
    public void setPhaseOfAll(@Nullable Phase phase, boolean transferring) {
        for (NodeId node : updatedParticipants()) {
            setPhase(node, phase, transferring, new BitSet());
        }
    }

    public void setPhase(NodeId node, @Nullable Phase phase, boolean transferring, BitSet received) {
        nodes.setTopology(node, Topologies.of(nextEpoch(node), settled, proposal, phase, transferring, received));
    }

    /** All nodes that are, were or will be members: they all know the transition. */
    private List<NodeId> updatedParticipants() {
        participants.addAll(
                Topologies.of(0, settled, proposal, null, false, new BitSet()).members());
        return List.copyOf(participants);
    }

    public long nextEpoch(NodeId node) {
        return epochs.merge(node, 1L, Long::sum);
    }

    /** Completes the transition: the next ring is settled, also for nodes that have left. */
    public void settle() {
        List<NodeId> tookPart = updatedParticipants();
        if (proposal == null || proposal.target() == null) {
            throw new IllegalStateException("nothing to settle");
        }
        settled = proposal.target();
        proposal = null;
        for (NodeId node : tookPart) {
            setPhase(node, null, false, new BitSet());
        }
    }

    public Ring target() {
        if (proposal == null || proposal.target() == null) {
            throw new IllegalStateException("no change is in progress");
        }
        return proposal.target();
    }

    /** A key of a partition that {@code gainer} gains and {@code formerOwner} gives up; null for any node. */
    public Key movingKey(@Nullable NodeId gainer, @Nullable NodeId formerOwner) {
        for (int i = 0; ; i++) {
            Key key = Key.of("b", "key" + i);
            int p = settled.partitionOf(key);
            boolean gained = gainer == null || (!settled.owns(gainer, p) && target().owns(gainer, p));
            boolean lost = formerOwner == null || (settled.owns(formerOwner, p) && !target().owns(formerOwner, p));
            if (gained && lost) {
                return key;
            }
        }
    }

    /** The partitions that {@code node} gains. */
    public BitSet gainedPartitions(NodeId node) {
        BitSet gainedPartitions = new BitSet();
        for (int p = 0; p < settled.partitions(); p++) {
            if (!settled.owns(node, p) && target().owns(node, p)) {
                gainedPartitions.set(p);
            }
        }
        return gainedPartitions;
    }
}
