package dev.gramme.protocol.transfer;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.LeafScan;
import dev.gramme.protocol.antientropy.TreeBuildQueue;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.pending.DeferredRequests;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The sending side of a {@link PartitionTransfer}. It answers a new owner's requests for pages, as background work.
 * Apart from the requests that wait for the throttle, it keeps no state about a transfer.
 *
 * <p>It answers only a node with the same proposal as its own. Coordinators then send that node every write that this
 * one accepts from now on, so it misses nothing that is not in its pages.
 */
public final class TransferSource {
    /** The most bytes of states in a page, whatever the new owner requests; a page with one state may be larger. */
    static final int MAX_PAGE_BYTES = 2 << 20;
    /**
     * A request that has waited this long is answered with "ask later", before the new owner takes this node for
     * silent.
     */
    static final int MAX_WAIT_MILLIS = IncomingTransfers.PULL_TIMEOUT_MILLIS / 2;

    /** The cost of a page, apart from its entries, in bytes of states. */
    private static final int PAGE_COST_BYTES = 4 << 10;

    /** Tells how far this node has rebuilt its incomplete partitions. */
    public interface Comparisons {
        /**
         * Whether an incomplete partition has been compared with every other owner that is not <i>excluded</i>, that
         * is, removed by force in the current change of the ring.
         */
        boolean includeAllButExcluded(int partition, ClusterView view);
    }

    private final NodeId self;
    private final TransferStore transferStore;
    private final Comparisons comparisons;
    private final TreeBuildQueue trees;
    private final BackgroundBudget backgroundBudget;
    private final BackgroundBudget recoveryBudget;
    private final DeferredRequests<Message.TransferRequest> deferred = new DeferredRequests<>();
    private int readsInFlight;

    public TransferSource(
            NodeId self,
            TransferStore transferStore,
            Comparisons comparisons,
            TreeBuildQueue trees,
            BackgroundBudget backgroundBudget) {
        this.self = self;
        this.transferStore = transferStore;
        this.comparisons = comparisons;
        this.trees = trees;
        this.backgroundBudget = backgroundBudget;
        this.recoveryBudget = backgroundBudget.forRecovery();
    }

    /** Answers a request at once if background work may run now, else in one of the next {@link #tick}s. */
    public void handle(NodeId from, Message.TransferRequest request, EventContext event) {
        if (deferred.isEmpty() && !waitsForTree(request, event) && mayRead(event)) {
            answer(from, request, budget(event), event);
        } else if (deferred.add(from, request, event.nanos())) {
            event.out().count(MetricEvent.TRANSFER_THROTTLED);
        } else {
            postpone(from, request, event);
        }
    }

    public void tick(EventContext event) {
        deferred.removeOlderThan(MAX_WAIT_MILLIS * EventContext.NANOS_PER_MILLI, event.nanos())
                .forEach(expired -> postpone(expired.from(), expired.request(), event));
        while (!deferred.isEmpty() && !waitsForTree(deferred.first(), event) && mayRead(event)) {
            DeferredRequests.Deferred<Message.TransferRequest> next = deferred.removeFirst();
            answer(next.from(), next.request(), budget(event), event);
        }
    }

    private static void postpone(NodeId from, Message.TransferRequest request, EventContext event) {
        event.out().count(MetricEvent.TRANSFER_POSTPONED);
        event.out().send(from, refused(request.id(), ReplicaStatus.OVERLOADED));
    }

    /**
     * Whether the request carries the new owner's Merkle leaves, and this node must first build its tree to compare
     * them. This call requests the build.
     */
    private boolean waitsForTree(Message.TransferRequest request, EventContext event) {
        return request instanceof Message.PullPartition pull
                && !pull.knownLeaves().isEmpty()
                && pull.partition() < event.cluster().view().ring().partitions()
                && trees.mustWaitFor(pull.partition());
    }

    private BackgroundBudget budget(EventContext event) {
        return event.cluster().view().topology().restoresReplicas() ? recoveryBudget : backgroundBudget;
    }

    /**
     * Until this node has checked whether its disk was rolled back, a partition that looks complete may lack writes,
     * and the new owner would inherit the gap. So requests wait for that check too.
     */
    private boolean mayRead(EventContext event) {
        return event.cluster().view().isDiskChecked()
                && readsInFlight < DiskReads.MAX_PAGES_OF_TASK
                && budget(event).isOpen(event.nanos());
    }

    private void answer(NodeId from, Message.TransferRequest request, BackgroundBudget budget, EventContext event) {
        if (request instanceof Message.PullPartition pull) {
            // Learns of the last purge of tombstones that the new owner knows of, which this node may have missed.
            event.cluster().purgeFences().observe(pull.partition(), PurgeFence.NONE, pull.purgedFence());
            if (pull.digestsOnly()) {
                event.out().count(MetricEvent.PARTITION_OFFERED);
            }
        }
        Proposal.Id proposal = switch (request) {
            case Message.PullPartition pull -> pull.proposal();
            case Message.PullKeys pull -> pull.proposal();
        };
        if (maySend(from, request.partition(), proposal, event)) {
            read(from, request, budget, event);
        } else {
            send(from, refused(request.id(), ReplicaStatus.NOT_OWNER), budget, event);
        }
    }

    private void read(NodeId from, Message.TransferRequest request, BackgroundBudget budget, EventContext event) {
        int partition = request.partition();
        // A purge may happen while the page is read. With that purge's fence, the receiver would accept states from
        // before it, so take the fence first.
        PurgeFence fence = event.cluster().purgeFences().fence(partition);
        boolean wasIncomplete = isIncomplete(partition, event);
        int maxBytes = budget.sliceBytes(MAX_PAGE_BYTES);
        readsInFlight++;
        event.out()
                .reads()
                .readPage(
                        partition,
                        BackgroundWork.RANGES_GIVEN,
                        readerFor(request, maxBytes, event),
                        event,
                        (page, at) -> {
                            readsInFlight--;
                            Message.StatesPage answer = page.get()
                                    .map(found -> found.answering(
                                            request, fence, at.cluster().purgeFences()))
                                    .map(found ->
                                            wasIncomplete || isIncomplete(partition, at) ? incomplete(found) : found)
                                    .orElseGet(() -> refused(request.id(), ReplicaStatus.STORAGE_BROKEN));
                            send(from, answer, budget, at);
                        },
                        at -> {
                            readsInFlight--;
                            // The topology or the partition's data was replaced during the read, so everything is
                            // checked again.
                            answer(from, request, budget, at);
                        });
    }

    private static void send(NodeId to, Message.StatesPage page, BackgroundBudget budget, EventContext event) {
        long bytes = 0;
        for (Message.KeyState entry : page.entries()) {
            bytes += StateCodec.sizeHint(entry.state());
        }
        budget.used(
                bytes, PAGE_COST_BYTES + (long) page.entries().size() * BackgroundBudget.KEY_COST_BYTES, event.nanos());
        event.out().send(to, page);
    }

    private boolean maySend(NodeId from, int partition, Proposal.Id id, EventContext event) {
        Topology topology = event.cluster().view().topology();
        Proposal proposal = topology.proposal();
        return proposal != null
                && proposal.id().equals(id)
                && event.cluster().view().serves(from)
                && partition < topology.settled().partitions()
                && topology.settled().owns(self, partition);
    }

    /**
     * Whether this node may have lost some of the partition. A new owner must then not rely on a
     * page alone: its replica would count for reads, although this node's does not.
     *
     * <p>Check this before the page is read, and afterwards, when a loss that affected it is known. Once this node has
     * compared the partition with every owner that the change does not exclude, it has all that is left, and the page
     * counts. The excluded owners can't be asked, and the change needs the data.
     */
    private boolean isIncomplete(int partition, EventContext event) {
        return transferStore.incompletePartitions().isIncomplete(partition)
                && !comparisons.includeAllButExcluded(partition, event.cluster().view());
    }

    /** Marks a page as coming from an incomplete partition. It keeps its entries, which the receiver may still use. */
    private static Message.StatesPage incomplete(Message.StatesPage page) {
        return new Message.StatesPage(
                page.id(), ReplicaStatus.INCOMPLETE, page.entries(), page.complete(), page.fence(), page.purgedFence());
    }

    /** The reader runs on any thread. Its result is empty if the store can't be read. */
    private Supplier<Optional<TransferStore.Page>> readerFor(
            Message.TransferRequest request, int maxBytes, EventContext event) {
        return switch (request) {
            case Message.PullKeys pull ->
                () -> Optional.ofNullable(transferStore.pageOf(pull.partition(), pull.keys(), maxBytes));
            case Message.PullPartition pull -> {
                List<Long> own = pull.knownLeaves().isEmpty() ? List.of() : trees.leaves(pull.partition());
                List<Message.LeafRange> wanted = LeafScan.differing(own, pull.knownLeaves());
                int partitions = event.cluster().view().ring().partitions();
                int pageBytes = Math.clamp(pull.maxBytes(), 1, maxBytes);
                yield () -> scan(pull, wanted, partitions, pageBytes).map(page -> trimmed(page, pull, pageBytes));
            }
        };
    }

    private Optional<TransferStore.Page> scan(
            Message.PullPartition pull, List<Message.LeafRange> leaves, int partitions, int maxBytes) {
        try {
            return Optional.of(LeafScan.page(
                    pull.partition(),
                    partitions,
                    leaves,
                    pull.after(),
                    maxBytes,
                    LeafScan.Source.of(transferStore, pull.partition())));
        } catch (UnreadableException alreadyReported) {
            return Optional.empty();
        }
    }

    private static TransferStore.Page trimmed(TransferStore.Page page, Message.PullPartition pull, int maxBytes) {
        List<Message.KeyState> entries = new ArrayList<>(page.entries().size());
        long bytes = 0;
        for (Message.KeyState entry : page.entries()) {
            bytes += StateCodec.sizeHint(entry.state());
            if (!pull.digestsOnly() && bytes > 2L * maxBytes && !entries.isEmpty()) {
                // A large state gets a page of its own, because messages are limited too.
                return new TransferStore.Page(entries, /* complete= */ false);
            }
            entries.add(
                    pull.digestsOnly() ? new Message.KeyState(entry.key(), entry.digest(), VersionSet.EMPTY) : entry);
        }
        return new TransferStore.Page(entries, page.complete());
    }

    private static Message.StatesPage refused(long id, ReplicaStatus status) {
        return new Message.StatesPage(id, status, List.of(), /* complete= */ false);
    }
}
