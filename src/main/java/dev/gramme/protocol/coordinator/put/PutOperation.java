package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CommandRequest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.coordinator.QuorumRules;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.coordinator.put.WriteAttempt.State;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.replica.WriteResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One put at the node that coordinates it (DeCandia et al. 2007, 4.5 and 4.6).
 *
 * <ol>
 *   <li>{@link WritePlan} chooses the nodes: the owners, and a fallback for each one that is down. If fewer than W can
 *       be asked, the put fails and nothing is written.
 *   <li>This node creates the new version, and writes it to its own replica.
 *   <li>{@link VersionSender} sends the key's new state to the other nodes. Each request is a {@link WriteAttempt}.
 *   <li>Each reply, timeout or change of the view updates some attempts. The plan then says which further nodes to ask,
 *       and {@link PutDecision} whether the client can have its answer.
 * </ol>
 *
 * <p>The operation outlives its answer: it ends at the deadline, or as soon as each owner has the version or some node
 * keeps a hint for it. If the put lacks its quorum because nodes refuse this node's purge fence, a
 * {@link ForwardedCommand} tries other coordinators before the client is answered.
 *
 * <p>An attempt is {@code PLANNED} until it is sent, and then {@code WAITING}. It ends as {@code STORED}, as
 * {@code REFUSED}, or as {@code FORMER_OWNER} if a ring change has made its replica unnecessary. In two further states
 * the plan no longer relies on it and looks for a fallback, although it may still succeed:
 *
 * <ul>
 *   <li>{@code LATE}: the request is in flight without a timer, because it has timed out, its node is suspected or
 *       down, or it is a retry.
 *   <li>{@code NOT_YET}: the node can't take the version or can't be reached for the moment. The request is repeated
 *       after a backoff, unless the client has its answer by then.
 * </ul>
 *
 * <p>All methods run on the key's data loop, one at a time. Each event must end with
 * {@code operations().stepped(this)}, which sets the timer or removes the finished operation. The caller does that for
 * the callbacks of {@link Operation}; {@link #begin} and {@link #persisted} must do it themselves.
 */
public final class PutOperation extends Operation implements WriteWaiter {
    private final PutRequest request;
    private final WritePlan plan;

    /** The plan's own list, not a copy. {@code plan.update} appends to it, so never call that while iterating. */
    private final List<WriteAttempt> attempts;

    private final WriteResult.Written version;
    private final CoordinatorContext context;
    private final NodeId self;
    private final VersionSender sender;
    private final PutDecision decision;

    private boolean isOwnWriteDurable;

    /** All records of the put's batch; empty if it came alone. */
    private final List<Key> batch;

    /** Whether a node has refused the state because it has promised or purged under a higher fence. */
    private boolean isOutdated;

    /**
     * Whether this node has owned the key ever since it wrote the version. If it became an owner later, it wrote the
     * version only as a hint; if it was no owner for a while, it may have dropped the partition.
     */
    private boolean isInOwnReplica;

    private boolean isAnswered;
    private boolean isPastDeadline;

    private PutOperation(
            PutRequest request,
            WritePlan plan,
            WriteResult.Written version,
            EventContext event,
            CoordinatorContext context) {
        super(event.nextId(request.key().bucket()), request.partition(), version.fence());
        this.request = request;
        this.plan = plan;
        this.attempts = plan.attempts();
        this.version = version;
        this.context = context;
        this.self = context.self();
        this.isInOwnReplica = event.cluster().owns(self, partition);
        // A strict put names the ring whose owners it counts, so that a replica with a newer ring can refuse it. A
        // sloppy put sends 0, which skips that check.
        long strictRing =
                request.isStrict() ? event.cluster().view().topology().latest().version() : 0;
        this.sender = new VersionSender(this, request.key(), version, strictRing, context);
        this.decision = new PutDecision(plan, version, self);
        this.batch = context.local().batchOf(request.key());
    }

    /**
     * Writes the version here and sends it to the other nodes, unless this node can't coordinate the put.
     *
     * @return null if the operation has begun; else why nothing was written
     */
    public static PutOutcome.@Nullable Failed start(
            PutRequest request, EventContext event, CoordinatorContext context) {
        NodeId self = context.self();
        ClusterView view = event.cluster().view();
        BucketProperties bucket = event.cluster().bucket(request.key().bucket());
        WritePlan plan = new WritePlan(
                request.partition(),
                ring -> QuorumRules.ofPut(request.write().options(), bucket, ring),
                request.quorum(),
                SecondReplica.of(request.quorum(), bucket, view),
                self,
                request.routing(view),
                context.latency());
        PutOutcome.Failed refusal = Admission.refusal(request, event, context);
        // During a ring change, the old and the new owners each need their own W. Both numbers describe the set that
        // falls short: how many nodes can be asked for it, and how many it needs.
        if (refusal == null && plan.tooFewNodes() instanceof Integer reachable) {
            refusal = Admission.tooFewNodes(request, reachable, plan.neededByLaggingSet(), event, context);
        } else if (refusal == null && plan.findsNoSecondReplica()) {
            refusal = Admission.noSecondReplica(event);
        }
        if (refusal != null) {
            return refusal;
        }
        // The puts of one batch hold their states in memory at the same time, so their total size is limited.
        if (!context.bundleSizes().hasRoomFor(request.key())) {
            event.out().count(MetricEvent.REQUEST_REFUSED_OVERLOADED);
            return PutOutcome.BATCH_FULL;
        }
        context.bundleSizes().replacing(request.partition(), request.key(), context.local(), event.cluster());
        // The owners for which this node keeps a hint. These hints go into the same write as the version.
        List<NodeId> hints = new ArrayList<>(0);
        for (WriteAttempt attempt : plan.attempts()) {
            if (attempt.isHint && attempt.node.equals(self)) {
                hints.add(attempt.owner);
            }
        }
        // A coordinator that does not own the key stores the version itself as the first of its hints.
        NodeId hintFor = view.topology().owns(self, request.partition()) ? null : hints.removeFirst();
        return switch (context.local().write(request.write(), request.partition(), hintFor, hints, event)) {
            case WriteResult.Refused refused -> new PutOutcome.Failed(refused.failure(), refused.detail());
            case WriteResult.Written version -> {
                event.out()
                        .count(hintFor == null ? MetricEvent.PUT_COORDINATED : MetricEvent.PUT_COORDINATED_BY_FALLBACK);
                new PutOperation(request, plan, version, event, context).begin(event);
                yield null;
            }
        };
    }

    private void begin(EventContext event) {
        if (version.siblings() > 1) {
            event.out().count(MetricEvent.PUT_MADE_SIBLINGS);
        }
        context.ownWrites().sent(event.nanos());
        event.out().await(version.writeId(), this);
        // If this put changes a document without reading it first, later such changes now queue up behind it.
        context.sharedVersions().written(request);
        context.bundleSizes().written(request.write(), version.state());
        context.operations().add(this);
        context.hedging().earn();
        for (WriteAttempt attempt : attempts) {
            if (attempt.node.equals(self)) {
                // The write in start() has covered this attempt, so persisted() settles it.
                attempt.writeId = version.writeId();
                attempt.state = State.WAITING;
                attempt.dueNanos = event.nanosIn(context.limits().replicaTimeoutMillis());
            } else {
                // A node may be asked once for each owner. Only its first request can use this operation's id.
                sender.ask(attempt, attempt == plan.firstAt(attempt.node), event);
            }
        }
        context.operations().stepped(this);
    }

    /**
     * Brings the plan up to date, asks the nodes that it adds, and answers the client if the put is decided. It plans
     * again if an attempt is refused at once, which happens when this node can't write a hint.
     */
    private void step(EventContext event) {
        boolean isAnyRefused = true;
        while (isAnyRefused) {
            isAnyRefused = false;
            plan.update(request.routing(event.cluster().view()));
            for (int i = 0; i < attempts.size(); i++) {
                WriteAttempt attempt = attempts.get(i);
                if (attempt.state == State.PLANNED) {
                    sender.ask(attempt, attempt == plan.firstAt(attempt.node), event);
                    isAnyRefused |= attempt.state == State.REFUSED;
                }
            }
        }
        answerIfDecided(event);
    }

    /** Called when a write of this node, the version or a later hint, is durable. */
    @Override
    public void persisted(WriteId writeId, EventContext event) {
        // A hint may wait for the same write, which is then reported twice. It leaves the backlog once.
        if (writeId.equals(version.writeId()) && !isOwnWriteDurable) {
            isOwnWriteDurable = true;
            context.ownWrites().ended();
        }
        // A hint may be just a reference to this node's own replica. The log is ordered, so that is durable too.
        for (WriteAttempt attempt : attempts) {
            if (writeId.equals(attempt.writeId)) {
                attempt.state = State.STORED;
            }
        }
        answerIfDecided(event);
        context.operations().stepped(this);
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        for (int i = 0; i < attempts.size(); i++) {
            WriteAttempt attempt = attempts.get(i);
            if (attempt.id != reply.id() || !attempt.node.equals(from) || attempt.isOver()) {
                continue;
            }
            if (reply instanceof Message.ReplicaPutReply put && put.status() == ReplicaStatus.LACKS_BASE) {
                sender.sendWhole(attempt, event);
            } else {
                sender.settle(attempt, resultOf(reply, attempt, event), event);
                isOutdated |= reply instanceof Message.Outdated && attempt.state == State.REFUSED;
            }
        }
        step(event);
    }

    private State resultOf(Message.KeyReply reply, WriteAttempt attempt, EventContext event) {
        return switch (reply) {
            case Message.ReplicaPutReply put when put.status() == ReplicaStatus.OK -> State.STORED;
            // During a ring change, the node may simply be ahead of this one or behind it.
            case Message.ReplicaPutReply put
            when put.status() == ReplicaStatus.NOT_OWNER ->
                NonOwner.resultOf(
                        attempt, plan.quorums(), event.cluster().view().topology(), partition);
            // Replicas refuse writes from before a purge. If the fence under which this put began is at least the
            // replica's current and last purged one, the put is not too old. The replica is then a new owner that
            // refuses writes until it has learned which tombstones were purged, usually within 50 ms.
            case Message.Outdated outdated
            when fence.isAtLeast(PurgeFence.max(outdated.fence(), outdated.purgedFence())) -> State.NOT_YET;
            default -> State.REFUSED;
        };
    }

    /**
     * A large request is still on its way to {@code node}, so its timer restarts. So does that of a forwarding node.
     */
    @Override
    public void progressed(NodeId node, EventContext event) {
        for (WriteAttempt attempt : attempts) {
            if (attempt.node.equals(node) && attempt.state == State.WAITING) {
                sender.startTimer(attempt, event);
            }
        }
        if (!isAnswered) {
            request.replyTarget().progressed(event);
        }
    }

    boolean isInOwnReplica() {
        return isInOwnReplica;
    }

    long deadlineNanos() {
        return request.deadlineNanos();
    }

    /** Nothing was sent. The connection may be missing or its queue full for a moment only. */
    @Override
    public void undeliverable(NodeId to, EventContext event) {
        for (WriteAttempt attempt : attempts) {
            if (attempt.node.equals(to) && attempt.isInFlight()) {
                sender.settle(attempt, State.NOT_YET, event);
            }
        }
        step(event);
    }

    @Override
    public void viewChanged(EventContext event) {
        ClusterView view = event.cluster().view();
        Topology topology = view.topology();
        plan.ringChanged(topology);
        isInOwnReplica &= topology.owns(self, partition);
        for (WriteAttempt attempt : attempts) {
            if (attempt.isOver() || attempt.node.equals(self)) {
                continue;
            }
            // A ring change has ended or was withdrawn, and the node owns the key no more. It may have left and never
            // answer, so act as if it had said so itself.
            if (!attempt.isHint && !topology.owns(attempt.node, partition)) {
                sender.settle(attempt, NonOwner.resultOf(attempt, plan.quorums(), topology, partition), event);
            } else if (attempt.state == State.WAITING && !plan.isWorthWaitingFor(attempt.node, view)) {
                attempt.state = State.LATE;
            }
        }
        step(event);
    }

    @Override
    public void wake(EventContext event) {
        if (event.nanos() >= request.deadlineNanos()) {
            endAtDeadline(event);
            return;
        }
        for (WriteAttempt attempt : attempts) {
            if (event.nanos() < dueNanos(attempt)) {
                continue;
            }
            if (attempt.node.equals(self)) {
                ownWriteIsOverdue(attempt);
            } else if (attempt.state == State.WAITING) {
                sender.timedOut(attempt, plan, isAnswered, event);
            } else if (context.latency().hasRoom(attempt.node)) {
                // The attempt is NOT_YET. Its retry is LATE from the start, so that the plan does not rely on it.
                event.out().count(MetricEvent.PUT_ASKED_AGAIN);
                sender.send(attempt, State.LATE, event);
            } else {
                attempt.scheduleRetry(event);
            }
        }
        step(event);
    }

    /** If the disk has filled since the put was admitted, the write may wait long, so a fallback takes its place. */
    private void ownWriteIsOverdue(WriteAttempt attempt) {
        attempt.dueNanos = NEVER;
        if (!context.local().takesDeletes()) {
            attempt.state = State.LATE;
        }
    }

    /**
     * Stops waiting. The plan has relied on the attempts that are still {@code WAITING}, so this node now keeps a hint
     * for each of their owners.
     */
    private void endAtDeadline(EventContext event) {
        isPastDeadline = true;
        for (WriteAttempt attempt : attempts) {
            if (attempt.state == State.WAITING && !attempt.node.equals(self) && !attempt.owner.equals(self)) {
                sender.keepHint(attempt.owner, event);
            }
        }
        if (!isAnswered) {
            event.out().count(MetricEvent.REQUEST_TIMED_OUT);
            answer(decision.indeterminate(), event);
        }
    }

    private void answerIfDecided(EventContext event) {
        if (isAnswered) {
            return;
        }
        if (decision.outcome(event.cluster().view()) instanceof PutOutcome outcome) {
            answer(outcome, event);
        } else if (forwardable() != null && plan.tooFewNodes() != null) {
            // Only late nodes could still complete the quorum. Another coordinator does not need them.
            answer(decision.indeterminate(), event);
        }
    }

    /**
     * Returns the put as another coordinator would get it, if a node has refused this one's fence; otherwise null. A
     * renewal and shared changes can't be forwarded. The records of a batch can only in a step that they take together,
     * in which the next coordinator has room for all or for none.
     */
    private @Nullable CommandRequest forwardable() {
        return isOutdated && (batch.size() <= 1 || context.bundleSizes().mayBeInBatch(request.key()))
                ? request.asCommand()
                : null;
    }

    private void answer(PutOutcome outcome, EventContext event) {
        if (outcome instanceof PutOutcome.Indeterminate) {
            event.out().count(MetricEvent.PUT_INDETERMINATE);
        }
        isAnswered = true;
        if (outcome instanceof PutOutcome.Indeterminate && forwardable() instanceof CommandRequest command) {
            // The state includes what this node held, so it can't be sent under a higher fence. The command can, and
            // this node stores the version that another coordinator makes of it.
            context.local().batchBegins(batch);
            ForwardedCommand.failedHere(command, outcome, fence, event, context);
        } else {
            request.answer(ReturnedDocument.addTo(outcome, request.write(), version.state()), event);
        }
        // Start the changes of the same document that have queued up behind this put.
        context.sharedVersions().beginWaiting(request, event, context);
    }

    /** Returns when the attempt becomes late or is repeated. After the client's answer, nothing is repeated. */
    private long dueNanos(WriteAttempt attempt) {
        return attempt.state == State.WAITING || (attempt.state == State.NOT_YET && !isAnswered)
                ? attempt.dueNanos
                : NEVER;
    }

    @Override
    public void describeWait(Wait.Observer observer) {
        Stream<NodeId> silent =
                attempts.stream().filter(attempt -> !attempt.isOver()).map(attempt -> attempt.node);
        observer.waits(request.key(), Wait.forSilent(silent, self));
    }

    @Override
    public long wakeNanos() {
        long nanos = request.deadlineNanos();
        for (int i = 0; i < attempts.size(); i++) {
            nanos = Math.min(nanos, dueNanos(attempts.get(i)));
        }
        return nanos;
    }

    @Override
    public Key onlyKey() {
        return request.key();
    }

    /**
     * Whether {@link #persisted} may block on the disk, in which case it must not run on an event loop thread. That is
     * so if the answer starts queued changes of the document, because they read its state.
     */
    @Override
    public boolean mayWaitForDisk() {
        return context.sharedVersions().isAnyWaitingFor(request);
    }

    @Override
    public boolean isAnswered() {
        return isAnswered;
    }

    @Override
    public boolean isFinished() {
        return isPastDeadline || (isAnswered && !plan.isAnyWaitedFor());
    }

    /** Takes the unanswered requests off the count of messages in flight, which limits further ones to each node. */
    @Override
    public void release() {
        for (WriteAttempt attempt : attempts) {
            if (attempt.isInFlight() && !attempt.node.equals(self)) {
                context.latency().ended(attempt.node, RequestKind.STORE);
            }
        }
    }
}
