package dev.gramme.protocol.tombstone;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** One node with one loop, and the rings and messages that the tests of the purge protocol need. */
final class PurgeFixture {
    /** The only partition of {@link #RING}. */
    static final int P = 0;

    static final Key KEY = Key.of("b", "k");
    static final NodeId A = new NodeId("a");
    static final NodeId B = new NodeId("b");
    static final NodeId C = new NodeId("c");
    static final NodeId D = new NodeId("d");

    /** A, B and C own its one partition. */
    static final Ring RING = ring(1, A, B, C);

    /** Three of A, B, C and D own its one partition. */
    static final Ring FOUR_MEMBERS = ring(1, A, B, C, D);

    final RecordingPurgeStore store = new RecordingPurgeStore();
    PurgeLimits limits = PurgeLimits.DEFAULT;
    boolean backgroundWorkMayRun = true;

    static Ring ring(int partitions, NodeId... members) {
        return Claim.first(
                partitions,
                3,
                List.of(members).stream().map(PurgeFixture::member).toList());
    }

    static RingMember member(NodeId id) {
        return new RingMember(id, "z", 100);
    }

    /** The member of {@link #FOUR_MEMBERS} that does not own the partition. */
    static NodeId nonOwner() {
        return FOUR_MEMBERS.memberIds().stream()
                .filter(member -> !FOUR_MEMBERS.owns(member, P))
                .findFirst()
                .orElseThrow();
    }

    /** D joins, in the place of B. */
    static Topology joining(Ring settled) {
        Ring target = Claim.change(settled, List.of(member(A), member(D), member(C)));
        return changing(settled, new Proposal(1, A, settled.version(), target, new TreeSet<>()));
    }

    static Topology changing(Ring settled, Proposal proposal) {
        return Topologies.of(1, settled, proposal, null, false, new BitSet());
    }

    private final BackgroundBudget backgroundBudget = new BackgroundBudget() {
        @Override
        public boolean isOpen(long nowNanos) {
            return backgroundWorkMayRun;
        }

        @Override
        public int sliceBytes(int mostBytes) {
            return mostBytes;
        }

        @Override
        public void used(long bytes, long nowNanos) {}
    };

    Node node(NodeId id, Topology topology) {
        return new Node(id, topology);
    }

    /** The node, which is a member of the ring or joins it. */
    final class Node {
        final PartitionFences fences;
        final TombstonePurge purge;
        final TreeSet<NodeId> nonMembers = new TreeSet<>();

        final TreeSet<NodeId> down = new TreeSet<>();
        final TreeMap<NodeId, PurgeReply.Knowledge> knowledge = new TreeMap<>();
        long nanos;
        private final NodeId self;
        private final TreeMap<NodeId, Liveness> liveness = new TreeMap<>();
        private Topology topology;

        Node(NodeId id, Topology topology) {
            this.self = id;
            this.topology = topology;
            this.fences = new PartitionFences(id, topology, store);
            this.purge = new TombstonePurge(id, LoopPartitions.ALL, limits, store, fences, backgroundBudget, topology);
            purge.viewChanged(event());
        }

        EventContext event() {
            topology.members()
                    .forEach(member -> liveness.put(member, down.contains(member) ? Liveness.DOWN : Liveness.UP));
            ClusterState clusterState = new ClusterState(
                    Views.of(topology, liveness, nonMembers, new TreeMap<>()),
                    Catalogue.EMPTY,
                    fences,
                    RetryWindow.DEFAULT,
                    Knobs.USUAL);
            return new EventContext(clusterState, new Now(nanos, nanos / 1_000_000), store);
        }

        void adopts(Topology next) {
            topology = next;
            purge.viewChanged(event());
        }

        /** Ticks twice, two seconds apart, so that whatever waits is tried again. */
        void retry() {
            for (int i = 0; i < 2; i++) {
                nanos += 2_000_000_000L;
                purge.tick(event());
                purge.eventEnded(event());
                witnessesAnswer();
            }
        }

        /** Lets time pass, with a tick every 10 ms. */
        void pass(long millis) {
            for (long end = nanos + millis * 1_000_000L; nanos < end; nanos += 10_000_000L) {
                purge.tick(event());
            }
        }

        /** Another node mentions a purge. */
        void hearsOfPurge(PurgeFence purgedFence) {
            fences.observe(P, PurgeFence.NONE, purgedFence);
            purge.eventEnded(event());
            witnessesAnswer();
        }

        private void witnessesAnswer() {
            for (Message message : List.copyOf(store.sent)) {
                if (message instanceof PurgeRequest.Inquiry inquiry) {
                    store.sent.remove(message);
                    topology.remainingOwners(inquiry.partition(), self).stream()
                            .filter(owner -> !down.contains(owner))
                            .forEach(owner -> purge.replied(
                                    owner,
                                    new PurgeReply.PurgeStatus(
                                            inquiry.id(), knowledge.getOrDefault(owner, PurgeReply.Knowledge.PROMISED)),
                                    event()));
                    purge.eventEnded(event());
                }
            }
        }

        /** The last log entry becomes durable. */
        void lastWriteFinished() {
            store.writeWaiters.persisted(store.writeId(), event());
        }

        /** An owner answers all questions for its fences. */
        void ownerAnswers(NodeId owner, PurgeFence fence, PurgeFence purgedFence) {
            for (Message message : List.copyOf(store.sent)) {
                if (message instanceof PurgeRequest.Ask ask) {
                    purge.replied(
                            owner,
                            new PurgeReply.Keys(ask.id(), ReplicaStatus.OK, fence, purgedFence, 1, List.of()),
                            event());
                }
            }
        }

        /** The last request with which this node began a round. */
        PurgeRequest.Ask lastRoundRequest() {
            return store.sent.stream()
                    .filter(PurgeRequest.Ask.class::isInstance)
                    .map(PurgeRequest.Ask.class::cast)
                    .filter(ask -> !ask.keys().isEmpty())
                    .reduce((before, next) -> next)
                    .orElseThrow();
        }
    }
}
