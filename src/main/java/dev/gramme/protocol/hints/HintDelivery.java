package dev.gramme.protocol.hints;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.pending.Requester;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Hinted handoff (DeCandia et al. 2007, 4.6): delivers this node's hints to their owners once these are back. With each
 * {@link #tick}, as far as the budget for background work allows, it
 *
 * <ul>
 *   <li>sends a batch of hints to each owner that is up and has none in flight. A hint is dropped when its owner has
 *       stored the state durably. After a failure, the next batch waits for a backoff;
 *   <li>redirects the hints for nodes that no longer own their keys ({@link HintReassignment});
 *   <li>ends the hints for an owner that stays away, if they are too many or too old ({@link HintExpiry}).
 * </ul>
 *
 * <p>A hint with an empty state is a <i>pointer</i>: the owner is sent this node's own replica of the key. Not
 * thread-safe: one per loop.
 *
 * <p>The budget may allow only one batch in a tick, which is called a <i>turn</i>. So turns rotate among the
 * owners, and alternate between delivery and reassignment.
 */
public final class HintDelivery {
    static final int FIRST_BACKOFF_MILLIS = 200;
    static final int MAX_BACKOFF_MILLIS = 10_000;
    /**
     * How often this loop looks for hints for an owner when all of them have turned out to be in partitions of other
     * loops.
     */
    static final int IDLE_MILLIS = 100;
    /**
     * The most bytes of states in a batch, unless it has only one. Clients' writes to the same owner use the same
     * queue, and must find room in it.
     */
    static final int MAX_BATCH_BYTES = 256 << 10;

    /**
     * Each batch for another data centre takes a long round trip, so it may have this many times as many hints. So may
     * a batch while {@link HintExpiry} hurries, or from a node outside the ring, which may hand off its whole disk.
     */
    private static final int FAR_BATCHES = 16;

    /** The cost of a hint besides its bytes: a write at its owner, a reply, and another write that drops it here. */
    static final int HINT_COST_BYTES = 4 * BackgroundBudget.KEY_COST_BYTES;

    /**
     * Under load, an owner rests this many times as long as its last batch took, up to {@link #IDLE_MILLIS}, for
     * which the loop stays awake. All nodes deliver to it at once, and this node's budget can't see how busy that makes
     * it.
     */
    private static final int REST_FACTOR = 4;

    /** Port: the node that holds the hints. */
    public interface Holder {
        /** Returns this node's own state of the key; null if it can't be read now. */
        @Nullable
        VersionSet ownState(int partition, Key key);

        /**
         * Whether this node may have lost part of the partition ({@link
         * dev.gramme.protocol.core.replica.IncompletePartitions}).
         */
        boolean isIncomplete(int partition);

        /** The current actor for the writes that this node coordinates as a fallback. */
        long hintActor();

        /** Switches to a new actor for fallback writes, because hints with versions of the current one were dropped. */
        void renewHintActor();

        /**
         * Drops the hint, because its owner no longer needs it.
         *
         * @return false if nothing was done, because the current event has written the key and {@link Hints} does not
         *     show that yet
         */
        boolean drop(Hints.Hint hint, EventContext event);

        /**
         * Replaces the hint with hints for {@code recipients}, in one atomic write. If this node is a recipient, it
         * merges the state.
         *
         * @return false if nothing was done: a store can't be read, the disk accepts no writes, or as for {@link #drop}
         */
        boolean reassign(Hints.Hint hint, List<NodeId> recipients, EventContext event);
    }

    private final HintContext context;
    private final HintReassignment reassignment;
    private final HintExpiry expiry;
    private final int batchSize;
    private final int timeoutMillis;
    private final SortedMap<NodeId, DeliveryState> owners = new TreeMap<>();
    private final PendingRequests requests;
    private final OwnerTurns deliveries = new OwnerTurns();
    private final OwnerTurns reassignments = new OwnerTurns();
    private final OwnerTurns expiries = new OwnerTurns();
    /**
     * Whether a delivery took the last turn of background work. Then the next one belongs to the reassignment;
     * otherwise deliveries could keep it waiting until the last hint is delivered.
     */
    private boolean deliveredLast;

    /** @param batchSize the number of hints that an owner must acknowledge before it receives the next ones */
    public HintDelivery(
            HintContext context, PendingRequests requests, int batchSize, int timeoutMillis, HintLimits limits) {
        this.context = context;
        this.requests = requests;
        this.reassignment = new HintReassignment(context);
        this.expiry = new HintExpiry(context, reassignment, limits);
        this.batchSize = batchSize;
        this.timeoutMillis = timeoutMillis;
    }

    public void tick(EventContext event) {
        SortedMap<NodeId, Long> counts = context.hints().counts();
        expiry.tick(counts.keySet(), event);
        if (counts.isEmpty() || !context.hints().takesDrops()) {
            return;
        }
        if (deliveredLast) {
            reassignAll(counts, event);
            deliverAll(counts, event);
        } else {
            deliverAll(counts, event);
            reassignAll(counts, event);
        }
        // Expire hints last. An expired hint becomes hints for the other owners, and if expiry took the budget before
        // their delivery, the number of hints would keep growing.
        for (NodeId id : expiries.order(counts.keySet())) {
            if (expiry.check(id, event)) {
                expiries.took(id);
            }
        }
    }

    /** Ends the pause of the owners for which this loop had no hints. */
    public void hintsAdded() {
        owners.values().stream().filter(owner -> owner.isDrained).forEach(owner -> owner.backoff.reset());
    }

    private DeliveryState stateOf(NodeId id) {
        return owners.computeIfAbsent(id, first -> new DeliveryState(requests.newGroup(MAX_BATCH_BYTES), batchSize));
    }

    private void deliverAll(SortedMap<NodeId, Long> counts, EventContext event) {
        for (NodeId id : deliveries.order(counts.keySet())) {
            DeliveryState owner = stateOf(id);
            if (!event.cluster().view().isWritable(id)) {
                // Try at once when the owner is back.
                owner.backoff.reset();
            } else if (!id.equals(context.self())
                    && owner.requests.isIdle()
                    && !owner.load.isWaiting()
                    && owner.backoff.isDue(event.nanos())
                    && (expiry.isHurried(id) || context.budget().isOpen(event.nanos()))) {
                deliver(id, owner, event);
            }
        }
    }

    private void reassignAll(SortedMap<NodeId, Long> counts, EventContext event) {
        for (NodeId id : reassignments.order(counts.keySet())) {
            DeliveryState owner = stateOf(id);
            if (event.nanos() >= owner.nextReassignmentNanos) {
                boolean more = reassignment.reassign(id, owner, batchSize, event);
                owner.nextReassignmentNanos = event.nanosIn(more ? 0 : IDLE_MILLIS);
                if (reassignment.tookTurn()) {
                    reassignments.took(id);
                    deliveredLast = false;
                }
            }
        }
    }

    /**
     * Begins the next batch. If the states that its pointers need are not in memory, it only starts to load them, and a
     * later tick selects the batch again.
     */
    private void deliver(NodeId id, DeliveryState owner, EventContext event) {
        // Stop waiting for late replies to the previous batch.
        owner.requests.cancelAll();
        List<Hints.Hint> selected = nextBatch(id, owner, event.cluster().view().topology());
        if (!owner.load.poll(pointerKeys(selected), event)) {
            return;
        }
        owner.isDrained = selected.isEmpty();
        if (owner.isDrained) {
            expiry.drained(id);
            owner.backoff.pause(IDLE_MILLIS, event.nanos());
        }
        owner.failed = false;
        owner.sentNanos = event.nanos();
        sendBatch(id, owner, selected, event);
    }

    /** Sends as many of the hints as the budget allows, and adapts the size of the next batch to that. */
    private void sendBatch(NodeId id, DeliveryState owner, List<Hints.Hint> selected, EventContext event) {
        boolean isHurried = expiry.isHurried(id);
        long maxBytes = isHurried ? MAX_BATCH_BYTES : context.budget().sliceBytes(MAX_BATCH_BYTES);
        // While clients need the node, the budget limits the number of hints too. The hints of a batch share their
        // fsyncs, so it may cost as much as four slices, for which other background work then waits.
        long maxHints = maxBytes < MAX_BATCH_BYTES ? 1 + 4 * maxBytes / HINT_COST_BYTES : selected.size();
        int taken = 0;
        boolean skipped = false;
        long bytes = 0;
        for (Hints.Hint hint : selected) {
            if (bytes >= maxBytes || taken == maxHints || !owner.requests.hasRoom()) {
                // Begin the next batch behind this one, so that a hint that can't be written does not delay the others.
                owner.nextPartition =
                        context.loopPartitions().after(selected.get(taken - 1).partition());
                break;
            }
            taken++;
            boolean pointer = hint.state().isEmpty();
            VersionSet state = pointer ? context.holder().ownState(hint.partition(), hint.key()) : hint.state();
            if (state == null) {
                // This node's own replica can't be read now.
                owner.failed = true;
            } else if (state.isEmpty() && mayRecover(hint.partition(), event)) {
                // The hint points to this node's own replica, which it may have lost. Dropping the hint would leave the
                // owner without the write, so keep it until the partition is rebuilt.
                skipped = true;
            } else if (state.isEmpty()) {
                // The hint points to a key of which this node has no state, so there is nothing to send.
                context.holder().drop(hint, event);
            } else {
                bytes += StateCodec.sizeHint(state);
                send(id, owner, hint, state, event);
            }
        }
        if (taken > 0) {
            // A hurried batch has ignored the budget. Charging for it would starve all other background work.
            if (!isHurried) {
                context.budget().used(bytes + (long) taken * HINT_COST_BYTES, event.nanos());
            }
            deliveries.took(id);
            deliveredLast = true;
        }
        boolean isMember = event.cluster().view().serves(context.self());
        int most = event.cluster().sites().isNear(id) && !isHurried && isMember ? batchSize : FAR_BATCHES * batchSize;
        // Shrink to what fitted, or double if everything did.
        owner.limit = taken < selected.size() ? taken : Math.min(most, 2 * owner.limit);
        if (owner.requests.isIdle() && owner.failed) {
            backOff(owner, event);
        } else if (skipped) {
            // The skipped hints wait for this node to be complete again, not for their owner. Continue behind them.
            owner.partition = owner.nextPartition;
            owner.backoff.pause(owner.requests.isIdle() ? IDLE_MILLIS : 0, event.nanos());
        }
    }

    private void send(NodeId id, DeliveryState owner, Hints.Hint hint, VersionSet state, EventContext event) {
        // A node that has left the ring must name the owner. Members accept no other writes from it.
        NodeId hintFor = event.cluster().view().serves(context.self()) ? null : id;
        long messageId = event.out().nextId(RequestOrigin.BACKGROUND);
        // Owners refuse writes from before a purge. This node has promised that none of its hints is older than this
        // fence, so the owner can accept it.
        PurgeFence promised = event.cluster().purgeFences().promisedFence(hint.partition());
        Message put = new Message.ReplicaPut(messageId, hint.key(), state, hintFor, promised);
        owner.requests.send(id, messageId, put, timeoutMillis, new SentHint(hint, state), event);
    }

    private static List<Key> pointerKeys(List<Hints.Hint> hints) {
        return hints.stream()
                .filter(hint -> hint.state().isEmpty())
                .map(Hints.Hint::key)
                .toList();
    }

    /** Whether a hint may point to data that this node has lost and will receive again when it is rebuilt. */
    private boolean mayRecover(int partition, EventContext event) {
        return context.holder().isIncomplete(partition)
                && event.cluster().view().topology().settled().owns(context.self(), partition);
    }

    /**
     * Returns the next hints for an owner, from this loop's partitions in turn. It begins at {@code owner.partition},
     * and sets {@code owner.nextPartition} to the partition after the last one that it looked at. Delivered hints are
     * dropped, so the next batch can begin at the same place; it moves on only past hints that failed or were skipped.
     */
    private List<Hints.Hint> nextBatch(NodeId id, DeliveryState owner, Topology topology) {
        int partitions = topology.settled().partitions();
        LoopPartitions loopPartitions = context.loopPartitions();
        List<Hints.Hint> selected = new ArrayList<>(owner.limit);
        // The position begins at 0, which may belong to another loop.
        int partition = owner.partition < partitions
                ? Math.max(loopPartitions.first(), owner.partition)
                : loopPartitions.first();
        owner.partition = partition;
        owner.nextPartition = partition;
        int partitionsOfLoop = loopPartitions.countAmong(partitions);
        long bytes = 0;
        for (int looked = 0;
                looked < partitionsOfLoop && selected.size() < owner.limit && bytes < MAX_BATCH_BYTES;
                looked++) {
            if (topology.owns(id, partition)) {
                List<Hints.Hint> some =
                        context.hints().next(id, partition, owner.limit - selected.size(), MAX_BATCH_BYTES - bytes);
                for (Hints.Hint hint : some) {
                    bytes += StateCodec.sizeHint(hint.state());
                }
                selected.addAll(some);
            }
            partition = loopPartitions.afterWrapping(partition, partitions);
            owner.nextPartition = partition;
        }
        return selected;
    }

    /** A hint on its way to its owner. */
    private final class SentHint implements Requester {
        private final Hints.Hint hint;
        private final long digest;
        private final int bytes;

        /**
         * Whether the batch has counted this hint. A reply after the timeout still ends the hint, but does not count
         * again.
         */
        private boolean hasEnded;

        SentHint(Hints.Hint hint, VersionSet sent) {
            this.hint = hint;
            this.digest = StateDigest.of(sent);
            this.bytes = StateCodec.sizeHint(sent);
        }

        @Override
        public void replied(Message.KeyReply reply, EventContext event) {
            boolean delivered = reply instanceof Message.ReplicaPutReply stored && stored.status() == ReplicaStatus.OK;
            if (delivered) {
                event.out().count(MetricEvent.HINT_DELIVERED);
                expiry.delivered(hint.owner(), bytes);
                // Drops the hint, or passes it on to a node that is taking the owner's place.
                reassignment.delivered(hint, digest, hint.state().isEmpty(), event);
            }
            if (!hasEnded) {
                end(delivered, event);
            }
        }

        @Override
        public void failed(long id, NoReply why, EventContext event) {
            end(/* delivered= */ false, event);
        }

        @Override
        public boolean acceptsLateReply() {
            return true;
        }

        private void end(boolean delivered, EventContext event) {
            hasEnded = true;
            DeliveryState owner = stateOf(hint.owner());
            owner.failed |= !delivered;
            if (owner.requests.isIdle()) {
                if (owner.failed) {
                    backOff(owner, event);
                } else {
                    rest(hint.owner(), owner, event);
                }
            }
        }
    }

    private void rest(NodeId id, DeliveryState owner, EventContext event) {
        owner.backoff.reset();
        if (context.budget().yieldsToClients() && !expiry.isHurried(id)) {
            long tookNanos = event.nanos() - owner.sentNanos;
            long busyMillis = tookNanos / EventContext.NANOS_PER_MILLI
                    - event.cluster().sites().extraMillis(id);
            owner.backoff.pause(Math.clamp(REST_FACTOR * busyMillis, 0, IDLE_MILLIS), event.nanos());
        }
    }

    private static void backOff(DeliveryState owner, EventContext event) {
        owner.partition = owner.nextPartition;
        owner.backoff.failed(event.nanos());
    }
}
