package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.coordinator.CommandRequest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends a {@link ForwardedCommand} to candidates, and knows which of them have it and which may still get it. */
final class ForwardCandidates {
    private final Operation put;
    private final CommandRequest request;
    private final ForwardRules rules;
    private final CoordinatorContext context;
    /** Decided once, when the put begins: only then does it show whether it is part of a batch. */
    private final boolean isHedgeable;

    private final List<ForwardAttempt> silent = new ArrayList<>(2);

    /** Candidates that were sent the put, and this node if it has tried to coordinate it. */
    private final List<NodeId> tried = new ArrayList<>(2);

    /** Candidates that may be tried again: they handed the put back, failed with its outline, or used another ring. */
    private final List<NodeId> declined = new ArrayList<>(0);

    /** Candidates that have refused a strong command as non-owners, and will get it again after a pause. */
    private final List<NodeId> inOtherRing = new ArrayList<>(0);

    /** Dates the messages. It may be above the fence of an operation that continues a failed attempt at this node. */
    private final PurgeFence fence;

    private boolean hasSent;
    private boolean triesNoMore;
    private boolean mayHaveActed;

    ForwardCandidates(Operation put, CommandRequest request, EventContext event, CoordinatorContext context) {
        this.put = put;
        this.request = request;
        this.rules = ForwardRules.of(request, context.limits());
        this.context = context;
        this.isHedgeable = Offers.suit(request, event.cluster(), context);
        this.fence = event.cluster().purgeFences().forwardingFence(request.partition());
    }

    boolean hasSent() {
        return hasSent;
    }

    boolean isHedgeable() {
        return isHedgeable;
    }

    /** Returns the attempts that are not answered yet, the oldest first. */
    List<ForwardAttempt> silent() {
        return silent;
    }

    Stream<NodeId> silentNodes() {
        return silent.stream().map(attempt -> attempt.node);
    }

    @Nullable
    ForwardAttempt attemptAt(NodeId node) {
        for (ForwardAttempt attempt : silent) {
            if (attempt.node.equals(node)) {
                return attempt;
            }
        }
        return null;
    }

    void stopWaitingFor(ForwardAttempt attempt) {
        silent.remove(attempt);
        context.latency().ended(attempt.node, attempt.kind);
        context.latency().addProposedBytes(attempt.node, -rules.proposedBytes());
    }

    /** Notes that a candidate has answered with an unknown outcome. */
    void mayHaveActed() {
        mayHaveActed = true;
    }

    void triedHere() {
        tried.add(context.self());
    }

    void declined(NodeId node) {
        tried.remove(node);
        declined.add(node);
    }

    /** Notes why a candidate has not carried the put out. */
    void failed(NodeId node, String detail) {
        if (request.isStrong() && context.proposer().isRefusalOfNonOwner(detail, node)) {
            inOtherRing.add(node);
        }
    }

    boolean isAnyInOtherRing() {
        return !triesNoMore && !inOtherRing.isEmpty();
    }

    void readmitThoseInOtherRing() {
        inOtherRing.forEach(this::declined);
        inOtherRing.clear();
    }

    /** A candidate has given a refusal that no other may work around. The silent ones are still waited for. */
    void tryNoMore() {
        triesNoMore = true;
    }

    boolean mayTry(NodeId candidate, EventContext event) {
        // This node's disk is slow, and another owner still has the command. Proposing here would end the wait for that
        // owner, which is likely to finish first.
        if (request.isStrong()
                && candidate.equals(context.self())
                && !silent.isEmpty()
                && context.hedging().isSlow(candidate, event.nanos())) {
            return false;
        }
        return !triesNoMore
                && !tried.contains(candidate)
                && (candidate.equals(context.self()) || context.latency().hasRoom(candidate));
    }

    /** Sorts the list, and returns it. */
    List<NodeId> healthyOwnersFirst(List<NodeId> nodes, EventContext event) {
        nodes.sort(Comparator.comparing(node -> !isHealthyOwner(node, event)));
        return nodes;
    }

    /**
     * Whether the node is fit for a hedge: an owner that holds the key, is up, and has shown no sign
     * of a slow disk.
     */
    boolean isHealthyOwner(NodeId node, EventContext event) {
        ClusterView view = event.cluster().view();
        return view.topology().settled().owns(node, put.partition)
                && view.isWritable(node)
                && !declined.contains(node)
                && !(node.equals(context.self()) && context.ownDisk().isBypassed(request.key(), event.cluster()));
    }

    /** Returns the put for the next coordinator, which says whether an earlier one may have written it. */
    CommandRequest nextDuplicate(EventContext event) {
        return (mayHaveActed || !silent.isEmpty()) && isRemembered(event)
                ? request.with(as(RequestOptions.Duplicate.FURTHER))
                : request;
    }

    /**
     * Sends a reminder if the put was written by one coordinator while a later attempt is still unanswered. That
     * attempt's version may turn up much later, so the winner must make the key remember the write. No reply is
     * awaited.
     */
    void remind(ForwardAttempt winner, EventContext event) {
        if (!silent.isEmpty() && silent.getFirst().sentNanos > winner.sentNanos && isRemembered(event)) {
            long id = event.nextId(request.key().bucket());
            long bootId = event.cluster().view().bootId(winner.node);
            event.out()
                    .send(
                            winner.node,
                            new Message.CoordinatePut(id, as(RequestOptions.Duplicate.REMINDER), fence, bootId));
        }
    }

    /** Whether the key can be told to remember this write. A strong key remembers its recent writes anyway. */
    private boolean isRemembered(EventContext event) {
        return !request.isStrong() && event.cluster().remembersResentWrites(request.key());
    }

    private KeyCommand as(RequestOptions.Duplicate duplicate) {
        return request.command().withOptions(request.options().withDuplicate(duplicate));
    }

    ForwardAttempt send(NodeId candidate, EventContext event) {
        // A candidate that has declined the put before would drop a message with the same id as a duplicate.
        boolean isRepeated = declined.contains(candidate);
        long id = isRepeated ? context.operations().furtherId(put, event) : put.id;
        ForwardAttempt attempt = new ForwardAttempt(candidate, id, rules, request.deadlineNanos(), event, context);
        ClusterView view = event.cluster().view();
        // If many strong writes are in flight to this proposer, they may delay even its report of progress. A hedge
        // would then make a second proposer, and the two would outbid each other with whole states. So make no offer.
        boolean isInBurst = request.isStrong()
                && context.latency().addProposedBytes(candidate, rules.proposedBytes()) > Offers.MAX_HEDGED_BYTES;
        boolean isOffer = isHedgeable && !isInBurst && !isRepeated;
        long offerEndMillis = isOffer ? attempt.offer(event) : 0;
        KeyCommand duplicate = outlinedFor(candidate, nextDuplicate(event).command(), view);
        attempt.isOutline = duplicate instanceof PutCommand change
                && change.mode() instanceof WriteMode.AfterRead read
                && read.isOutline();
        hasSent = true;
        tried.add(candidate);
        silent.add(attempt);
        context.latency().sent(candidate, attempt.kind, event.nanos());

        long leftMillis = Math.max(1, (request.deadlineNanos() - event.nanos()) / EventContext.NANOS_PER_MILLI);
        KeyCommand rest = duplicate.withOptions(duplicate.options().withTimeoutMillis((int) leftMillis));

        // The candidate does not carry out the put if it has restarted since (another boot id), or has purged
        // tombstones since the put began (a higher fence). In both cases a late duplicate could bring back a deleted
        // value.
        Message message = new Message.CoordinatePut(id, rest, fence, view.bootId(candidate), offerEndMillis);
        event.out().send(candidate, message, request.deadlineNanos());
        return attempt;
    }

    /**
     * Leaves the large document that a change has read out of the command, if the first candidate is an owner, which
     * normally has it. An owner that is behind refuses, and the next candidate gets the whole document. The records of
     * a batch are always sent whole, because the owner might refuse only some of them. So is a read that lacks what the
     * client has seen: only this owner may have that, and the next one would then tell the client to read again.
     * Neither test for the first candidate suffices alone: one that declines is removed from {@link #tried}, and a try
     * at this node sends nothing.
     */
    private KeyCommand outlinedFor(NodeId candidate, KeyCommand command, ClusterView view) {
        return command instanceof PutCommand change
                        && change.mode() instanceof WriteMode.AfterRead read
                        && StateDeltas.isLarge(read.state())
                        && read.state().siblings().stream()
                                .allMatch(one -> one.content().isOfDocument())
                        && read.state().context().covers(change.seen())
                        && !hasSent
                        && tried.isEmpty()
                        && !context.bundleSizes().mayBeInBatch(request.key())
                        && view.topology().settled().owns(candidate, put.partition)
                ? change.withMode(read.outline())
                : command;
    }
}
