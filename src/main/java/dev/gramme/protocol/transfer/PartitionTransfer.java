package dev.gramme.protocol.transfer;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.antientropy.LossCheck;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.replica.StateComparison;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies one partition to this node during a transition. The caller sends the requests that it {@linkplain #ask makes},
 * and passes it the replies.
 *
 * <p>The partition is read from each of its {@linkplain SourceSelection sources} in turn, a page at a time, and the
 * next page is requested when the last one is durable. If this node holds little of the partition, a page has whole
 * states. Otherwise it has digests, and this node then fetches the states that differ. In a large partition, the source
 * sends digests only for the Merkle leaves that differ. A file transfer may precede the pages, to
 * save work.
 *
 * <p>Each page carries fences. If either node has missed a purge, it may hold deleted values, and the page is requested
 * again later.
 */
final class PartitionTransfer {
    private enum Step {
        /** The next request may be sent when its time has come. */
        READY_TO_ASK,
        WAITING_FOR_FILE_TRANSFER,
        WAITING_FOR_SOURCE,
        WAITING_FOR_DISK,
        /** All sources were read to the end. */
        COPIED,
        DONE
    }

    static final int FIRST_BACKOFF_MILLIS = 200;
    static final int MAX_BACKOFF_MILLIS = 10_000;
    final int partition;
    private final NodeId self;
    private final Proposal.Id proposal;
    private final SourceSelection sources;
    private final TransferStore transferStore;
    private final DepartingSources departing;

    /**
     * Identifies the latest loss of data in this node's partition when the transfer began, or began again;
     * {@link IncompletePartitions#NONE} if the partition was complete. If it changes, received data may be gone.
     */
    private long loss;

    /** Whether pages have digests instead of states, because this node probably holds most of the keys already. */
    private boolean digestsFirst;

    /** Whether the current page omits the leaves that this node has already. */
    private boolean skipsLeaves;

    /** Whether the current page has all digests of a source that {@link DepartingSources} compares with. */
    private boolean listsDepartingSource;

    /** The last key that is completely copied from the current source; null at its beginning. */
    private @Nullable Key after;

    private Step step = Step.READY_TO_ASK;
    private final Backoff backoff = new Backoff(FIRST_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS);
    /**
     * The keys of the current page of digests that this node must still fetch. While there are any, requests ask for
     * their states instead of the next page.
     */
    private List<Key> missing = List.of();

    /** The last key of the current page. */
    private @Nullable Key pageEnd;

    private boolean lastPage;
    /** The ids of the writes that must be durable before the next request. */
    private final Set<WriteId> pendingWrites = new HashSet<>();

    private long keys;
    private long bytes;

    /** @param digestsFirst whether this node already holds much of the partition */
    PartitionTransfer(
            NodeId self,
            int partition,
            Proposal.Id proposal,
            SourceSelection sources,
            boolean digestsFirst,
            TransferStore transferStore,
            DepartingSources departing) {
        this.self = self;
        this.partition = partition;
        this.proposal = proposal;
        this.sources = sources;
        this.departing = departing;
        this.digestsFirst = digestsFirst;
        this.transferStore = transferStore;
        this.loss = transferStore.incompletePartitions().lossOf(partition);
    }

    NodeId source() {
        return sources.current();
    }

    boolean isAtFirstSource() {
        return sources.isAtFirst();
    }

    /** Ends the transfer if all is copied, and this node knows whether the partition is lost. */
    boolean tryToEnd(LossCheck lossCheck, EventContext event) {
        if (step == Step.COPIED && !startsAgainAfterLoss()) {
            if (!needsLossCheck(event) || lossCheck.decide(partition, event)) {
                step = Step.DONE;
                markReceived(self, partition, loss, transferStore.incompletePartitions(), event);
                event.out().count(MetricEvent.PARTITION_PULLED);
                event.out().partitionReceived(proposal, partition, keys, bytes);
            }
        }
        return step == Step.DONE;
    }

    /**
     * Whether to run the {@link LossCheck} before the transfer ends. A new owner always does. So does an owner with a
     * damaged replica that has just copied from all other owners: if the change lowers N, they are about to drop the
     * partition, and its rebuild would later find no intact owner and report a loss that has not happened.
     */
    private boolean needsLossCheck(EventContext event) {
        return event.cluster().view().topology().gains(self, partition)
                || (transferStore.incompletePartitions().isDamaged(partition) && sources.includesAllRemainingOwners());
    }

    boolean canAsk(long nowNanos) {
        return step == Step.READY_TO_ASK && backoff.isDue(nowNanos);
    }

    /** Clears the backoff, so that the source is asked at once when it is back. */
    void sourceIsDown() {
        backoff.reset();
    }

    void fileTransferBegins() {
        step = Step.WAITING_FOR_FILE_TRANSFER;
    }

    void progressed(long receivedBytes, EventContext event) {
        bytes += receivedBytes;
        if (receivedBytes > 0) {
            event.out().transferProgressed(proposal, partition, receivedBytes);
        }
    }

    void fileTransferEnded(long copiedKeys) {
        step = Step.READY_TO_ASK;
        keys += copiedKeys;
        digestsFirst |= copiedKeys > 0;
    }

    /** Whether the next request should carry this node's Merkle leaves, so that the source can skip equal ones. */
    boolean wantsLeaves(EventContext event) {
        return digestsFirst && missing.isEmpty() && transferStore.isLarge(partition) && !mustList(event);
    }

    private boolean mustList(EventContext event) {
        return DepartingSources.mustList(source(), partition, event.cluster());
    }

    /**
     * Returns the next request for the source, and waits for its answer.
     *
     * @param leaves the hashes of this node's Merkle leaves if {@link #wantsLeaves}; empty to skip nothing
     */
    Message ask(long id, int pageBytes, List<Long> leaves, EventContext event) {
        step = Step.WAITING_FOR_SOURCE;
        skipsLeaves = !leaves.isEmpty();
        listsDepartingSource = digestsFirst && missing.isEmpty() && mustList(event);
        return missing.isEmpty()
                ? new Message.PullPartition(
                        id,
                        partition,
                        proposal,
                        after,
                        digestsFirst,
                        pageBytes,
                        fences(event).purgedFence(partition),
                        leaves)
                : new Message.PullKeys(id, partition, proposal, missing);
    }

    /** Pauses before the page is requested again: the source could not be reached, did not answer, or refused. */
    void backOff(EventContext event) {
        step = Step.READY_TO_ASK;
        backoff.failed(event.nanos());
    }

    /**
     * Requests the page again soon. The source answers, but serves its clients first, or this node has something else
     * to do first.
     */
    private void retrySoon(EventContext event) {
        step = Step.READY_TO_ASK;
        backoff.reset();
        backoff.failed(event.nanos());
    }

    /** Handles the answer of the source, and returns the bytes of states that were accepted. */
    long replied(Message.StatesPage page, EventContext event) {
        if (!admits(page, event)) {
            return 0;
        }
        List<WriteId> writeIds = missing.isEmpty() ? accept(page, event) : acceptKeys(page, event);
        if (writeIds == null) {
            backOff(event);
            return 0;
        }
        sources.answered();
        pendingWrites.addAll(writeIds);
        if (skipsLeaves || listsDepartingSource) {
            // A skipped leaf may match only because of a write that is not durable yet, and the notices for a departing
            // source must survive a crash. The log is ordered, so all such writes have ended when this barrier has.
            pendingWrites.add(event.out().persist(List.of(new Mutation.Barrier(partition))));
        }
        step = Step.WAITING_FOR_DISK;
        long receivedBytes = 0;
        for (Message.KeyState entry : page.entries()) {
            if (!entry.state().isEmpty()) {
                keys++;
                receivedBytes += entry.key().sizeBytes() + StateCodec.sizeHint(entry.state());
            }
        }
        progressed(receivedBytes, event);
        continueIfDurable(event);
        return receivedBytes;
    }

    /** Returns whether to use the page. If not, the request is repeated after a pause. */
    private boolean admits(Message.StatesPage page, EventContext event) {
        if (page.status() == ReplicaStatus.OVERLOADED) {
            retrySoon(event);
            return false;
        }
        // A page without keys that is not the last one does not say where to continue. Accepting it would repeat the
        // same request without a pause.
        boolean nothingNew = page.entries().isEmpty() && !page.complete();
        fences(event).observe(partition, page.fence(), page.purgedFence());
        if (page.purgedFence().isNewerThan(fences(event).promisedFence(partition))) {
            // The source has carried out a purge that this node never promised. This node may be about to quarantine
            // its replica, which would take this page with it. So ask again once that is settled.
            retrySoon(event);
            return false;
        }
        // The page of an incomplete source counts only if all owners are read.
        boolean usable = page.status() == ReplicaStatus.OK
                || (sources.acceptsIncomplete() && page.status() == ReplicaStatus.INCOMPLETE);
        // A page below this node's purged fence comes from a source that has missed a purge, and could bring deleted
        // values back. Refuse it. The next request tells the source of that purge.
        boolean outdated = usable && page.fence().isOlderThan(fences(event).purgedFence(partition));
        if (!usable || nothingNew || outdated) {
            backOff(event);
            if (outdated) {
                refused(ReplicaStatus.OUTDATED, event);
            } else if (page.status() == ReplicaStatus.STORAGE_BROKEN || page.status() == ReplicaStatus.INCOMPLETE) {
                refused(page.status(), event);
            }
            return false;
        }
        return true;
    }

    private static PurgeFences fences(EventContext event) {
        return event.cluster().purgeFences();
    }

    /** Reports a refusal to operators, and starts from the first key if other sources take over. */
    private void refused(ReplicaStatus reason, EventContext event) {
        event.out().transferRefused(proposal, partition, source(), reason);
        if (sources.refused(reason, event.cluster().knobs())) {
            after = null;
            missing = List.of();
            digestsFirst = true;
        }
    }

    /**
     * Merges a page of states, or compares a page of digests and notes the {@link #missing} keys. Returns the ids of
     * the writes to wait for; null if this node's store can't be read.
     */
    private @Nullable List<WriteId> accept(Message.StatesPage page, EventContext event) {
        List<Message.KeyState> entries = page.entries();
        Key end = entries.isEmpty() ? after : entries.getLast().key();
        boolean isLast = page.complete();
        if (listsDepartingSource) {
            DepartingSources.Compared compared = departing.compare(partition, after, page, event);
            if (compared == null) {
                return null;
            }
            entries = compared.offers();
            end = compared.end();
            isLast = end == null;
        }
        List<WriteId> writeIds;
        if (digestsFirst) {
            StateComparison found = transferStore.compare(partition, entries);
            if (found == null) {
                return null;
            }
            missing = found.keys();
            writeIds = found.pendingWrites();
        } else {
            writeIds = transferStore.merge(partition, entries, event);
        }
        pageEnd = end;
        lastPage = isLast;
        return writeIds;
    }

    /** Like {@link #accept}, for the answer to a request for the {@link #missing} keys. */
    private @Nullable List<WriteId> acceptKeys(Message.StatesPage page, EventContext event) {
        List<WriteId> writeIds = transferStore.merge(partition, page.entries(), event);
        if (writeIds != null) {
            List<Key> stillMissing = new ArrayList<>(page.complete() ? List.of() : missing);
            if (!stillMissing.isEmpty()) {
                Set<Key> received = new HashSet<>();
                page.entries().forEach(entry -> received.add(entry.key()));
                stillMissing.removeIf(received::contains);
            }
            missing = stillMissing;
        }
        return writeIds;
    }

    List<WriteId> pendingWrites() {
        return List.copyOf(pendingWrites);
    }

    /** Notes that a write is durable: one of the current page, or an earlier one that the page depends on. */
    void persisted(WriteId writeId, EventContext event) {
        pendingWrites.remove(writeId);
        continueIfDurable(event);
    }

    private void continueIfDurable(EventContext event) {
        if (step != Step.WAITING_FOR_DISK || !pendingWrites.isEmpty()) {
            return;
        }
        backoff.reset();
        step = Step.READY_TO_ASK;
        if (missing.isEmpty()) {
            after = pageEnd;
            if (lastPage) {
                nextSource(event);
            }
        }
    }

    /**
     * Marks the partition as complete, because this node has received everything that it must hold. Every partition of
     * a new data directory is incomplete until then. This applies only to a new owner. A node that was an owner before
     * must still compare the partition with all old owners, even those that are being removed by force, because the
     * change may be cancelled.
     *
     * @param loss the number of the partition's loss before the first page was requested
     */
    static void markReceived(
            NodeId self, int partition, long loss, IncompletePartitions incompletePartitions, EventContext event) {
        Topology topology = event.cluster().view().topology();
        if (loss != IncompletePartitions.NONE
                && topology.gains(self, partition)
                && !event.cluster().mustStayIncomplete(partition)) {
            incompletePartitions.markComplete(partition, loss, topology.epoch());
        }
    }

    /**
     * Whether this node must also copy from the other old owners. Its replica was incomplete, so it may have voted for
     * a write to a strong key, such as a condition lock, and then lost that vote. Only the proposer is sure to have
     * that write too, and the proposer need not be among the sources.
     */
    private boolean mayHaveLostVotes() {
        return loss != IncompletePartitions.NONE && !sources.includesAllRemainingOwners();
    }

    private void nextSource(EventContext event) {

        after = null;
        // The next source differs from this one in a few keys at most, so digests come first.
        digestsFirst = true;
        if (sources.advance() || startsAgainAfterLoss()) {
            return;
        }
        if (mayHaveLostVotes()) {
            sources.addRemainingOwners();
        } else {
            step = Step.COPIED;
        }
    }

    /** Returns to the first source if some of the received data was lost in the meantime. */
    private boolean startsAgainAfterLoss() {
        long latest = transferStore.incompletePartitions().lossOf(partition);
        if (latest == loss) {
            return false;
        }
        loss = latest;
        sources.startAgain();
        step = Step.READY_TO_ASK;
        return true;
    }
}
