package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.put.WriteAttempt.State;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.hedge.Backlog;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.hedge.RetryTimeout;
import dev.gramme.protocol.core.replica.WriteResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.StateDelta;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the {@linkplain WriteAttempt attempts} of one {@link PutOperation}. It sends the key's new state to
 * another node, or stores it here as a hint, and sets the time after which a silent node counts as late, so that the
 * put turns to a fallback. It also reports the messages in flight and their delays to the loop's {@code PeerLatency}.
 *
 * <p>Of a large document, or of large siblings, an owner first gets only a delta. Hints and repeated requests have the
 * whole state.
 */
final class VersionSender {
    /**
     * An answered put extends its wait for a slow replica only if its state is at most this large, because its memory
     * is no longer counted once the client has its answer.
     */
    private static final Knob MAX_LINGERING_BYTES = new Knob("state of a lingering put", 4 << 10, 32);

    private final PutOperation put;
    private final Key key;
    private final VersionSet state;
    private final @Nullable StateDelta delta;
    private final long replacedDigest;
    private final long strictRing;
    private final CoordinatorContext context;
    private final NodeId self;
    private Message.@Nullable ReplicaPut lastMessage;
    /** Whether the fastest replica's delay has been recorded. */
    private boolean isMeasured;

    /** @param strictRing for a strict quorum, the version of the newest ring that the owners are from; else 0 */
    VersionSender(PutOperation put, Key key, WriteResult.Written version, long strictRing, CoordinatorContext context) {
        this.put = put;
        this.key = key;
        this.state = version.state();
        // A replica must store the records of a batch together. It might be able to apply only some of their deltas, so
        // they are sent whole.
        this.delta = context.bundleSizes().mayBeInBatch(key) ? null : version.delta();
        this.replacedDigest = version.replacedDigest();
        this.strictRing = strictRing;
        this.context = context;
        this.self = context.self();
    }

    /**
     * Carries out a planned attempt. An attempt at this node is a hint, and is {@code REFUSED} at once if that can't be
     * written. All others become {@code WAITING}.
     *
     * @param isFirstAtNode whether this is the put's first attempt at that node
     */
    void ask(WriteAttempt attempt, boolean isFirstAtNode, EventContext event) {
        if (attempt.node.equals(self)) {
            attempt.writeId = keepHint(attempt.owner, event);
            attempt.state = attempt.writeId == null ? State.REFUSED : State.WAITING;
            if (attempt.writeId != null) {
                event.out().await(attempt.writeId, put);
            }
            return;
        }
        if (attempt.isHint) {
            boolean isOwner = event.cluster().owns(attempt.node, put.partition);
            event.out().count(isOwner ? MetricEvent.OWNER_ASKED_AS_FALLBACK : MetricEvent.FALLBACK_ASKED);
        }
        // A further request to the same node has an id of its own, so that the replies can be told apart.
        attempt.id = isFirstAtNode ? put.id : context.operations().furtherId(put, event);
        startTimer(attempt, event);
        send(attempt, State.WAITING, event);
    }

    /**
     * Sets when the node is late: after the replica timeout, which grows with the state's size and with the load. The
     * records of a batch must go to a fallback together, so their sizes do not count.
     */
    void startTimer(WriteAttempt attempt, EventContext event) {
        int millis = context.limits().replicaTimeoutMillis()
                + event.cluster().sites().extraMillis(attempt.node);
        long idleMillis = RetryTimeout.millis(millis, key.isRecord() ? 0 : StateCodec.sizeHint(state));
        // Wait longer under load, but leave half of the remaining time for a fallback.
        long halfLeftMillis = (put.deadlineNanos() - event.nanos()) / EventContext.NANOS_PER_MILLI / 2;
        long underLoadMillis = Math.min(
                halfLeftMillis, context.hedging().usual(RequestKind.STORE).underLoadMillis(event.nanos()));
        attempt.dueNanos = event.nanosIn(Math.max(idleMillis, underLoadMillis));
    }

    /**
     * Gives up on a silent node, so that the plan looks for a fallback, unless all of those are just as slow. A put
     * that lacks its quorum shortly before the deadline asks even those.
     */
    void timedOut(WriteAttempt attempt, WritePlan plan, boolean isAnswered, EventContext event) {
        if (isAnswered && extendTimer(attempt, event)) {
            return;
        }
        long heededUntilNanos =
                isAnswered ? Operation.NEVER : Backlog.heededUntilNanos(attempt.sentNanos, put.deadlineNanos());
        if (plan.findsFallback(
                        event.cluster().view(),
                        node -> context.isJustAsSlow(node, RequestKind.STORE, attempt.sentNanos, event))
                || event.nanos() >= heededUntilNanos) {
            attempt.state = State.LATE;
        } else {
            startTimer(attempt, event);
            attempt.dueNanos = Math.min(attempt.dueNanos, heededUntilNanos);
        }
    }

    /**
     * Gives more time to a node that lags behind the quorum, but keeps storing writes. It will store this one too, so a
     * hint would only make it take the same write twice. Returns false if the node is late even by its own recent
     * latency.
     */
    private boolean extendTimer(WriteAttempt attempt, EventContext event) {
        if (key.isRecord() || StateCodec.sizeHint(state) > event.knob(MAX_LINGERING_BYTES)) {
            return false;
        }
        long millis = context.latency().writesOf(attempt.node).underLoadMillis(event.nanos());
        attempt.dueNanos = attempt.sentNanos + millis * EventContext.NANOS_PER_MILLI;
        return attempt.dueNanos > event.nanos();
    }

    /**
     * Stores a hint at this node. Returns the id with which to wait until it is durable; null if nothing was written.
     */
    @Nullable
    WriteId keepHint(NodeId owner, EventContext event) {
        return context.local().keepHint(put.partition, key, owner, state, put.isInOwnReplica(), put.fence, event);
    }

    /** Sends the state, and moves the attempt to {@code next}. Equal messages are reused, to be encoded only once. */
    void send(WriteAttempt attempt, State next, EventContext event) {
        // This node may be leaving the cluster. Members that have ended the ring change accept only hints from it, so
        // it marks even an owner's own replica as a hint for that owner.
        boolean isLeaving =
                !event.cluster().view().topology().latest().members().containsKey(self);
        NodeId hintFor = attempt.isHint || isLeaving ? attempt.owner : null;
        attempt.isDelta = delta != null && hintFor == null && takesDelta(attempt);
        Message.ReplicaPut message = lastMessage;
        if (message == null
                || message.id() != attempt.id
                || (message.delta() != null) != attempt.isDelta
                || !Objects.equals(message.hintFor(), hintFor)) {
            message = attempt.isDelta
                    ? new Message.ReplicaPut(
                            attempt.id, key, VersionSet.EMPTY, /* hintFor= */ null, put.fence, strictRing, delta)
                    : new Message.ReplicaPut(
                            attempt.id, key, state, hintFor, put.fence, strictRing, /* delta= */ null, replacedDigest);
            lastMessage = message;
        }
        attempt.state = next;
        attempt.sentNanos = event.nanos();
        context.latency().sent(attempt.node, RequestKind.STORE, event.nanos());
        event.out().send(attempt.node, message, put.deadlineNanos());
    }

    /**
     * Only the first request is a delta, and not to a node that lacked the base of the last: see {@code MissedBases}.
     */
    private boolean takesDelta(WriteAttempt attempt) {
        return attempt.state == State.PLANNED && !context.missedBases().remove(attempt.node, key);
    }

    /** Sends the whole state to a node that could not apply the delta, unless its answer is a duplicate. */
    void sendWhole(WriteAttempt attempt, EventContext event) {
        if (attempt.isDelta && attempt.isInFlight()) {
            context.missedBases().add(attempt.node, key);
            context.latency().ended(attempt.node, RequestKind.STORE);
            startTimer(attempt, event);
            send(attempt, attempt.state, event);
        }
    }

    /** Records the result of a request to another node. A duplicate {@code NOT_YET} does not postpone the retry. */
    void settle(WriteAttempt attempt, State result, EventContext event) {
        if (attempt.isInFlight()) {
            context.latency().ended(attempt.node, RequestKind.STORE);
            if (result == State.NOT_YET) {
                attempt.scheduleRetry(event);
            } else if (result == State.STORED) {
                measure(attempt, event);
            }
        }
        attempt.state = result;
    }

    private void measure(WriteAttempt attempt, EventContext event) {
        long farNanos = event.cluster().sites().extraMillis(attempt.node) * EventContext.NANOS_PER_MILLI;
        long waitedNanos = event.nanos() - attempt.sentNanos - farNanos;
        context.latency().writesOf(attempt.node).measured(waitedNanos, event.nanos());
        // Only the fastest replica counts as usual, or one sick node would stretch the timeouts for all.
        if (!isMeasured) {
            isMeasured = true;
            context.hedging().usual(RequestKind.STORE).measured(waitedNanos, event.nanos());
        }
    }
}
