package dev.gramme.protocol.hints;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.report.MetricEvent;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Ends the hints for an owner that stays away, when they exceed the size or the age of {@link HintLimits}.
 *
 * <p>The owner will receive these writes anyway: when it is back, it compares its Merkle trees with those of all other
 * owners. But a hint may be one of the W copies that an acknowledgement counted, and another owner may not have the
 * state. So the hint is dropped in the same atomic write that creates hints for all other owners of the key, and only
 * while these are all up. Each of them then has the state soon. An empty hint, which only points to this node's own
 * replica of the key, holds no data, and is just dropped.
 *
 * <p>No hint expires while its owner is up. Hints do expire during a ring change, which may wait for that very owner.
 * They then go to the other owners of both rings, and so do empty hints, because this node's replica may be dropped
 * when the change completes or is cancelled.
 *
 * <p>Background work is throttled, so hints expire in turns of one slice each. Busy clients add hints faster than that.
 * An eighth above the size limit, expiry and the delivery of the new hints therefore <em>hurry</em>: they ignore the
 * throttle, and take larger turns. Delivery to a node hurries only for as many bytes as hurried expiry has passed to
 * it, so hints that can't expire cause no hurry. Not thread-safe.
 */
final class HintExpiry {
    /** The most hints that expire in one turn. The turn ends earlier after a slice of background work. */
    static final Knob HINTS_PER_TURN = new Knob("hints expired in a turn", 16, 1);

    private static final Knob HINTS_PER_HURRIED_TURN = new Knob("hints expired in a hurried turn", 128, 2);

    /** The share of the size limit by which hints must exceed it for a hurry. */
    private static final int HURRY_SHARE = 8;

    /** How long a hurry outlasts its cause. */
    private static final int HURRY_MILLIS = 250;

    /** Hurried expiry waits for a node that has yet to receive this much, because each expired hint becomes several. */
    private static final int MAX_UNDELIVERED_BYTES = 1 << 20;

    /**
     * The pause between two turns once hints are too old. In the meantime, many writes of a key become one hint, which
     * expires once.
     */
    static final int PAUSE_MILLIS = 10_000;

    /** A node outside the ring ends its hints when their owner has been away for this time. */
    static final int OUTSIDE_MILLIS = 10_000;

    /** The absence of an owner, since hints began to wait for it. */
    private static final class Absence {
        final long sinceNanos;

        /** When the limits are checked next. */
        long nextNanos = Long.MIN_VALUE;

        long hurriedUntilNanos = Long.MIN_VALUE;
        boolean limitReached;

        Absence(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    private final HintContext context;
    private final HintReassignment reassignment;
    private final HintLimits limits;
    private final SortedMap<NodeId, Absence> absences = new TreeMap<>();
    /** By recipient, the bytes that hurried expiry has passed on, less those delivered since. */
    private final SortedMap<NodeId, Long> undelivered = new TreeMap<>();

    HintExpiry(HintContext context, HintReassignment reassignment, HintLimits limits) {
        this.context = context;
        this.reassignment = reassignment;
        this.limits = limits;
    }

    /** Ends the absence of owners that are back. Call this in each tick, before {@link #check}. */
    void tick(Set<NodeId> withHints, EventContext event) {
        undelivered.keySet().retainAll(withHints);
        absences.keySet().removeIf(owner -> event.cluster().view().isWritable(owner));
    }

    /** Whether the delivery to this node must not wait for the throttle. */
    boolean isHurried(NodeId recipient) {
        return undelivered.containsKey(recipient);
    }

    void delivered(NodeId recipient, long bytes) {
        undelivered.computeIfPresent(recipient, (same, left) -> left > bytes ? left - bytes : null);
    }

    /** This loop has no hints left for the node. They may have been merged or dropped instead of delivered. */
    void drained(NodeId recipient) {
        undelivered.remove(recipient);
    }

    /** Ends hints for {@code owner} if they exceed a limit. Returns whether that took a turn of background work. */
    boolean check(NodeId owner, EventContext event) {
        if (owner.equals(context.self()) || event.cluster().view().isWritable(owner)) {
            return false;
        }
        Absence absence = absences.computeIfAbsent(owner, o -> new Absence(event.nanos()));
        if (event.nanos() < absence.nextNanos) {
            return false;
        }
        long absentMillis = (event.nanos() - absence.sinceNanos) / EventContext.NANOS_PER_MILLI;
        boolean isOld = absentMillis >= limits.ageMillis();
        long excessBytes = context.hints().bytes(owner) - limits.bytesPerOwner();
        boolean isLimitReached = isOld || excessBytes > 0;
        if (isLimitReached && !absence.limitReached) {
            event.out().count(MetricEvent.HINT_BOUND_MET);
        }
        absence.limitReached = isLimitReached;
        // A node outside the ring may stop or join again soon, so it passes its hints to the other owners without
        // waiting for a limit. It still waits OUTSIDE_MILLIS, so that one missed ping does not cost an owner its hints,
        // and keeps them until a ring change that excludes it has ended. A member expires hints only while its own disk
        // takes writes, because an expired hint becomes several new ones.
        boolean isOutside = !event.cluster().view().serves(context.self());
        boolean mayExpire = isOutside
                ? !event.cluster().view().topology().isInTransition(context.self())
                : event.cluster().view().isWritable(context.self());
        if (mayExpire && excessBytes > limits.bytesPerOwner() / HURRY_SHARE) {
            absence.hurriedUntilNanos = event.nanosIn(HURRY_MILLIS);
        }
        boolean isHurried = event.nanos() < absence.hurriedUntilNanos;
        if (!mayExpire || !(isLimitReached || isOutside && absentMillis >= OUTSIDE_MILLIS)) {
            absence.nextNanos = event.nanosIn(HintDelivery.IDLE_MILLIS);
        } else if (isHurried || context.budget().isOpen(event.nanos())) {
            if (!expire(owner, isHurried, event)) {
                absence.nextNanos = event.nanosIn(isOld && !isHurried ? PAUSE_MILLIS : HintDelivery.IDLE_MILLIS);
            }
            return true;
        }
        return false;
    }

    /**
     * Ends some hints. Returns whether there may be more. If a hint of a partition can't be ended now, its other hints
     * wait for a later turn.
     */
    private boolean expire(NodeId owner, boolean isHurried, EventContext event) {
        Topology topology = event.cluster().view().topology();
        int partitions = topology.settled().partitions();
        int maxBytes =
                isHurried ? HintDelivery.MAX_BATCH_BYTES : context.budget().sliceBytes(HintDelivery.MAX_BATCH_BYTES);
        int maxHints = isHurried ? event.knob(HINTS_PER_HURRIED_TURN) : event.knob(HINTS_PER_TURN);
        int expired = 0;
        long readBytes = 0;
        long sentBytes = 0;
        LoopPartitions loopPartitions = context.loopPartitions();
        for (int p = loopPartitions.first();
                p < partitions && expired < maxHints && readBytes < maxBytes;
                p = loopPartitions.after(p)) {
            List<NodeId> others = others(topology, p, owner);
            if (!others.isEmpty() && others.stream().allMatch(other -> isUp(other, event) && hasRoom(other))) {
                // A pointer can just be dropped if this node owns the key and no ring change may take its replica away.
                boolean keepsCopy =
                        others.contains(context.self()) && topology.quorums(p).size() == 1;
                long room = maxBytes - readBytes;
                for (Hints.Hint hint : context.hints().next(owner, p, maxHints - expired, room)) {
                    boolean isDropped = hint.state().isEmpty() && keepsCopy;
                    long bytes = StateCodec.sizeHint(isDropped ? hint.state() : stateOf(hint));
                    if (!(isDropped
                            ? context.holder().drop(hint, event)
                            : context.holder().reassign(hint, others, event))) {
                        break;
                    }
                    reassignment.forget(hint.state());
                    event.out().count(MetricEvent.HINT_RETIRED);
                    if (isHurried && !isDropped) {
                        others.stream()
                                .filter(other -> !other.equals(context.self()))
                                .forEach(other -> undelivered.merge(other, bytes, Long::sum));
                    }
                    expired++;
                    readBytes += bytes;
                    sentBytes += bytes * others.size();
                    if (readBytes >= maxBytes) {
                        break;
                    }
                }
            }
        }
        if (!isHurried) {
            context.budget().used(sentBytes, event.nanos());
        }
        return expired == maxHints || readBytes >= maxBytes;
    }

    private boolean hasRoom(NodeId recipient) {
        return undelivered.getOrDefault(recipient, 0L) < MAX_UNDELIVERED_BYTES;
    }

    private boolean isUp(NodeId node, EventContext event) {
        return node.equals(context.self()) || event.cluster().view().isWritable(node);
    }

    /**
     * Returns the nodes that get an expired hint. There are none if {@code owner} is no owner, because its hints are
     * reassigned anyway, or if either ring would be left without the write.
     */
    private static List<NodeId> others(Topology topology, int partition, NodeId owner) {
        // In a ring change, the absent owner may be taking another node's place. A hint that is delivered to that node
        // is passed on to its successor, the absent owner, and would expire again without end. So leave that node out.
        List<NodeId> others = topology.owners(partition).stream()
                .filter(other -> !other.equals(owner)
                        && !topology.successors(partition, other).contains(owner))
                .toList();
        boolean reachesBothRings =
                topology.quorums(partition).stream().noneMatch(owners -> Collections.disjoint(owners, others));
        return reachesBothRings && topology.owns(owner, partition) ? others : List.of();
    }

    private VersionSet stateOf(Hints.Hint hint) {
        return hint.state().isEmpty()
                        && context.holder().ownState(hint.partition(), hint.key()) instanceof VersionSet own
                ? own
                : hint.state();
    }
}
