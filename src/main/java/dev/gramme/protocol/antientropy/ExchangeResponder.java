package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.pending.DeferredRequests;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.TreeReply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The answering side of an exchange. The peer asks for hashes of the Merkle tree, then for the keys and digests in the
 * leaves that differ, and then for the states of keys. Answering is throttled as background work, so a question may
 * have to wait. This class remembers nothing between two questions. Not thread-safe.
 *
 * <p>Questions and answers also carry fences, by which either side notices that one of them has missed a purge and may
 * hold deleted values.
 */
public final class ExchangeResponder {
    /** About the most bytes of states in one answer. */
    static final Knob MAX_PAGE_BYTES = new Knob("page of repaired states", 1 << 20, 128);

    /** The same in an answer about whole leaves, in which each key counts as 1 KiB or more. */
    static final int MAX_LEAF_PAGE_BYTES = 512 << 10;

    private final NodeId self;
    private final MerkleTrees merkleTrees;
    private final OwnedStates ownedStates;
    private final ExchangeInitiator exchangeInitiator;
    private final TreeBuildQueue treeBuildQueue;
    private final BackgroundBudget backgroundBudget;
    private final BackgroundBudget recoveryBudget;
    private final DeferredRequests<RepairRequest> deferred = new DeferredRequests<>();
    private int readsInFlight;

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
        this.recoveryBudget = backgroundBudget.forRecovery();
    }

    /** Answers a request at once if background work may run now, else in one of the next {@link #tick}s. */
    public void handle(NodeId from, RepairRequest request, EventContext event) {
        if (deferred.isEmpty() && mayRead() && budgetOf(request).isOpen(event.nanos())) {
            answer(from, request, event);
        } else if (deferred.add(from, request, event.nanos())) {
            event.out().count(MetricEvent.EXCHANGE_HELD_BACK);
        } else {
            event.out().send(from, refused(request, ReplicaStatus.OVERLOADED));
        }
    }

    public void tick(EventContext event) {
        while (mayRead()
                && deferred.removeAdmitted(each -> budgetOf(each.request()), event.nanos())
                        instanceof DeferredRequests.Deferred<RepairRequest> next) {
            // If the sender has timed out by now, skip the request. It was left in the queue until its turn, because a
            // retry takes over its place there instead of starting at the back.
            if (!next.isAbandoned(Exchange.TIMEOUT_MILLIS, event)) {
                answer(next.from(), next.request(), event);
            }
        }
    }

    private boolean mayRead() {
        return readsInFlight < DiskReads.MAX_PAGES_OF_TASK;
    }

    private BackgroundBudget budgetOf(RepairRequest request) {
        return request.isOfRebuild() ? recoveryBudget : backgroundBudget;
    }

    private void answer(NodeId from, RepairRequest request, EventContext event) {
        ReplicaStatus status = statusFor(from, request, event.cluster().view().topology());
        if (request instanceof RepairRequest.TreeNodes nodes) {
            event.cluster().purgeFences().observe(nodes.partition(), PurgeFence.NONE, nodes.purgedFence());
        }
        if (status != ReplicaStatus.OK) {
            send(from, request, refused(request, status), event);
            return;
        }
        int partition = request.partition();
        int partitions = event.cluster().view().topology().settled().partitions();
        int maxBytes = budgetOf(request).sliceBytes(event.knob(MAX_PAGE_BYTES));
        PurgeFences fences = event.cluster().purgeFences();
        // A purge may happen while the page is read. With that purge's fence, the peer would accept states from before
        // it, so take the fence first.
        PurgeFence fence = fences.fence(partition);
        Function<OwnedStates.Page, Message> withFences = page -> page.answering(request, fence, fences);
        switch (request) {
            case RepairRequest.TreeNodes m ->
                send(from, m, answerOrRefusal(m, () -> hashes(from, m, fences.purgedFence(partition))), event);
            case RepairRequest.LeafKeys m -> read(from, m, () -> digests(m), Function.identity(), event);
            case RepairRequest.RepairStates m -> read(from, m, () -> states(m, maxBytes), withFences, event);
            case RepairRequest.LeafStates m ->
                read(from, m, () -> states(m, partitions, Math.min(maxBytes, MAX_LEAF_PAGE_BYTES)), withFences, event);
        }
    }

    /**
     * Runs {@code read} on another thread, and sends the answer from the loop. If the topology or the partition's data
     * is replaced meanwhile, the request is answered anew.
     */
    private <P> void read(
            NodeId from, RepairRequest request, Supplier<P> read, Function<P, Message> toAnswer, EventContext event) {
        readsInFlight++;
        event.out()
                .reads()
                .readPage(
                        request.partition(),
                        BackgroundWork.EXCHANGES,
                        read,
                        event,
                        (page, at) -> {
                            readsInFlight--;
                            send(from, request, answerOrRefusal(request, () -> toAnswer.apply(page.get())), at);
                        },
                        at -> {
                            readsInFlight--;
                            answer(from, request, at);
                        });
    }

    private static Message answerOrRefusal(RepairRequest request, Supplier<Message> answer) {
        try {
            return answer.get();
        } catch (UnreadableException e) {
            return refused(request, ReplicaStatus.STORAGE_BROKEN);
        }
    }

    private void send(NodeId to, RepairRequest request, Message answer, EventContext event) {
        int keys = answer instanceof Message.StatesPage page ? page.entries().size() : 0;
        budgetOf(request)
                .used(MessageCodec.sizeHint(answer), (long) keys * BackgroundBudget.KEY_COST_BYTES, event.nanos());
        event.out().send(to, answer);
    }

    /**
     * Returns NOT_OWNER unless both nodes own the partition in the same ring, and BUILDING_TREE while this
     * node's tree has yet to be built, which this call requests.
     */
    private ReplicaStatus statusFor(NodeId from, RepairRequest request, Topology topology) {
        if (request.ring() != topology.settled().hash()
                || !PartitionPeer.mayCompare(topology, request.partition(), self, from)) {
            return ReplicaStatus.NOT_OWNER;
        }
        if (!merkleTrees.isReady(request.partition())) {
            if (request.isOfRebuild()) {
                treeBuildQueue.addForRebuild(request.partition());
            } else {
                treeBuildQueue.add(request.partition());
            }
            return ReplicaStatus.BUILDING_TREE;
        }
        return ReplicaStatus.OK;
    }

    private static Message refused(RepairRequest request, ReplicaStatus status) {
        return switch (request) {
            case RepairRequest.TreeNodes m ->
                new TreeReply.TreeHashes(m.id(), status, /* unchanged= */ false, List.of());
            case RepairRequest.LeafKeys m -> new TreeReply.LeafDigests(m.id(), status, List.of());
            case RepairRequest.RepairStates m ->
                new Message.StatesPage(m.id(), status, List.of(), /* complete= */ false);
            case RepairRequest.LeafStates m -> new Message.StatesPage(m.id(), status, List.of(), /* complete= */ false);
        };
    }

    private Message hashes(NodeId from, RepairRequest.TreeNodes m, PurgeFence purgedFence) {
        // INCOMPLETE tells the peer that this node is going to fetch the differences itself, in its own rebuild.
        ReplicaStatus status =
                exchangeInitiator.willFetch(m.partition(), from) ? ReplicaStatus.INCOMPLETE : ReplicaStatus.OK;
        // The roots are equal, so nobody has anything to fetch, and the status is OK even during a rebuild.
        if (m.level() == 0 && m.knownRoot() == merkleTrees.root(m.partition())) {
            return new TreeReply.TreeHashes(m.id(), ReplicaStatus.OK, /* unchanged= */ true, List.of(), purgedFence);
        }
        List<Long> hashes = new ArrayList<>();
        // Leaves have no children, and a valid request names no more nodes than this. The peer rejects an answer with
        // too few hashes.
        int nodes = m.level() < MerkleTree.LEAF_LEVEL ? Math.min(m.nodes().size(), TreeDiff.NODES_PER_MESSAGE) : 0;
        for (int node : m.nodes().subList(0, nodes)) {
            if (node < TreeDiff.nodesAt(m.level())) {
                for (long hash : merkleTrees.children(m.partition(), m.level(), node)) {
                    hashes.add(hash);
                }
            }
        }
        return new TreeReply.TreeHashes(m.id(), status, /* unchanged= */ false, hashes, purgedFence);
    }

    private Message digests(RepairRequest.LeafKeys m) {
        List<Message.Leaf> leaves = new ArrayList<>();
        int left = Math.clamp(m.maxKeys(), 1, DifferenceSearch.KEYS_PER_MESSAGE.usual());
        Key after = m.after();
        for (int leaf :
                m.leaves().subList(0, Math.min(m.leaves().size(), DifferenceSearch.LEAVES_PER_MESSAGE.usual()))) {
            if (left == 0 || leaf >= MerkleTree.LEAVES) {
                break;
            }
            Message.Leaf page = merkleTrees.keys(m.partition(), leaf, after, left);
            leaves.add(page);
            // The peer can continue only in one leaf, so a leaf that is cut short ends the answer.
            left = page.complete() ? left - page.entries().size() : 0;
            after = null;
        }
        return new TreeReply.LeafDigests(m.id(), ReplicaStatus.OK, leaves);
    }

    private OwnedStates.Page states(RepairRequest.RepairStates m, int maxBytes) {
        List<Key> keys = m.keys().subList(0, Math.min(m.keys().size(), Exchange.STATES_PER_MESSAGE.usual()));
        OwnedStates.Page page = readable(m, ownedStates.pageOf(m.partition(), keys, maxBytes));
        return new OwnedStates.Page(
                page.entries(), page.complete() && keys.size() == m.keys().size());
    }

    private OwnedStates.Page states(RepairRequest.LeafStates m, int partitions, int maxBytes) {
        return LeafScan.page(
                m.partition(),
                partitions,
                m.leaves(),
                m.after(),
                maxBytes,
                LeafScan.Source.of(ownedStates, m.partition()));
    }

    private static OwnedStates.Page readable(RepairRequest request, OwnedStates.@Nullable Page page) {
        if (page == null) {
            throw new UnreadableException("partition " + request.partition() + " can't be read");
        }
        return page;
    }
}
