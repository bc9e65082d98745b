package dev.gramme.protocol.hints;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Delivers hints to owners that are back, a batch at a time to each, and drops a hint when its owner has stored the
 * state durably. If an owner stays away and its hints become too many or too old, they expire ({@link HintExpiry}). Not
 * thread-safe: one per loop.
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

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Port: the node that holds the hints. */
    public interface Holder {
        /** Returns this node's own state of the key; null if it can't be read now. */
        @Nullable
        VersionSet ownState(int partition, Key key);

        /**
         * Whether this node may have lost part of the partition ({@link
         * dev.gramme.protocol.core.IncompletePartitions}).
         */
        boolean isIncomplete(int partition);

        /** The current actor for fallback writes. */
        long hintActor();

        /** Switches to a new actor for fallback writes, because hints with versions of the current one were dropped. */
        void renewHintActor();

        /**
         * Drops the hint, because its owner no longer needs it.
         *
         * @return false if nothing was done, because the current event has written the key and {@link Hints} does not
         *     show that yet
         */
        boolean drop(Hints.Hint hint, Effects out);

        /**
         * Replaces the hint with hints for {@code recipients}, in one record. If this node is a recipient, it merges
         * the state.
         *
         * @return false if nothing was done: a store can't be read, the disk accepts no writes, or as for {@link #drop}
         */
        boolean reassign(Hints.Hint hint, List<NodeId> recipients, ClusterState clusterState, Effects out);
    }

    private final Hints hints;
    private final Holder holder;
    private final HintReassignment reassignment;
    private final HintExpiry expiry;
    private final NodeId self;
    private final int loop;
    private final int loops;
    private final int batchSize;
    private final int timeoutMillis;
    private final BackgroundBudget backgroundBudget;
    private final SortedMap<NodeId, DeliveryState> owners = new TreeMap<>();
    private final Map<Long, DeliveryState> byId = new HashMap<>();
    private final OwnerTurns deliveries = new OwnerTurns();
    private final OwnerTurns reassignments = new OwnerTurns();
    private final OwnerTurns expiries = new OwnerTurns();
    /**
     * Whether a delivery took the last turn of background work. Then the next one belongs to the reassignment;
     * otherwise deliveries could keep it waiting until the last hint is delivered.
     */
    private boolean deliveredLast;

    /**
     * @param batchSize the number of hints that an owner must acknowledge before it receives the next ones
     * @param backgroundBudget decides when a batch may be read and sent
     */
    public HintDelivery(
            Hints hints,
            Holder holder,
            NodeId self,
            int loop,
            int loops,
            int batchSize,
            int timeoutMillis,
            HintLimits limits,
            BackgroundBudget backgroundBudget) {
        this.hints = hints;
        this.holder = holder;
        this.reassignment = new HintReassignment(hints, holder, loop, loops, backgroundBudget);
        this.expiry = new HintExpiry(hints, holder, reassignment, self, limits, loop, loops, backgroundBudget);
        this.self = self;
        this.loop = loop;
        this.loops = loops;
        this.batchSize = batchSize;
        this.timeoutMillis = timeoutMillis;
        this.backgroundBudget = backgroundBudget;
    }

    public void tick(ClusterState clusterState, Now now, Effects out) {
        for (DeliveryState owner : owners.values()) {
            if (owner.waiting > 0 && now.nanos() >= owner.timeoutNanos) {
                giveUp(owner, now);
            }
        }
        expiry.tick(clusterState);
        SortedMap<NodeId, Long> counts = hints.counts();
        if (counts.isEmpty()) {
            return;
        }
        if (deliveredLast) {
            reassignAll(counts, clusterState, now, out);
            deliverAll(counts, clusterState, now, out);
        } else {
            deliverAll(counts, clusterState, now, out);
            reassignAll(counts, clusterState, now, out);
        }
        // Expire hints last: those that were reassigned must be delivered first, or their number would keep growing.
        for (NodeId id : expiries.order(counts.keySet())) {
            if (expiry.check(id, clusterState, now, out)) {
                expiries.took(id);
            }
        }
    }

    private void deliverAll(SortedMap<NodeId, Long> counts, ClusterState clusterState, Now now, Effects out) {
        for (NodeId id : deliveries.order(counts.keySet())) {
            DeliveryState owner = owners.computeIfAbsent(id, o -> new DeliveryState(batchSize));
            if (!clusterState.view().isWritable(id)) {
                // Try at once when the owner is back.
                owner.backoffMillis = FIRST_BACKOFF_MILLIS;
                owner.nextNanos = now.nanos();
            } else if (!id.equals(self)) {
                if (owner.waiting == 0 && now.nanos() >= owner.nextNanos && backgroundBudget.isOpen(now.nanos())) {
                    deliver(id, owner, clusterState, now, out);
                }
            }
        }
    }

    private void reassignAll(SortedMap<NodeId, Long> counts, ClusterState clusterState, Now now, Effects out) {
        for (NodeId id : reassignments.order(counts.keySet())) {
            DeliveryState owner = owners.computeIfAbsent(id, o -> new DeliveryState(batchSize));
            if (now.nanos() >= owner.nextReassignmentNanos) {
                boolean more = reassignment.reassign(id, owner, batchSize, clusterState, now, out);
                owner.nextReassignmentNanos = now.nanos() + (more ? 0 : IDLE_MILLIS * NANOS_PER_MILLI);
                if (reassignment.tookTurn()) {
                    reassignments.took(id);
                    deliveredLast = false;
                }
            }
        }
    }

    private void deliver(NodeId id, DeliveryState owner, ClusterState clusterState, Now now, Effects out) {
        forgetLastBatch(owner);
        List<Hints.Hint> selected = nextBatch(id, owner, clusterState.view().topology());
        owner.nextNanos = selected.isEmpty() ? now.nanos() + IDLE_MILLIS * NANOS_PER_MILLI : now.nanos();
        owner.timeoutNanos = now.nanos() + timeoutMillis * NANOS_PER_MILLI;
        owner.failed = false;
        // A node that has left the ring must name the owner. Members accept no other writes from it.
        NodeId hintFor = clusterState.view().serves(self) ? null : id;
        long maxBytes = backgroundBudget.sliceBytes(MAX_BATCH_BYTES);
        int taken = 0;
        boolean skipped = false;
        long bytes = 0;
        for (Hints.Hint hint : selected) {
            if (bytes >= maxBytes) {
                // Begin the next batch behind this one, so that a hint that can't be written does not delay the others.
                owner.nextPartition = selected.get(taken - 1).partition() + loops;
                break;
            }
            taken++;
            boolean pointer = hint.state().isEmpty();
            VersionSet state = pointer ? holder.ownState(hint.partition(), hint.key()) : hint.state();
            if (state == null) {
                owner.failed = true;
            } else if (state.isEmpty() && mayRecover(hint.partition(), clusterState)) {
                skipped = true;
            } else if (state.isEmpty()) {
                // The hint points to a key of which this node has no state, so there is nothing to send.
                holder.drop(hint, out);
            } else {
                bytes += StateCodec.sizeHint(state);
                long digest = StateDigest.of(state);
                long messageId = out.nextId(RequestOrigin.HINTS);
                owner.sent.put(messageId, new DeliveryState.Sent(hint, pointer, digest));
                byId.put(messageId, owner);
                owner.waiting++;
                long promised = clusterState.purgeFences().promisedFence(hint.partition());
                out.send(id, new Message.ReplicaPut(messageId, hint.key(), state, hintFor, promised));
            }
        }
        if (taken > 0) {
            backgroundBudget.used(bytes, now.nanos());
            deliveries.took(id);
            deliveredLast = true;
        }
        owner.limit = taken < selected.size() ? taken : Math.min(batchSize, 2 * owner.limit);
        if (owner.waiting == 0 && owner.failed) {
            backOff(owner, now);
        } else if (skipped) {
            // The skipped hints wait for this node to be complete again, not for their owner. Continue behind them.
            owner.partition = owner.nextPartition;
            owner.nextNanos = now.nanos() + (owner.waiting == 0 ? IDLE_MILLIS * NANOS_PER_MILLI : 0);
        }
    }

    /** Whether a hint may point to data that this node has lost and will receive again when it is rebuilt. */
    private boolean mayRecover(int partition, ClusterState clusterState) {
        return holder.isIncomplete(partition)
                && clusterState.view().topology().settled().owns(self, partition);
    }

    /** Returns the next hints for an owner, from this loop's partitions in turn. */
    private List<Hints.Hint> nextBatch(NodeId id, DeliveryState owner, Topology topology) {
        int partitions = topology.settled().partitions();
        List<Hints.Hint> selected = new ArrayList<>(owner.limit);
        int partition = owner.partition < partitions ? Math.max(loop, owner.partition) : loop;
        owner.partition = partition;
        owner.nextPartition = partition;
        int partitionsOfLoop = (partitions - loop + loops - 1) / loops;
        long bytes = 0;
        for (int looked = 0;
                looked < partitionsOfLoop && selected.size() < owner.limit && bytes < MAX_BATCH_BYTES;
                looked++) {
            // With as many loops as partitions, the partition's number selects exactly its own hints.
            if (topology.owns(id, partition)) {
                List<Hints.Hint> some =
                        hints.next(id, partition, partitions, owner.limit - selected.size(), MAX_BATCH_BYTES - bytes);
                for (Hints.Hint hint : some) {
                    bytes += StateCodec.sizeHint(hint.state());
                }
                selected.addAll(some);
            }
            partition = partition + loops < partitions ? partition + loops : loop;
            owner.nextPartition = partition;
        }
        return selected;
    }

    private void forgetLastBatch(DeliveryState owner) {
        for (Long id : owner.sent.keySet()) {
            byId.remove(id);
        }
        owner.sent.clear();
    }

    public void replied(NodeId from, Message.KeyReply reply, ClusterState clusterState, Now now, Effects out) {
        DeliveryState.Sent sent = take(reply.id(), from);
        if (sent != null) {
            boolean delivered = reply instanceof Message.ReplicaPutReply stored && stored.status() == ReplicaStatus.OK;
            if (delivered) {
                out.count(MetricEvent.HINT_DELIVERED);
                reassignment.delivered(sent.hint(), sent.digest(), sent.pointer(), clusterState, out);
            }
            finishOne(sent.owner(), !delivered, now);
        }
    }

    public void undeliverable(NodeId to, long id, Now now) {
        DeliveryState.Sent sent = take(id, to);
        if (sent != null) {
            finishOne(sent.owner(), true, now);
        }
    }

    private DeliveryState.@Nullable Sent take(long id, NodeId node) {
        DeliveryState owner = byId.get(id);
        DeliveryState.Sent sent = owner == null ? null : owner.sent.get(id);
        if (owner == null || sent == null || !sent.owner().equals(node)) {
            return null;
        }
        byId.remove(id);
        return owner.sent.remove(id);
    }

    private void finishOne(NodeId id, boolean failed, Now now) {
        DeliveryState owner = owners.get(id);
        if (owner == null) {
            throw new IllegalStateException("no hint was ever sent to " + id);
        }
        if (owner.waiting == 0) {
            // The batch was given up before this reply.
            return;
        }
        owner.waiting--;
        owner.failed |= failed;
        if (owner.waiting == 0) {
            if (owner.failed) {
                backOff(owner, now);
            } else {
                owner.backoffMillis = FIRST_BACKOFF_MILLIS;
            }
        }
    }

    private static void giveUp(DeliveryState owner, Now now) {
        owner.waiting = 0;
        backOff(owner, now);
    }

    private static void backOff(DeliveryState owner, Now now) {
        owner.partition = owner.nextPartition;
        owner.nextNanos = now.nanos() + owner.backoffMillis * NANOS_PER_MILLI;
        owner.backoffMillis = Math.min(2 * owner.backoffMillis, MAX_BACKOFF_MILLIS);
    }
}
