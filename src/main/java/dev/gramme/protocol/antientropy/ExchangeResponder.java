package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.DeferredRequests;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.OwnedStates;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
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
    private final DeferredRequests<Message.RepairRequest> deferred = new DeferredRequests<>();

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
    public void handle(
            NodeId from, Message.RepairRequest request, ClusterState clusterState, long nowNanos, Effects out) {
        if (deferred.isEmpty() && backgroundBudget.isOpen(nowNanos)) {
            answer(from, request, clusterState, nowNanos, out);
        } else if (deferred.add(from, request, nowNanos)) {
            out.count(MetricEvent.EXCHANGE_HELD_BACK);
        } else {
            out.send(from, refused(request, ReplicaStatus.OVERLOADED));
        }
    }

    public void tick(ClusterState clusterState, long nowNanos, Effects out) {
        while (!deferred.isEmpty() && backgroundBudget.isOpen(nowNanos)) {
            DeferredRequests.Deferred<Message.RepairRequest> next = deferred.removeFirst();
            answer(next.from(), next.request(), clusterState, nowNanos, out);
        }
    }

    private void answer(
            NodeId from, Message.RepairRequest request, ClusterState clusterState, long nowNanos, Effects out) {
        ReplicaStatus status = statusFor(from, request, clusterState.view().topology());
        if (request instanceof Message.TreeNodes nodes) {
            clusterState.purgeFences().observe(nodes.partition(), 0, nodes.purgedFence());
        }
        Message answer = refused(request, status);
        if (status == ReplicaStatus.OK) {
            try {
                answer = answer(from, request, clusterState);
            } catch (UnreadableException e) {
                answer = refused(request, ReplicaStatus.STORAGE_BROKEN);
            }
        }
        int keys = answer instanceof Message.StatesPage page ? page.entries().size() : 0;
        backgroundBudget.used(MessageCodec.sizeHint(answer) + (long) keys * BackgroundBudget.KEY_COST_BYTES, nowNanos);
        out.send(from, answer);
    }

    private ReplicaStatus statusFor(NodeId from, Message.RepairRequest request, Topology topology) {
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

    private static Message refused(Message.RepairRequest request, ReplicaStatus status) {
        return switch (request) {
            case Message.TreeNodes m -> new Message.TreeHashes(m.id(), status, false, List.of());
            case Message.LeafKeys m -> new Message.LeafDigests(m.id(), status, List.of());
            case Message.RepairStates m -> new Message.StatesPage(m.id(), status, List.of(), false);
            case Message.LeafStates m -> new Message.StatesPage(m.id(), status, List.of(), false);
        };
    }

    private Message answer(NodeId from, Message.RepairRequest request, ClusterState clusterState) {
        PurgeFences purgeFences = clusterState.purgeFences();
        return switch (request) {
            case Message.TreeNodes m -> hashes(from, m, purgeFences.purgedFence(m.partition()));
            case Message.LeafKeys m -> digests(m);
            case Message.RepairStates m -> states(m, purgeFences);
            case Message.LeafStates m ->
                states(m, clusterState.view().topology().settled().partitions(), purgeFences);
        };
    }

    private Message hashes(NodeId from, Message.TreeNodes m, long purgedFence) {
        ReplicaStatus status =
                exchangeInitiator.willFetch(m.partition(), from) ? ReplicaStatus.LACKING : ReplicaStatus.OK;
        if (m.level() == 0 && m.knownRoot() == merkleTrees.root(m.partition())) {
            return new Message.TreeHashes(m.id(), ReplicaStatus.OK, true, List.of(), purgedFence);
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
        return new Message.TreeHashes(m.id(), status, false, hashes, purgedFence);
    }

    private Message digests(Message.LeafKeys m) {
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
        return new Message.LeafDigests(m.id(), ReplicaStatus.OK, leaves);
    }

    private Message states(Message.RepairStates m, PurgeFences purgeFences) {
        List<Message.KeyState> entries = new ArrayList<>();
        long bytes = 0;
        int maxBytes = backgroundBudget.sliceBytes(MAX_PAGE_BYTES);
        int keys = Math.min(m.keys().size(), Exchange.STATES_PER_MESSAGE);
        for (Key key : m.keys().subList(0, keys)) {
            VersionSet state = ownedStates.ownState(m.partition(), key);
            if (state == null) {
                return refused(m, ReplicaStatus.STORAGE_BROKEN);
            }
            if (!state.isEmpty()) {
                bytes += StateCodec.sizeHint(state);
                if (bytes > maxBytes && !entries.isEmpty()) {
                    return page(m, entries, false, purgeFences);
                }
                entries.add(new Message.KeyState(key, StateDigest.of(state), state));
            }
        }
        return page(m, entries, keys == m.keys().size(), purgeFences);
    }

    private Message states(Message.LeafStates m, int partitions, PurgeFences purgeFences) {
        int maxBytes = backgroundBudget.sliceBytes(MAX_LEAF_PAGE_BYTES);
        OwnedStates.Page page =
                LeafScan.page(m.partition(), partitions, m.leaves(), m.after(), maxBytes, (after, until, most) -> {
                    OwnedStates.Page read = ownedStates.page(m.partition(), after, until, most);
                    if (read == null) {
                        throw new UnreadableException("partition " + m.partition() + " can't be read");
                    }
                    return read;
                });
        return page(m, page.entries(), page.complete(), purgeFences);
    }

    private static Message page(
            Message.RepairRequest m, List<Message.KeyState> entries, boolean complete, PurgeFences purgeFences) {
        int partition = m.partition();
        return new Message.StatesPage(
                m.id(),
                ReplicaStatus.OK,
                entries,
                complete,
                purgeFences.fence(partition),
                purgeFences.purgedFence(partition));
    }
}
