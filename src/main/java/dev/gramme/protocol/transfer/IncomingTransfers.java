package dev.gramme.protocol.transfer;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.antientropy.LossCheck;
import dev.gramme.protocol.antientropy.TreeBuildQueue;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.pending.Requester;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.filetransfer.FileTransfers;
import dev.gramme.protocol.message.Message;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Copies the partitions that this node must {@linkplain Topology#receives receive} when the ring changes, mostly
 * because it becomes their owner, a few at a time. Not thread-safe.
 *
 * <p>Progress is kept in memory only. After a restart the sources offer the data again, and send only the states that
 * are missing. Data that was received for an earlier, abandoned change of the ring is used in the same way.
 */
public final class IncomingTransfers {

    /** How long a source may take to answer. It reads from its disk. */
    static final int PULL_TIMEOUT_MILLIS = 5_000;

    private final NodeId self;
    private final LoopPartitions loopPartitions;
    private final int pullsAtOnce;
    private final int pageBytes;
    private final TransferStore transferStore;
    private final DepartingSources departing;
    private final FileTransfers fileTransfers;
    private final TreeBuildQueue trees;
    private final LossCheck lossCheck;
    private final BackgroundBudget backgroundBudget;
    private final BackgroundBudget recoveryBudget;
    /** The ring change for which partitions are copied; null if none is in progress. */
    private Proposal.@Nullable Id proposal;
    /** Whether the partitions of this change were queued, which happens once all members are prepared for it. */
    private boolean started;
    /** Partitions of which this node held data before the change began. */
    private final BitSet heldBefore = new BitSet();

    private final ArrayDeque<Integer> queue = new ArrayDeque<>();
    private final SortedMap<Integer, PartitionTransfer> active = new TreeMap<>();
    private final PendingRequests.Group pulls;

    /**
     * @param pullsOfNode partitions that all loops together copy at a time; each may copy at least one
     * @param pageBytes bytes to request at a time
     */
    public IncomingTransfers(
            NodeId self,
            LoopPartitions loopPartitions,
            int pullsOfNode,
            int pageBytes,
            TransferStore transferStore,
            DepartingSources.Listener streams,
            FileTransfers fileTransfers,
            TreeBuildQueue trees,
            LossCheck lossCheck,
            PendingRequests requests,
            BackgroundBudget backgroundBudget) {
        this.self = self;
        this.loopPartitions = loopPartitions;
        this.pullsAtOnce = loopPartitions.shareOf(pullsOfNode);
        this.pageBytes = pageBytes;
        this.transferStore = transferStore;
        this.departing = new DepartingSources(transferStore, streams);
        this.fileTransfers = fileTransfers;
        this.trees = trees;
        this.lossCheck = lossCheck;
        this.pulls = requests.newGroup();
        this.backgroundBudget = backgroundBudget;
        this.recoveryBudget = backgroundBudget.forRecovery();
    }

    /** Adopts a topology. Call this for every topology, including the first. */
    public void topologyChanged(Topology topology) {
        Ring target = topology.target();
        Proposal committed = topology.proposal();
        Proposal.Id id = target == null || committed == null ? null : committed.id();
        if (!Objects.equals(id, proposal)) {
            abandon();
            proposal = id;
            rememberHeldPartitions(topology);
        }
        if (target != null && topology.transferring() && !started) {
            started = true;
            for (int p : loopPartitions.among(target.partitions())) {
                if (topology.receives(self, p) && !topology.received().get(p)) {
                    queue.add(p);
                }
            }
        }
    }

    private void abandon() {
        started = false;
        queue.clear();
        active.clear();
        pulls.cancelAll();
        heldBefore.clear();
    }

    /**
     * Remembers which of the partitions to receive have data here already; for those, digests are compared before
     * states are fetched. This must happen before clients' writes begin to reach this node as a new owner, because a
     * few such keys are no reason to compare digests.
     */
    private void rememberHeldPartitions(Topology topology) {
        Ring target = topology.target();
        if (target == null) {
            return;
        }
        for (int p : loopPartitions.among(target.partitions())) {
            heldBefore.set(p, topology.receives(self, p) && transferStore.holds(p));
        }
    }

    /** Whether partitions are being copied, which continues with each tick. */
    public boolean isBusy() {
        return !queue.isEmpty() || !active.isEmpty();
    }

    public void tick(EventContext event) {
        if (!isBusy()) {
            return;
        }
        startTransfers(event);
        for (PartitionTransfer transfer : List.copyOf(active.values())) {
            proceed(transfer, event);
        }
    }

    private void startTransfers(EventContext event) {
        Proposal.Id id = proposal;
        Topology topology = event.cluster().view().topology();
        // If an abandoned file transfer is still deleting its partial file, wait for it. Otherwise the new transfer
        // could not begin a file transfer of its own, and would move the whole partition key by key.
        while (id != null
                && active.size() < pullsAtOnce
                && !queue.isEmpty()
                && !fileTransfers.isClosing(queue.element())) {
            int partition = queue.remove();
            List<NodeId> sources = event.cluster().view().sources(partition, self);
            if (sources.isEmpty() && topology.gains(self, partition)) {
                receiveAsLost(id, partition, event);
                // One per tick, because each takes an fsync.
                return;
            } else if (sources.isEmpty()) {
                // This node already owns the partition, and all other owners are removed by force. There is nobody to
                // copy from, and its own replica is no worse than before.
                event.out().partitionReceived(id, partition, /* keys= */ 0, /* bytes= */ 0);
            } else {
                SourceSelection selection = new SourceSelection(
                        sources,
                        topology.otherSources(partition, self),
                        topology.remainingOwners(partition, self),
                        topology.evictsOwnerOf(partition));
                PartitionTransfer transfer = new PartitionTransfer(
                        self, partition, id, selection, heldBefore.get(partition), transferStore, departing);
                active.put(partition, transfer);
                // Only a new owner tries to fetch the whole file first. An owner that stays has most of the data.
                if (topology.gains(self, partition)
                        && fileTransfers.start(
                                partition, transfer.source(), budget(event), new ByFile(transfer), event)) {
                    transfer.fileTransferBegins();
                }
                proceed(transfer, event);
            }
        }
    }

    /**
     * Ends the transfer of a partition whose owners are all removed by force, so that there is nothing to copy. The
     * empty replica must not pass for an intact one, so it is reported as received only once the loss is on the disk.
     * Until then it returns to the queue.
     */
    private void receiveAsLost(Proposal.Id id, int partition, EventContext event) {
        IncompletePartitions incomplete = transferStore.incompletePartitions();
        long loss = incomplete.lossOf(partition);
        if (lossCheck.decide(partition, event) && loss == incomplete.lossOf(partition)) {
            PartitionTransfer.markReceived(self, partition, loss, incomplete, event);
            event.out().partitionReceived(id, partition, /* keys= */ 0, /* bytes= */ 0);
        } else {
            queue.add(partition);
        }
    }

    /** Takes the next step of a transfer: ends it, or asks for more if that is possible now. */
    private void proceed(PartitionTransfer transfer, EventContext event) {
        if (transfer.tryToEnd(lossCheck, event)) {
            active.remove(transfer.partition);
            startTransfers(event);
        } else if (transfer.canAsk(event.nanos())) {
            if (!event.cluster().view().isReadable(transfer.source())) {
                transfer.sourceIsDown();
            } else if (transferStore.isWritable() && budget(event).isOpen(event.nanos())) {
                ask(transfer, event);
            }
        }
    }

    private BackgroundBudget budget(EventContext event) {
        return event.cluster().view().topology().restoresReplicas() ? recoveryBudget : backgroundBudget;
    }

    private void ask(PartitionTransfer transfer, EventContext event) {
        boolean wantsLeaves = transfer.wantsLeaves(event);
        if (wantsLeaves && trees.mustWaitFor(transfer.partition)) {
            return;
        }
        List<Long> leaves = wantsLeaves ? trees.leaves(transfer.partition) : List.of();
        long id = event.out().nextId(RequestOrigin.BACKGROUND);
        if (!leaves.isEmpty()) {
            budget(event).used((long) Long.BYTES * leaves.size(), event.nanos());
        }
        Message pull = transfer.ask(id, budget(event).sliceBytes(pageBytes), leaves, event);
        pulls.send(transfer.source(), id, pull, PULL_TIMEOUT_MILLIS, new Pull(transfer), event);
    }

    /**
     * Whether the transfer is no longer active, as after a cancelled change. Its requests were cancelled then, but its
     * disk writes and its file transfer still call back, so those callbacks must check this.
     */
    private boolean isAbandoned(PartitionTransfer transfer) {
        return active.get(transfer.partition) != transfer;
    }

    private final class ByFile implements FileTransfers.Listener {
        private final PartitionTransfer transfer;

        ByFile(PartitionTransfer transfer) {
            this.transfer = transfer;
        }

        @Override
        public void received(long bytes, EventContext event) {
            if (!isAbandoned()) {
                transfer.progressed(bytes, event);
            }
        }

        @Override
        public boolean needsSource() {
            return true;
        }

        @Override
        public boolean isAbandoned() {
            return IncomingTransfers.this.isAbandoned(transfer);
        }

        @Override
        public void ended(long keys, EventContext event) {
            if (!isAbandoned()) {
                transfer.fileTransferEnded(keys);
                proceed(transfer, event);
            }
        }
    }

    /** Whether a transfer waits for the page with this id. */
    public boolean awaits(long id) {
        return pulls.contains(id);
    }

    /**
     * Whether one source of the partition has been copied, so that the pages bring only what that one lacked. A change
     * stream may not have seen those writes, and then needs notices for them.
     */
    public boolean isAtFurtherSource(int partition) {
        return active.get(partition) instanceof PartitionTransfer transfer && !transfer.isAtFirstSource();
    }

    private final class Pull implements Requester {
        private final PartitionTransfer transfer;

        Pull(PartitionTransfer transfer) {
            this.transfer = transfer;
        }

        @Override
        public void replied(Message.KeyReply reply, EventContext event) {
            if (reply instanceof Message.StatesPage page) {
                pageArrived(transfer, page, event);
            } else {
                transfer.backOff(event);
            }
        }

        @Override
        public void failed(long id, NoReply why, EventContext event) {
            transfer.backOff(event);
        }
    }

    private void pageArrived(PartitionTransfer transfer, Message.StatesPage page, EventContext event) {
        long bytes = transfer.replied(page, event);
        budget(event).used(bytes, (long) page.entries().size() * BackgroundBudget.KEY_COST_BYTES, event.nanos());
        for (WriteId writeId : transfer.pendingWrites()) {
            event.out().await(writeId, (durable, at) -> persisted(transfer, durable, at));
        }
        proceed(transfer, event);
    }

    /** Goes on with a transfer that waited for this write, unless it was abandoned. */
    private void persisted(PartitionTransfer transfer, WriteId writeId, EventContext event) {
        if (!isAbandoned(transfer)) {
            transfer.persisted(writeId, event);
            proceed(transfer, event);
        }
    }
}
