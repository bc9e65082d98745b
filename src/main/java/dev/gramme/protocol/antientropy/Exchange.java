package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.pending.Requester;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.TreeReply;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One anti-entropy session: this node compares a partition with another owner, the peer, and repairs both replicas.
 * {@link ExchangeInitiator} creates it, passes it the replies, and calls {@link #proceed} whenever the throttle for
 * background work allows.
 *
 * <p>The exchange repeats three steps, a batch of keys at a time, until no difference is left:
 *
 * <ol>
 *   <li>{@link DifferenceSearch} descends the Merkle trees and finds keys that differ.
 *   <li>{@link RepairFetches} merges the peer's states of these keys.
 *   <li>Once they are durable here, {@link RepairWrites} sends the peer what it lacks.
 * </ol>
 *
 * <p>This class decides which step is next, and handles timeouts. The peer remembers nothing between requests, and any
 * request may be repeated, because merging is idempotent.
 *
 * <p>A peer whose partition is {@linkplain IncompletePartitions incomplete} fetches what it lacks itself, so a regular
 * exchange with it ends at once until it has done that.
 */
public final class Exchange {
    /** Keys whose states are requested at a time. The peer limits the bytes that it sends. */
    static final Knob STATES_PER_MESSAGE = new Knob("states in a repair request", 256, 1);
    /** How long a peer may take to answer. It reads from its disk. */
    public static final int TIMEOUT_MILLIS = 5_000;
    /** How often a step is tried. */
    public static final int ATTEMPTS = 4;

    /** No further states are sent while the peer has yet to acknowledge this much. */
    static final int MAX_BYTES_IN_FLIGHT = 1 << 20;

    private enum Step {
        READY,
        WAITING_FOR_PEER,
        /** Another thread reads this node's keys of the leaves that the peer has listed. */
        READING,
        /** Fetched states are being made durable here; {@link #proceedIfDurable} continues. */
        WAITING_FOR_DISK,
        OVER
    }

    final PartitionPeer partitionPeer;
    final @Nullable String bucket;
    /** The operator's request for this exchange; null for a regular one. */
    final ExchangeSchedule.@Nullable Request requested;

    /**
     * Identifies the loss of data from which this node's partition was recovering when the exchange began;
     * {@link IncompletePartitions#NONE} if the partition was complete.
     */
    final long loss;

    private final long ring;
    private final MerkleTrees merkleTrees;
    private final RepairFetches fetches;
    private final RepairWrites repairWrites;
    private final DifferenceSearch search;
    final long beganNanos;

    /** This node's writes of fetched states that are not durable yet. {@link #repairWrites} go to the peer instead. */
    private final AwaitedWrites ownWrites;

    private final PendingRequests.Group requests;
    private final Requester requester;

    private Step step = Step.READY;
    /** The question that the peer has yet to answer; null if there is none. Repair writes are tracked separately. */
    private @Nullable RepairRequest request;
    /** The number of consecutive steps that have failed or brought no progress. */
    private int attempts;

    private ExchangeStatus exchangeStatus = ExchangeStatus.EQUAL;
    private boolean receivedAll;

    private long bytes;

    /**
     * @param ring hash of the settled ring. The peer answers only if it has the same
     * @param loss the number of the partition's current loss at this node
     * @param requested the operator's request; null for a regular exchange
     * @param waiter tells this exchange when a write is durable: {@link #persisted}
     * @param requester tells it how a request has ended: {@link #replied}, {@link #failed}
     */
    Exchange(
            PartitionPeer partitionPeer,
            long ring,
            long loss,
            ExchangeSchedule.@Nullable Request requested,
            MerkleTrees merkleTrees,
            OwnedStates ownedStates,
            WriteWaiter waiter,
            PendingRequests pendingRequests,
            Requester requester,
            EventContext event) {
        this.partitionPeer = partitionPeer;
        this.loss = loss;
        this.ring = ring;
        this.requested = requested;
        this.bucket = requested == null ? null : requested.bucket();
        this.merkleTrees = merkleTrees;

        this.ownWrites = new AwaitedWrites(waiter);
        this.requests = pendingRequests.newGroup(MAX_BYTES_IN_FLIGHT);
        this.requester = requester;
        this.fetches = new RepairFetches(partitionPeer.partition(), ownedStates, ownWrites);
        this.repairWrites = new RepairWrites(partitionPeer, ownedStates, requests, requester);
        this.search = new DifferenceSearch(
                partitionPeer.partition(),
                bucket,
                merkleTrees,
                fetches,
                repairWrites,
                event.cluster().knobs());
        this.beganNanos = event.nanos();
    }

    boolean isOver() {
        return step == Step.OVER;
    }

    /**
     * Whether this node has durably stored all that the peer held, even if the peer's disk was too full to take what it
     * lacked.
     */
    boolean hasReceivedAll() {
        return receivedAll;
    }

    boolean isRebuild() {
        return loss != IncompletePartitions.NONE;
    }

    /** Runs a step, and charges its messages and merged keys to the budget. */
    void charge(BackgroundBudget budget, Runnable work, long nowNanos) {
        long bytesBefore = bytes;
        long keysBefore = fetches.receivedKeys();
        work.run();
        if (bytes > bytesBefore) {
            long keys = fetches.receivedKeys() - keysBefore;
            budget.used(bytes - bytesBefore, keys * BackgroundBudget.KEY_COST_BYTES, nowNanos);
        }
    }

    ExchangeReport report(EventContext event) {
        return new ExchangeReport(
                partitionPeer.partition(),
                partitionPeer.peer(),
                bucket,
                exchangeStatus,
                event.now().wallMillis(),
                search.compared(),
                fetches.repairedKeys(),
                repairWrites.acknowledged(),
                bytes,
                event.nanos() - beganNanos);
    }

    /** Whether {@link #proceed} would do anything. */
    boolean canProceed() {
        return step == Step.READY;
    }

    /**
     * Takes the next step if the exchange is not waiting. It ends as BUSY if this node's Merkle tree is not built, and
     * as BROKEN if the store can't be read.
     */
    void proceed(EventContext event) {
        try {
            if (step == Step.READY && !merkleTrees.isReady(partitionPeer.partition())) {
                end(ExchangeStatus.BUSY);
            }
            if (step == Step.READY) {
                next(event);
            }
        } catch (UnreadableException e) {
            end(ExchangeStatus.BROKEN);
        }
    }

    /**
     * Sends the queued repair writes if no key is left to fetch. Unless it must then wait, it asks the next question.
     */
    private void next(EventContext event) {
        if (fetches.remaining() == 0 && !repairWrites.isEmpty()) {
            if (!repairWrites.areNextInMemory(event)) {
                return;
            }
            sendWrites(event);
        }
        if (step == Step.READY) {
            ask(event);
        }
    }

    private void sendWrites(EventContext event) {
        if (!repairWrites.send(event)) {
            end(ExchangeStatus.BROKEN);
        } else if (repairWrites.isWaiting()) {
            step = Step.WAITING_FOR_PEER;
        }
        bytes += repairWrites.takeBytes();
    }

    private void ask(EventContext event) {
        RepairRequest next = nextRequest(event);
        if (next == null && !ownWrites.isEmpty()) {
            step = Step.WAITING_FOR_DISK;
            return;
        }
        if (next == null) {
            receivedAll = true;
            end(statusAtEndOfSearch());
            return;
        }
        request = next;
        step = Step.WAITING_FOR_PEER;
        bytes += MessageCodec.sizeHint(next);
        requests.send(partitionPeer.peer(), next.id(), next, TIMEOUT_MILLIS, requester, event);
    }

    private ExchangeStatus statusAtEndOfSearch() {
        // The search has reached its end, but the writes that the peer needs were dropped, so the replicas still
        // differ.
        if (repairWrites.isPeerFull()) {
            return ExchangeStatus.FULL;
        }
        boolean wereEqual = fetches.repairedKeys() == 0 && repairWrites.acknowledged() == 0;
        return wereEqual ? ExchangeStatus.EQUAL : ExchangeStatus.REPAIRED;
    }

    private @Nullable RepairRequest nextRequest(EventContext event) {
        // The flag makes the peer throttle its answer as a recovery, which has a higher minimum rate.
        long id = event.out().nextId(RequestOrigin.BACKGROUND) | (isRebuild() ? RepairRequest.OF_REBUILD : 0);
        if (fetches.remaining() == 0) {
            return search.nextRequest(id, ring, event);
        }
        List<Key> keys = fetches.nextKeys(event.knob(STATES_PER_MESSAGE));
        return new RepairRequest.RepairStates(id, partitionPeer.partition(), ring, keys);
    }

    void replied(Message.KeyReply reply, EventContext event) {
        boolean isWrite = repairWrites.knows(reply.id());
        switch (reply) {
            case TreeReply tree when !isWrite -> treeArrived(tree, event);
            case Message.StatesPage page when !isWrite -> pageArrived(page, event);
            case Message.ReplicaPutReply stored when isWrite -> writeAnswered(stored.id(), stored.status(), event);
            case Message.Outdated refused when isWrite -> writeAnswered(refused.id(), ReplicaStatus.OUTDATED, event);
            default -> end(ExchangeStatus.REFUSED);
        }
    }

    /** Handles a request without an answer. A timeout is retried, but an unreachable peer ends the exchange. */
    void failed(long id, Requester.NoReply why, EventContext event) {
        if (why == Requester.NoReply.UNDELIVERABLE) {
            end(ExchangeStatus.SILENT);
        } else if (repairWrites.knows(id)) {
            repairWrites.timedOut(id);
            if (!repairWrites.isWaiting()) {
                // The batch is over. If the peer has answered any of its writes, it is only slow, so this does not
                // count as a failed attempt.
                stepFinished(repairWrites.isAnswering(), event);
            }
        } else {
            retry(event);
        }
    }

    private void treeArrived(TreeReply reply, EventContext event) {
        request = null;
        bytes += MessageCodec.sizeHint(reply);
        if (reply instanceof TreeReply.TreeHashes hashes) {
            // The reply names the peer's last purge, which this node may have missed.
            event.cluster().purgeFences().observe(partitionPeer.partition(), PurgeFence.NONE, hashes.purgedFence());
        }
        if (reply.status() != ReplicaStatus.OK && !isIncompleteAndNeeded(reply)) {
            end(ExchangeStatus.of(reply.status()));
            return;
        }
        if (!merkleTrees.isReady(partitionPeer.partition())) {
            end(ExchangeStatus.BUSY);
            return;
        }
        switch (reply) {
            case TreeReply.TreeHashes hashes -> compare(() -> search.compareTrees(hashes), event);
            case TreeReply.LeafDigests digests -> {
                step = Step.READING;
                event.out()
                        .reads()
                        .readPage(
                                partitionPeer.partition(),
                                BackgroundWork.EXCHANGES,
                                search.ownLeaves(digests),
                                event,
                                (own, at) -> compare(() -> search.compareLeaves(digests, own.get()), at),
                                // The topology or the partition changed during the read, which counts as a failed
                                // attempt.
                                at -> compare(() -> false, at));
            }
        }
    }

    /** @param comparison returns false if the question must be repeated */
    private void compare(BooleanSupplier comparison, EventContext event) {
        if (isOver()) {
            return;
        }
        try {
            stepFinished(comparison.getAsBoolean(), event);
        } catch (UnreadableException e) {
            end(ExchangeStatus.BROKEN);
        }
    }

    /**
     * Whether the peer's partition is incomplete, and the exchange goes on all the same: this node's is incomplete too
     * and needs what the peer has, or an operator has asked for the exchange.
     */
    private boolean isIncompleteAndNeeded(TreeReply reply) {
        return reply.status() == ReplicaStatus.INCOMPLETE && (isRebuild() || requested != null);
    }

    /** @param isUseful false if the step brought no progress, and counts as a failed attempt */
    private void stepFinished(boolean isUseful, EventContext event) {
        step = Step.READY;
        if (isUseful) {
            attempts = 0;
        } else {
            retry(event);
        }
    }

    private void pageArrived(Message.StatesPage page, EventContext event) {
        RepairRequest answered = request;
        request = null;
        bytes += MessageCodec.sizeHint(page);
        boolean isEarlierPageDurable = ownWrites.isEmpty();
        ExchangeStatus failure = fetches.merge(page, event);
        if (failure != null) {
            end(failure);
        } else if (answered instanceof RepairRequest.RepairStates states) {
            stepFinished(fetches.keysMerged(states.keys(), page), event);
            if (step == Step.READY && fetches.hasMergedKeys()) {
                // The merged states must be read again, to send the peer what it lacks, but the store shows them only
                // after this event. So wait even if no write is pending.
                step = Step.WAITING_FOR_DISK;
            }
        } else {
            fetches.leavesMerged(page);
            stepFinished(search.fetched(page, event), event);
            if (step == Step.READY && !isEarlierPageDurable) {
                // The next page is fetched while the last one is being written, but only one ahead.
                step = Step.WAITING_FOR_DISK;
            }
        }
    }

    private void writeAnswered(long id, ReplicaStatus status, EventContext event) {
        ExchangeStatus refusal = repairWrites.answered(id, status);
        if (refusal != null) {
            end(refusal);
        } else if (!repairWrites.isWaiting()) {
            stepFinished(true, event);
        }
    }

    /** Notes that a write of this node is durable. Returns whether this exchange waited for it. */
    boolean persisted(WriteId writeId) {
        return ownWrites.persisted(writeId);
    }

    /** Continues if the fetched states are durable. Call this in a later event than the one in which they arrived. */
    void proceedIfDurable() {
        if (step != Step.WAITING_FOR_DISK || !ownWrites.isEmpty()) {
            return;
        }
        if (fetches.queueWritesBack(repairWrites)) {
            step = Step.READY;
        } else {
            end(ExchangeStatus.BROKEN);
        }
    }

    private void retry(EventContext event) {
        attempts++;
        request = null;
        step = Step.READY;
        if (attempts >= ATTEMPTS || !event.cluster().view().isReadable(partitionPeer.peer())) {
            end(ExchangeStatus.SILENT);
        }
    }

    void end(ExchangeStatus status) {
        exchangeStatus = status;
        step = Step.OVER;
        requests.cancelAll();
    }
}
