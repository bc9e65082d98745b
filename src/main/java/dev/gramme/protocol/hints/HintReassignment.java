package dev.gramme.protocol.hints;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.report.MetricEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to a hint that its owner has received or no longer needs. Normally the hint is dropped. If the
 * owner is giving the partition away, the node that takes its place may have copied the key before the hint arrived, so
 * the hint goes on to that node. A hint for a node that owns the partition in neither the current nor the proposed ring
 * goes to all nodes that do.
 *
 * <p>A hint with an empty state is a <i>pointer</i> to this node's own replica of the key.
 */
final class HintReassignment {
    private final HintContext context;
    private boolean tookTurn;

    HintReassignment(HintContext context) {
        this.context = context;
    }

    /** Whether the last call of {@link #reassign} took a turn of background work. */
    boolean tookTurn() {
        return tookTurn;
    }

    /**
     * Returns the nodes that must receive the hint next, once {@code owner} has it or no longer owns the partition. If
     * the list is empty, the hint can be dropped. Null means that no owner is known, and the hint must stay.
     */
    static @Nullable List<NodeId> recipients(Topology topology, int partition, NodeId owner) {
        if (!topology.owns(owner, partition)) {
            List<NodeId> owners = topology.owners(partition);
            return owners.isEmpty() ? null : owners;
        }
        return topology.successors(partition, owner);
    }

    /**
     * Ends a hint whose owner has stored the state durably. If the hint was rewritten in the meantime, it stays and is
     * delivered again.
     *
     * @param sent digest of the state that was sent
     * @param pointer whether the hint pointed to this node's own state at that time
     */
    void delivered(Hints.Hint hint, long sent, boolean pointer, EventContext event) {
        VersionSet newest;
        try {
            newest = context.hints().read(hint.partition(), hint.key(), hint.owner());
        } catch (UnreadableException e) {
            // The hint stays, and is delivered again when it can be read.
            return;
        }
        // The hint may have been dropped since it was sent, or a later put may have changed it or the replica that it
        // points to. The owner lacks that put, so the hint must then stay.
        if (newest == null || newest.isEmpty() != pointer) {
            return;
        }
        VersionSet held = pointer ? context.holder().ownState(hint.partition(), hint.key()) : newest;
        if (held == null || StateDigest.of(held) != sent) {
            return;
        }
        List<NodeId> recipients = recipients(event.cluster().view().topology(), hint.partition(), hint.owner());
        if (recipients == null) {
            return;
        }
        Hints.Hint latest = new Hints.Hint(hint.partition(), hint.key(), hint.owner(), newest);
        if (recipients.isEmpty()) {
            if (context.holder().drop(latest, event)) {
                forget(newest);
            }
        } else if (context.holder().reassign(latest, recipients, event)) {
            event.out().count(MetricEvent.HINT_MOVED);
            forget(newest);
        }
    }

    /**
     * Reassigns hints for {@code owner} in partitions that it owns by neither ring: at most {@code limit} hints, or a
     * slice of background work. After a node has left, these can be many at once. Returns whether there may be more.
     *
     * @param state has the partition to go on with, so that hints that can't be written delay no others
     */
    boolean reassign(NodeId owner, DeliveryState state, int limit, EventContext event) {
        Topology topology = event.cluster().view().topology();
        int partitions = topology.settled().partitions();
        int maxBytes = context.budget().sliceBytes(HintDelivery.MAX_BATCH_BYTES);
        LoopPartitions loopPartitions = context.loopPartitions();
        boolean isAdmitted = false;
        tookTurn = false;
        int reassigned = 0;
        long bytes = 0;
        for (int looked = loopPartitions.first();
                looked < partitions && reassigned < limit && bytes < maxBytes;
                looked = loopPartitions.after(looked)) {
            int p = state.reassignPartition < partitions
                    ? Math.max(loopPartitions.first(), state.reassignPartition)
                    : loopPartitions.first();
            state.reassignPartition = loopPartitions.after(p);
            List<NodeId> recipients = topology.owns(owner, p) ? null : recipients(topology, p, owner);
            // Peek at one hint, to see whether the partition has any.
            if (recipients != null
                    && !context.hints()
                            .next(owner, p, /* limit= */ 1, /* maxBytes= */ 1)
                            .isEmpty()) {
                // Ask the budget only now. Otherwise each search that finds no hint would use up a turn.
                if (!isAdmitted && !context.budget().isOpen(event.nanos())) {
                    state.reassignPartition = p;
                    return true;
                }
                isAdmitted = true;
                long costOfKey = (long) BackgroundBudget.KEY_COST_BYTES * recipients.size();
                int most = Math.clamp((maxBytes - bytes) / costOfKey, 1, limit - reassigned);
                List<Hints.Hint> next = context.hints().next(owner, p, most, (maxBytes - bytes) / recipients.size());
                // Count what was read even if it could not be written. Otherwise a full disk would make this loop read
                // all hints over and over.
                for (Hints.Hint hint : next) {
                    bytes += costOfKey + (long) recipients.size() * StateCodec.sizeHint(hint.state());
                }
                reassigned += reassign(next, recipients, event);
            }
        }
        if (isAdmitted) {
            context.budget().used(bytes, event.nanos());
            tookTurn = true;
        }
        return reassigned == limit || bytes >= maxBytes;
    }

    private int reassign(List<Hints.Hint> next, List<NodeId> recipients, EventContext event) {
        int reassigned = 0;
        for (Hints.Hint hint : next) {
            if (context.holder().reassign(hint, recipients, event)) {
                event.out().count(MetricEvent.HINT_HANDED_ON);
                forget(hint.state());
                reassigned++;
            }
        }
        return reassigned;
    }

    /**
     * Notes that a hint was dropped. An actor may create versions of a key only while this node holds all of its
     * earlier ones. So if the current hint actor has created versions in this hint, the node switches to a new actor.
     */
    void forget(VersionSet hint) {
        if (hint.context().counterOf(context.holder().hintActor()) > 0) {
            context.holder().renewHintActor();
        }
    }
}
