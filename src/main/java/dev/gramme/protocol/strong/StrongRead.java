package dev.gramme.protocol.strong;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.coordinator.CommandRequest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.GetRequest;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.ReplicaSelector;
import dev.gramme.protocol.coordinator.ReplyTarget;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.coordinator.put.ForwardedCommand;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.hedge.Hedging;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A linearizable read of a strong key that writes nothing. An owner reads its own state, and sends a digest of it,
 * ballots included, to enough other owners for a majority ({@link VoteRequest.Look}). If a majority holds the same
 * state, and has promised nothing beyond it, that state is decided, and is the answer.
 *
 * <p>Otherwise a write may be in flight, and the proposer runs a full {@link Round} for the read, as for a write that
 * changes nothing.
 *
 * <p>A publisher reads a key's unsent changes in the same way, with an {@link Action.Trim} that removes nothing.
 */
final class StrongRead extends Operation {
    private final CommandRequest request;
    private final LocalProposer proposer;
    private final Acceptor acceptor;
    private final CoordinatorContext context;
    private final Majority majority;
    /** The other owners that were not asked yet, best first. */
    private final List<NodeId> candidates;

    /** The owners that were asked and have not answered. This node is among them until its own state is durable. */
    private final List<NodeId> waiting = new ArrayList<>(3);

    private final List<NodeId> agreeing = new ArrayList<>(3);
    /** This node's actor when the read began. */
    private final long actor;

    private final long beganNanos;
    private final long giveUpNanos;
    /** This node's state, which is the answer if a majority agrees; empty once {@link #changes} holds the answer. */
    private VersionSet own = VersionSet.EMPTY;

    /** Null unless a publisher reads the unsent changes. */
    private UnsentChanges.@Nullable Oldest changes;

    /** 0 until the own state is read. A Look with 0 returns the state, and any other only compares it. */
    private long ownDigest;

    private long hedgeNanos;

    /** When another owner was last asked. */
    private long askedNanos;

    /** Whether an owner has reported another state, has abstained, or could not be reached. */
    private boolean hasDissent;
    /** Whether this read has reported a silent owner as slow, which it does only once. */
    private boolean isOvertaken;

    private boolean over;

    private StrongRead(CommandRequest request, LocalProposer proposer, EventContext event, CoordinatorContext context) {
        super(request.key(), request.partition(), event);
        ClusterView view = event.cluster().view();
        this.request = request;
        this.proposer = proposer;
        this.acceptor = proposer.acceptor();
        this.context = context;
        this.majority = Majority.of(view, partition);
        this.candidates = ReplicaSelector.replicas(
                view.forReads(partition), context.self(), /* strict= */ true, context.latency());
        ReplicaSelector.moveSlowOwnersBack(
                candidates,
                partition,
                event.cluster(),
                node -> context.hedging().isSlow(node, event.nanos()));
        ReplicaSelector.orderBySite(candidates, partition, event.cluster());
        // During a ring change, the majority also needs owners that ordinary reads do not ask.
        for (NodeId owner : majority.owners()) {
            if (!candidates.contains(owner) && view.mayAnswer(owner)) {
                candidates.add(owner);
            }
        }
        candidates.remove(context.self());
        this.actor = acceptor.actor();
        this.beganNanos = event.nanos();
        this.giveUpNanos = Math.min(
                request.deadlineNanos(),
                event.nanosIn(
                        context.limits().replicaTimeoutMillis() + view.sites().roundTripMillis()));
    }

    /** Begins a client's read: here if that is possible, and otherwise at the proposer. */
    static void start(
            GetRequest.Requester requester,
            GetCommand command,
            LocalProposer proposer,
            EventContext event,
            CoordinatorContext context) {
        event.out().count(MetricEvent.GET_COORDINATED);

        CommandRequest request = CommandRequest.of(new ReplyTarget.Reader(requester), command, event);
        // A read here needs this node's own state, so with a slow disk another owner answers sooner.
        boolean isSlowHere = context.hedging().isSlow(context.self(), event.nanos())
                || context.ownDisk().isBypassed(command.key(), event.cluster());
        if (isSlowHere || !look(request, proposer, event, context)) {
            Coordinator.route(request, event, context);
        }
    }

    /**
     * Returns whether the read has begun here. That needs an owner that could propose, although its disk may be full.
     */
    static boolean look(
            CommandRequest request, LocalProposer proposer, EventContext event, CoordinatorContext context) {
        ClusterView view = event.cluster().view();
        if (context.operations().isFull()
                || !view.isCurrent()
                || proposer.refusalIfLost(request) != null
                || !view.topology().settled().owns(context.self(), request.partition())) {
            return false;
        }
        StrongRead read = new StrongRead(request, proposer, event, context);
        if (!read.readOwnState(event)) {
            return false;
        }
        context.operations().add(read);
        context.hedging().earn();
        if (request.replyTarget() instanceof ReplyTarget.Peer peer
                && view.topology().settled().owns(peer.node(), request.partition())) {
            read.askAll(event);
        }
        read.advance(event);
        read.armHedge(event);
        read.candidates.forEach(context.latency()::skipped);
        context.operations().stepped(read);
        return true;
    }

    /**
     * Reads this node's state, and returns whether it may be the answer. It can't if this node abstains, has promised a
     * higher ballot than it has accepted, or holds a value that has expired or has yet to be adopted.
     */
    private boolean readOwnState(EventContext event) {
        NodeId self = context.self();
        Acceptor.CastVote cast = acceptor.vote(self, lookRequest(), event);
        own = cast.vote().state();
        if (!cast.vote().isGranted() || proposer.versionAtRest(own, event.now().wallMillis()) == null) {
            return false;
        }
        ownDigest = StateDigest.of(own);
        if (request.action() instanceof Action.Trim trim && !findChanges(trim, event)) {
            return false;
        }
        WriteId writeId = cast.writeId();
        if (writeId == null) {
            agreeing.add(self);
        } else {
            waiting.add(self);
            event.out().await(writeId, (ended, at) -> {
                answered(self, /* agrees= */ true, at);
                context.operations().stepped(this);
            });
        }
        return true;
    }

    /**
     * Picks the unsent changes for a publisher, and returns false if the read needs a round. After the answer, the
     * owners stop telling the publisher about this key, so none of them may hold a later proposal with further changes.
     * Only the node that proposed last (that <em>leads</em>) can rule this out. Any other proposer must first get
     * promises from a majority, which this read would notice, but the leader can propose again without.
     */
    private boolean findChanges(Action.Trim trim, EventContext event) {
        UnsentChanges unsent =
                new UnsentChanges(own, event.cluster().bucket(request.key().bucket()));
        // If a stream has begun or ended since the state was written, its changes now have another encoding. The owners
        // must first agree on that in a round.
        if (!acceptor.leads(own) || !unsent.encode().equals(Register.of(own).changes())) {
            return false;
        }
        changes = unsent.oldest(StrongKeyMachine.versionOf(own), trim.maxBytes());
        // A publisher reads many keys at once, and reserves memory only for the changes that it is shown.
        own = VersionSet.EMPTY;
        return true;
    }

    private VoteRequest lookRequest() {
        return new VoteRequest.Look(id, request.key(), majority.ring(), ownDigest);
    }

    @Override
    public @Nullable Key onlyKey() {
        return request.replyTarget().getsOthersNext() ? null : request.key();
    }

    /** Answers if it can. Otherwise asks so many owners that it may, or gives the read to the proposer. */
    private void advance(EventContext event) {
        while (!candidates.isEmpty() && !mayAgree()) {
            askNext(event);
        }
        // Too few owners can still agree, or this node has a new actor and so may have lost the state that it compared.
        // Either way, only a round can answer.
        if (!mayAgree() || actor != acceptor.actor()) {
            fallBackToRound(event);
        } else if (agreeing.contains(context.self()) && majority.isReachedBy(agreeing::contains)) {
            over = true;
            request.answer(
                    changes == null
                            ? StrongKeyMachine.found(own, context.self(), agreeing.size())
                            : StrongKeyMachine.found(changes, context.self(), agreeing.size()),
                    event);
        }
    }

    /** Whether a majority that includes this node would agree, if all owners that are still awaited did. */
    private boolean mayAgree() {
        Predicate<NodeId> may = owner -> agreeing.contains(owner) || waiting.contains(owner);
        return may.test(context.self()) && majority.isReachedBy(may);
    }

    /**
     * Another owner has tried this read, or could not, so some owner probably disagrees or is slow. Finding that out
     * again one owner at a time would take a round trip for each, and might leave no time for the round.
     */
    private void askAll(EventContext event) {
        // The timer allows for the distance of the owner that was asked last.
        candidates.sort(Comparator.comparingInt(event.cluster().sites()::extraMillis));
        while (!candidates.isEmpty()) {
            askNext(event);
        }
    }

    private void askNext(EventContext event) {
        NodeId owner = candidates.removeFirst();
        waiting.add(owner);
        askedNanos = event.nanos();
        event.out().send(owner, lookRequest());
    }

    private void fallBackToRound(EventContext event) {
        over = true;
        event.out().count(MetricEvent.STRONG_READ_UNSETTLED);
        // The command takes the place of this operation.
        context.operations().stepped(this);
        // A get that began here is routed to the key's proposer. Any other read has reached its proposer already.
        if (request.replyTarget() instanceof ReplyTarget.Reader) {
            Coordinator.route(request, event, context);
        } else {
            PutOutcome.Failed refusal = proposer.proposeInRound(request, /* mayHaveActed= */ false, event, context);
            if (refusal != null) {
                ForwardedCommand.failedHere(request, refusal, fence, event, context);
            }
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        if (reply instanceof Vote vote && waiting.contains(from)) {
            context.latency().measured(from, event.nanos() - beganNanos);
            context.hedging()
                    .answered(RequestKind.READ, from, from.equals(waiting.getLast()) ? askedNanos : beganNanos, event);
            answered(from, majority.counts(from, vote) && vote.unchanged(), event);
        }
    }

    private void answered(NodeId owner, boolean agrees, EventContext event) {
        if (!over && waiting.remove(owner)) {
            hasDissent |= !agrees;
            if (agrees) {
                agreeing.add(owner);
            }
            advance(event);
        }
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        answered(to, /* agrees= */ false, event);
    }

    @Override
    public void viewChanged(EventContext event) {
        for (NodeId owner : List.copyOf(waiting)) {
            if (!event.cluster().view().mayAnswer(owner)) {
                answered(owner, /* agrees= */ false, event);
            }
        }
    }

    /** Asks another owner if one is slow, and the proposer if all are. */
    @Override
    public void wake(EventContext event) {
        if (over || event.nanos() < wakeNanos()) {
            return;
        }
        if (event.nanos() >= giveUpNanos) {
            fallBackToRound(event);
            return;
        }
        NodeId silent = waiting.getLast();
        boolean isOverdue = event.nanos() - beganNanos >= Hedging.MIN_HEDGE_DELAY_NANOS;
        if (isOverdue && (hasDissent || silent.equals(context.self())) && !isOvertaken) {
            // The read is stuck on one silent owner, because the others disagree or because it is this node. On a busy
            // key that happens to many reads, whose hedges would use up the budget. So count the owner as overtaken:
            // once it is known to be slow, hedges past it are free.
            isOvertaken = true;
            context.hedging().overtaken(silent, event.nanos());
        }
        // If this node's own state is not durable yet, further owners can't help, because the majority must include
        // this node. So a get that began here is handed to another owner.
        if (silent.equals(context.self())) {
            if (isOverdue && request.replyTarget() instanceof ReplyTarget.Reader && mayHedge(silent, event)) {
                over = true;
                ForwardedCommand.takeOver(request, event, context);
            }
        } else if (!candidates.isEmpty()) {
            if (mayHedge(silent, event)) {
                context.latency().measured(silent, event.nanos() - askedNanos);
                askNext(event);
            }
        } else if (isOverdue && hasDissent && mayHedge(silent, event)) {
            // The owners that answer disagree, which a round settles without the silent one.
            fallBackToRound(event);
        }
        armHedge(event);
    }

    /** After half of its time the read needs no budget, because a short deadline would end it before it gives up. */
    private boolean mayHedge(NodeId silent, EventContext event) {
        boolean isHalfOver = event.nanos() - beganNanos >= request.deadlineNanos() - event.nanos();
        boolean isAllowed = isHalfOver || context.hedging().mayHedge(silent, beganNanos, event.nanos());
        if (isAllowed) {
            event.out().count(MetricEvent.GET_HEDGED);
        }
        return isAllowed;
    }

    private void armHedge(EventContext event) {
        int farMillis = waiting.isEmpty() ? 0 : event.cluster().sites().extraMillis(waiting.getLast());
        hedgeNanos = event.nanosIn(farMillis)
                + context.hedging()
                        .hedgeDelayNanos(RequestKind.READ, context.limits().hedgeCapMillis());
    }

    @Override
    public void describeWait(Wait.Observer observer) {
        observer.waits(request.key(), Wait.forSilent(waiting.stream(), context.self()));
    }

    @Override
    public long wakeNanos() {
        return Math.min(hedgeNanos, giveUpNanos);
    }

    @Override
    public boolean isFinished() {
        return over;
    }
}
