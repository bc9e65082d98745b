package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.OwnedStates;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.pending.DeferredRequests;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.TreeReply;
import java.util.ArrayList;
import java.util.List;

/**
 * Answers the exchanges that other owners begin: their questions about trees, keys and states. Remembers nothing
 * between two questions. Not thread-safe.
 */
public final class ExchangeResponder {
    /** About the most bytes of states in one answer. */
    static final int MAX_PAGE_BYTES = 1 << 20;

    /** The same in an answer about whole leaves, in which each key counts as 1 KiB or more. */
    static final int MAX_LEAF_PAGE_BYTES = 256 << 10;

    private final NodeId self;
    private final MerkleTrees merkleTrees;
    private final OwnedStates ownedStates;
    private final ExchangeInitiator exchangeInitiator;
    private final TreeBuildQueue treeBuildQueue;
    private final BackgroundBudget backgroundBudget;
    private final DeferredRequests<RepairRequest> deferred = new DeferredRequests<>();

    public ExchangeResponder(
            NodeId self,
            MerkleTrees merkleTrees,
            OwnedStates ownedStates,
            ExchangeInitiator exchangeInitiator,
            TreeBuildQueue treeBuildQueue,
            BackgroundBudget backgroundBudget) {
        this.self = self;
        this.merkleTrees = merkleTrees;
        this.ownedStates = ownedStates;
        this.exchangeInitiator = exchangeInitiator;
        this.treeBuildQueue = treeBuildQueue;
        this.backgroundBudget = backgroundBudget;
    }

    /** Answers a request at once if background work may run now, else in one of the next {@link #tick}s. */
    public void handle(NodeId from, RepairRequest request, EventContext event) {
        if (deferred.isEmpty() && backgroundBudget.isOpen(event.nanos())) {
            answer(from, request, event);
        } else if (deferred.add(from, request, event.nanos())) {
            event.out().count(MetricEvent.EXCHANGE_HELD_BACK);
        } else {
            event.out().send(from, refused(request, ReplicaStatus.OVERLOADED));
        }
    }

    public void tick(EventContext event) {
        while (!deferred.isEmpty() && backgroundBudget.isOpen(event.nanos())) {
            DeferredRequests.Deferred<RepairRequest> next = deferred.removeFirst();
            // An abandoned request stays until its turn, so that a retry can take over its place.
            if (!next.isAbandoned(Exchange.TIMEOUT_MILLIS, event)) {
                answer(next.from(), next.request(), event);
            }
        }
    }

    private void answer(NodeId from, RepairRequest request, EventContext event) {
        ReplicaStatus status = statusFor(from, request, event.cluster().view().topology());
        if (request instanceof RepairRequest.TreeNodes nodes) {
            event.cluster().purgeFences().observe(nodes.partition(), 0, nodes.purgedFence());
        }
        Message answer = refused(request, status);
        if (status == ReplicaStatus.OK) {
            try {
                answer = read(from, request, event.cluster());
            } catch (UnreadableException e) {
                answer = refused(request, ReplicaStatus.STORAGE_BROKEN);
            }
        }
        int keys = answer instanceof Message.StatesPage page ? page.entries().size() : 0;
        backgroundBudget.used(
                MessageCodec.sizeHint(answer) + (long) keys * BackgroundBudget.KEY_COST_BYTES, event.nanos());
        event.out().send(from, answer);
    }

    private ReplicaStatus statusFor(NodeId from, RepairRequest request, Topology topology) {
        if (request.ring() != topology.settled().hash()
                || !PartitionPeer.mayRebuild(topology, request.partition(), self, from)) {
            return ReplicaStatus.NOT_OWNER;
        }
        if (!merkleTrees.isReady(request.partition())) {
            treeBuildQueue.add(request.partition());
            return ReplicaStatus.OVERLOADED;
        }
        return ReplicaStatus.OK;
    }

    private static Message refused(RepairRequest request, ReplicaStatus status) {
        return switch (request) {
            case RepairRequest.TreeNodes m -> new TreeReply.TreeHashes(m.id(), status, false, List.of());
            case RepairRequest.LeafKeys m -> new TreeReply.LeafDigests(m.id(), status, List.of());
            case RepairRequest.RepairStates m -> new Message.StatesPage(m.id(), status, List.of(), false);
            case RepairRequest.LeafStates m -> new Message.StatesPage(m.id(), status, List.of(), false);
        };
    }

    private Message read(NodeId from, RepairRequest request, ClusterState clusterState) {
        PurgeFences purgeFences = clusterState.purgeFences();
        return switch (request) {
            case RepairRequest.TreeNodes m -> hashes(from, m, purgeFences.purgedFence(m.partition()));
            case RepairRequest.LeafKeys m -> digests(m);
            case RepairRequest.RepairStates m -> states(m, purgeFences);
            case RepairRequest.LeafStates m ->
                states(m, clusterState.view().topology().settled().partitions(), purgeFences);
        };
    }

    private Message hashes(NodeId from, RepairRequest.TreeNodes m, long purgedFence) {
        ReplicaStatus status =
                exchangeInitiator.willFetch(m.partition(), from) ? ReplicaStatus.LACKING : ReplicaStatus.OK;
        if (m.level() == 0 && m.knownRoot() == merkleTrees.root(m.partition())) {
            return new TreeReply.TreeHashes(m.id(), ReplicaStatus.OK, true, List.of(), purgedFence);
        }
        List<Long> hashes = new ArrayList<>();
        int nodes = m.level() < MerkleTree.LEAF_LEVEL ? Math.min(m.nodes().size(), TreeDiff.NODES_PER_MESSAGE) : 0;
        for (int node : m.nodes().subList(0, nodes)) {
            if (node < TreeDiff.nodesAt(m.level())) {
                for (long hash : merkleTrees.children(m.partition(), m.level(), node)) {
                    hashes.add(hash);
                }
            }
        }
        return new TreeReply.TreeHashes(m.id(), status, false, hashes, purgedFence);
    }

    private Message digests(RepairRequest.LeafKeys m) {
        List<Message.Leaf> leaves = new ArrayList<>();
        int left = Math.clamp(m.maxKeys(), 1, DifferenceSearch.KEYS_PER_MESSAGE);
        Key after = m.after();
        for (int leaf : m.leaves().subList(0, Math.min(m.leaves().size(), DifferenceSearch.LEAVES_PER_MESSAGE))) {
            if (left == 0 || leaf >= MerkleTree.LEAVES) {
                break;
            }
            Message.Leaf page = merkleTrees.keys(m.partition(), leaf, after, left);
            leaves.add(page);
            left = page.complete() ? left - page.entries().size() : 0;
            after = null;
        }
        return new TreeReply.LeafDigests(m.id(), ReplicaStatus.OK, leaves);
    }

    private Message states(RepairRequest.RepairStates m, PurgeFences purgeFences) {
        List<Key> keys = m.keys().subList(0, Math.min(m.keys().size(), Exchange.STATES_PER_MESSAGE));
        OwnedStates.Page page = ownedStates.pageOf(m.partition(), keys, backgroundBudget.sliceBytes(MAX_PAGE_BYTES));
        if (page == null) {
            return refused(m, ReplicaStatus.STORAGE_BROKEN);
        }
        boolean complete = page.complete() && keys.size() == m.keys().size();
        return new OwnedStates.Page(page.entries(), complete).answering(m, purgeFences);
    }

    private Message states(RepairRequest.LeafStates m, int partitions, PurgeFences purgeFences) {
        int maxBytes = backgroundBudget.sliceBytes(MAX_LEAF_PAGE_BYTES);
        OwnedStates.Page page =
                LeafScan.page(m.partition(), partitions, m.leaves(), m.after(), maxBytes, (after, until, most) -> {
                    OwnedStates.Page read = ownedStates.page(m.partition(), after, until, most);
                    if (read == null) {
                        throw new UnreadableException("partition " + m.partition() + " can't be read");
                    }
                    return read;
                });
        return page.answering(m, purgeFences);
    }
}
