package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.KeyLock;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.protocol.coordinator.BundleSizes;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.CoordinatorLimits;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.Proposer;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.coordinator.ReplicaSelector;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.RetryTimeout;
import dev.gramme.protocol.core.UnsentChanges;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's put at a node that does not coordinate it itself, usually because it does not own the key (DeCandia et al.
 * 2007, 4.5). This operation forwards the put to the best {@linkplain ReplicaSelector#coordinators candidate}, and
 * relays the outcome. If the candidate refuses or stays silent, the put goes to the best one that has not had it yet,
 * by the current view. That may be this node itself.
 *
 * <p>Two coordinators may both write the put. That is safe: their versions bear the same idempotency key and collapse
 * into one. So this node also tries the next candidate when a coordinator answers that the outcome is indeterminate.
 * The client hears "failed" only if no candidate can have written anything: each refused the put, or was never reached.
 *
 * <p>Requests for strong keys, even reads, are forwarded to their proposer in the same way. The records of one batch
 * are separate puts that must all reach the same coordinator.
 */
public final class ForwardedPut extends Operation {
    public static final PutOutcome.Failed UNREACHABLE =
            new PutOutcome.Failed(Failure.UNAVAILABLE, "no node that can coordinate the put can be reached");

    private final PutRequest request;
    private final PutCommand command;
    private final CoordinatorContext context;
    /** Candidates that have the put and have not answered. */
    private final List<NodeId> silent = new ArrayList<>(2);

    /** Candidates that were sent the put, and this node if it has tried to coordinate it. None is tried twice. */
    private final List<NodeId> tried = new ArrayList<>(2);

    /**
     * After this time a write to a strong key goes to no further candidate, because the key may have forgotten that it
     * has applied an earlier copy: see {@link Proposer#FRESH_MILLIS}. Other puts have no such limit.
     */
    private final long freshUntilNanos;

    /** Set by a refusal that {@linkplain #isFinal is final}. The silent candidates are still waited for. */
    private boolean hasFinalRefusal;

    /** When the next candidate is tried; {@link #NEVER} if there was none left to try. */
    private long retryNanos = NEVER;
    /** The client's answer if every candidate refuses or can't be reached. */
    private PutOutcome.Failed refusal;
    /** Set if a candidate may have written the put. It then takes precedence over any refusal. */
    private PutOutcome.@Nullable Indeterminate indeterminate;

    private boolean answered;

    private ForwardedPut(
            PutRequest request, PutOutcome.Failed refusal, EventContext event, CoordinatorContext context) {
        super(
                event.out().nextId(RequestOrigin.COORDINATOR),
                request.partition(),
                event.cluster().purgeFences().fence(request.partition()));
        this.freshUntilNanos = request.isStrong() && !request.isRead() ? event.nanosIn(Proposer.FRESH_MILLIS) : NEVER;
        this.request = request;
        this.command = (PutCommand) request.write();
        this.refusal = refusal;
        this.context = context;
    }

    /**
     * @param candidates best first; this node may be one of them
     * @param isRefusedHere whether this node has refused to coordinate the put
     * @param refusal the client's answer if no candidate can be reached
     */
    public static void start(
            PutRequest request,
            List<NodeId> candidates,
            boolean isRefusedHere,
            PutOutcome.Failed refusal,
            EventContext event,
            CoordinatorContext context) {
        ForwardedPut put = new ForwardedPut(request, refusal, event, context);
        if (isRefusedHere) {
            put.tried.add(context.self());
        }
        context.operations().add(put);
        put.tryNext(candidates, event);
        context.operations().stepped(put);
    }

    @Override
    public @Nullable Key onlyKey() {
        return request.replyTarget().getsOthersNext() ? null : request.key();
    }

    private void tryNext(EventContext event) {
        tryNext(ReplicaSelector.coordinators(request, event.cluster(), context.self()), event);
    }

    /**
     * Gives the put to the first candidate that has not had it and has room for another message. If there is none,
     * answers the client, unless a silent candidate may still reply.
     */
    private void tryNext(List<NodeId> candidates, EventContext event) {
        retryNanos = NEVER;

        for (NodeId candidate : candidates) {
            if (hasFinalRefusal || event.nanos() >= freshUntilNanos || tried.contains(candidate)) {
                continue;
            }
            if (candidate.equals(context.self())) {
                tried.add(candidate);
                PutOutcome.Failed refused = context.operations().startInPlaceOf(this, () -> startHere(event));
                if (refused == null) {
                    answered = true; // The new operation answers the client.
                    return;
                }
                refused(refused);
            } else if (context.latency().hasRoom(candidate)) {
                forward(candidate, event);
                return;
            }
        }
        if (silent.isEmpty()) {
            answer(indeterminate == null ? refusal : indeterminate, event);
        } else if (silent.stream().noneMatch(event.cluster().view()::mayAnswer)) {
            answerIndeterminate("no answer from " + silent + ", which can no longer be reached", event);
        }
    }

    /** Coordinates the put at this node. Returns null if it has begun; else why nothing was written. */
    private PutOutcome.@Nullable Failed startHere(EventContext event) {
        if (request.isStrong()) {
            // The flag tells the proposer that another owner may have applied the write already.
            return context.proposer().propose(request, !silent.isEmpty() || indeterminate != null, event, context);
        }
        // The table must not fill up between two records of a batch.
        return request.key().isRecord()
                ? context.operations().admitted(() -> PutOperation.start(request, event, context))
                : PutOperation.start(request, event, context);
    }

    /**
     * Returns how long to wait for a candidate before the next one is tried. An ordinary coordinator gets time to
     * replace a silent replica by a fallback. The proposer of a strong key has no fallbacks, and gets less. A read of a
     * strong key gets least, because any owner can answer it.
     */
    private long patienceMillis() {
        CoordinatorLimits limits = context.limits();
        if (request.isRead()) {
            return 3L * limits.hedgeCapMillis();
        }
        if (request.key().isRecord() && !request.isStrong()) {
            // The records of a batch must turn to the next coordinator together, whatever their sizes.
            return 3L * limits.replicaTimeoutMillis();
        }
        // A second coordinator would only get in the way of one that works on a large value.
        Bytes value = switch (command.action()) {
            case Action.Put put -> put.content().value();
            case Action.ItemChange item -> item.write();
            case Action.Patch patch -> patch.change();
            case Action.Repeatable other -> CommandCodec.contentOf(other).value();
        };
        return RetryTimeout.millis((request.isStrong() ? 1L : 3L) * limits.replicaTimeoutMillis(), value.size());
    }

    /**
     * Returns the time to add for other sites: the round trip to the candidate, and the candidate's own round trips to
     * the replicas. A proposer needs up to three: one to end the round in progress, and two for the next.
     */
    private long crossSiteMillis(NodeId candidate, Sites sites) {
        int roundTrips = request.isStrong() ? 3 : request.quorum() == Quorum.LOCAL ? 0 : 1;
        return sites.extraMillis(candidate) + (long) roundTrips * sites.roundTripMillis();
    }

    private void forward(NodeId candidate, EventContext event) {
        boolean isFirst = tried.size() == (tried.contains(context.self()) ? 1 : 0);
        event.out().count(isFirst ? MetricEvent.PUT_FORWARDED : MetricEvent.PUT_FORWARD_RETRIED);
        long leftMillis = Math.max(1, (request.deadlineNanos() - event.nanos()) / EventContext.NANOS_PER_MILLI);
        long crossSiteMillis = crossSiteMillis(candidate, event.cluster().sites());
        long underLoadMillis = context.latency().congestion().patienceMillis(event.nanos());
        // Wait longer under load, but leave half of the remaining time for the next candidate.
        long waitMillis = Math.min(leftMillis / 2, Math.max(patienceMillis(), underLoadMillis) + crossSiteMillis);
        // A strong write always waits for the round trips between sites, however short its timeout. Trying the next
        // candidate sooner would only make each owner a proposer, and stall other clients too.
        retryNanos = event.nanosIn(request.isStrong() ? Math.max(waitMillis, crossSiteMillis) : waitMillis);
        tried.add(candidate);
        silent.add(candidate);
        context.latency().sent(candidate);
        PutCommand rest = command.withTimeoutMillis((int) leftMillis);
        // The candidate does not carry out the put if it has restarted since (another boot id), or has purged
        // tombstones since the put began (a higher fence). In both cases a late copy could bring back a deleted value.
        long bootId = event.cluster().view().bootId(candidate);
        event.out().send(candidate, new Message.CoordinatePut(id, rest, fence, bootId), lastSendNanos());
    }

    /**
     * Returns when the message is dropped if it is still queued. A strong write must not wait there until its key has
     * forgotten an earlier copy. A {@code Repeatable} action is safe to apply twice, so it has only its deadline.
     */
    private long lastSendNanos() {
        return command.action() instanceof Action.Repeatable
                ? request.deadlineNanos()
                : Math.min(request.deadlineNanos(), freshUntilNanos);
    }

    /** A large put is still advancing at {@code node} or on the way there, so the next candidate is tried later. */
    @Override
    public void progressed(NodeId node, EventContext event) {
        if (silent.contains(node)) {
            long millis = Math.max(patienceMillis(), context.limits().replicaTimeoutMillis());
            retryNanos = Math.max(
                    retryNanos,
                    event.nanosIn(millis + crossSiteMillis(node, event.cluster().sites())));
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        if (answered || !silent.contains(from)) {
            return;
        }
        if (reply instanceof Message.Outdated) {
            String detail = from + " has purged tombstones since the put began: try again";
            refused(new PutOutcome.Failed(Failure.UNAVAILABLE, detail));
            failedAt(from, event);
        } else if (reply instanceof Message.CoordinatePutReply coordinated) {
            switch (coordinated.outcome()) {
                case PutOutcome.Written written
                when hasChangedSites(from, event) -> {
                    indeterminate = new PutOutcome.Indeterminate(
                            1,
                            request.needed(),
                            from + " is no longer in this node's site; retry with the same idempotency key");
                    failedAt(from, event);
                }
                case PutOutcome.Written written -> answer(written, event);
                case PutOutcome.Indeterminate unknown -> {
                    indeterminate = unknown;
                    failedAt(from, event);
                }
                // The key remembers the refusal, so no other proposer carries the put out.
                case PutOutcome.Failed failed
                when request.isStrong() && failed.failure().isSameEverywhere() -> answer(failed, event);
                case PutOutcome.Failed failed -> {
                    refused(failed);
                    failedAt(from, event);
                }
            }
        }
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        if (!answered && silent.contains(to)) {
            // The refusal of a node that has answered says more.
            if (refusal.equals(UNREACHABLE)) {
                refusal = new PutOutcome.Failed(Failure.UNAVAILABLE, to + " can't be reached");
            }
            failedAt(to, event);
        }
    }

    /** Whether a change of zones has overtaken a local put, so that it may have reached another site's quorum only. */
    private boolean hasChangedSites(NodeId coordinator, EventContext event) {
        Sites sites = event.cluster().sites();
        return request.quorum() == Quorum.LOCAL && sites.zones().containsKey(coordinator) && !sites.isNear(coordinator);
    }

    private void refused(PutOutcome.Failed failed) {
        refusal = failed;
        hasFinalRefusal |= isFinal(failed);
    }

    @Override
    public boolean isCoordinatedHere() {
        return false;
    }

    /**
     * Whether the client gets this refusal, and no other candidate is tried. That is so if the request itself is at
     * fault, and for three kinds of overload that another coordinator must not work around: {@link UnsentChanges#FULL},
     * {@link UnsentChanges#BEHIND} and {@link BundleSizes#FULL}.
     *
     * <p>On the wire, a refusal is only a {@link Failure} and a text, and these three share {@link Failure#OVERLOADED}
     * with ordinary overload. So they are recognised by comparison with the constants that their senders use. Their
     * texts are part of the wire format, and {@code FinalRefusalsTest} pins them.
     */
    public static boolean isFinal(PutOutcome.Failed refusal) {
        return refusal.failure().isSameEverywhere()
                || UnsentChanges.isBackpressure(refusal)
                || refusal.equals(BundleSizes.FULL);
    }

    /** {@code node} will not write the put any more: tries the next candidate, if there is time. */
    private void failedAt(NodeId node, EventContext event) {
        silent.remove(node);
        context.latency().ended(node);
        if (event.nanos() < request.deadlineNanos()) {
            tryNext(event);
        } else if (silent.isEmpty()) {
            answer(indeterminate == null ? refusal : indeterminate, event);
        }
    }

    /** Tries the next candidate at once if all silent ones are suspected or down, or if none was left before. */
    @Override
    public void viewChanged(EventContext event) {
        boolean hasRunOutOfCandidates = retryNanos == NEVER;
        if (!answered
                && (hasRunOutOfCandidates
                        || silent.stream().noneMatch(event.cluster().view()::isReadable))) {
            tryNext(event);
        }
    }

    @Override
    public void wake(EventContext event) {
        if (answered) {
            return;
        }
        if (event.nanos() >= request.deadlineNanos()) {
            event.out().count(MetricEvent.REQUEST_TIMED_OUT);
            answerIndeterminate("no answer from " + silent + " before the deadline", event);
        } else if (event.nanos() >= retryNanos) {
            tryNext(event);
        }
    }

    private void answerIndeterminate(String why, EventContext event) {
        event.out().count(MetricEvent.PUT_INDETERMINATE);
        String detail = why + "; retry with the same idempotency key";
        answer(new PutOutcome.Indeterminate(0, request.needed(), detail), event);
    }

    private void answer(PutOutcome outcome, EventContext event) {
        answered = true;
        if (outcome instanceof PutOutcome.Failed failed) {
            request.refuse(failed, context.local(), event);
        } else {
            request.answer(outcome, event);
        }
    }

    @Override
    public void describeWait(Wait.Observer observer) {
        KeyLock lock = request.isStrong() ? observer.knownLock(command.key()) : null;
        boolean isLockedOut = lock != null
                && !(command.action() instanceof Action.Lock own
                        && own.attempt().equals(lock.attempt()));
        observer.waits(command.key(), isLockedOut ? Wait.LOCK : Wait.forSilent(silent.stream(), context.self()));
    }

    @Override
    public long wakeNanos() {
        return Math.min(retryNanos, request.deadlineNanos());
    }

    @Override
    public boolean isFinished() {
        return answered;
    }

    @Override
    public void release() {
        for (NodeId node : silent) {
            context.latency().ended(node);
        }
        silent.clear();
    }
}
