package dev.gramme.protocol.strong;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One round of CASPaxos: applies the commands that wait for a strong key at this node, and gets a majority of the
 * owners to accept the key's whole next state.
 *
 * <p>A {@link Poll} is <em>won</em> when a majority has granted it, and <em>outbid</em> if an owner has promised a
 * higher ballot. This node's own {@link Acceptor} always votes first. A round has these steps:
 *
 * <ol>
 *   <li>Prepare: ask the owners for their promises and states. This is left out if this node made the last proposal,
 *       whose promises still hold, and also has a {@linkplain HistoryLeases lease}.
 *   <li>Accept: carry out the waiting commands on the latest of those states, and ask the owners to accept the result.
 *       Of a large state, only a delta is sent. An owner that lacks its base says so, and gets the whole state.
 *   <li>Answer the clients. Commands that have come in the meantime get the next round.
 * </ol>
 *
 * <p>If it is outbid, or too few owners can vote, the round pauses and begins again. It never blocks: it is called back
 * with each vote ({@link #replied}) and timer ({@link #wake}), and {@link #advance} chooses the next step.
 */
final class Round extends Operation {
    static final int MAX_COMMANDS = 256;

    private enum Phase {
        /** Before the first poll, or between two. */
        PAUSED,
        /** Waits for a majority of promises. */
        PREPARING,
        /** Waits until a majority has accepted the proposal. */
        ACCEPTING,
        /** The clients have their answers, but some owners may yet report that they could not apply the delta. */
        LINGERING,
        ENDED
    }

    private final Key key;
    private final LocalProposer proposer;
    private final Acceptor acceptor;
    private final CoordinatorContext context;
    /**
     * The commands of this round, in the order in which they came. The first {@code outcomes.size()} are in the
     * proposal, and the others wait for the next round. This is the list that the constructor was given, not a copy.
     */
    private final List<StrongCommand> commands;

    /**
     * The answer for each command of the proposal, at the same index. Clients get it only once a majority has accepted.
     */
    private final List<PutOutcome> outcomes = new ArrayList<>();

    private final RoundTimers timers;

    /**
     * The owners that had not voted when the round was decided, and were sent only a delta. If one turns out to lack
     * the base, {@link LaggingOwners} sends it the whole state.
     */
    private final List<NodeId> lateOwners = new ArrayList<>();

    private Phase phase = Phase.PAUSED;

    /** Null unless the round is preparing or accepting. */
    private @Nullable Poll poll;

    /** The highest ballot by which this round, or an undecided one just before it, was outbid. */
    private Ballot highest;

    /** The ballot of the latest poll. */
    private Ballot lastBallot = Ballot.NONE;

    private long pollOpenedNanos;

    Round(
            List<StrongCommand> commands,
            Ballot highest,
            LocalProposer proposer,
            EventContext event,
            CoordinatorContext context) {
        super(commands.getFirst().request().key(), commands.getFirst().partition, event);
        this.key = commands.getFirst().request().key();
        this.commands = commands;
        this.highest = highest;
        this.proposer = proposer;
        this.acceptor = proposer.acceptor();
        this.context = context;
        this.timers = new RoundTimers(
                context.limits().replicaTimeoutMillis(),
                proposer.voteLatency(),
                context.hedging().usual(RequestKind.VOTE));
    }

    /** Lets commands wait for the next proposal. An owner that has refused this poll may be able to serve them. */
    void add(List<StrongCommand> further, EventContext event) {
        commands.addAll(further);
        if (poll != null && !further.isEmpty()) {
            poll.repeatToRefusing(lastDeadlineNanos(), event);
        }
    }

    /** Tells the caller which state the next vote may need from disk; null if an answer may lead to other keys too. */
    @Override
    public @Nullable Key onlyKey() {
        return commands.stream().anyMatch(StrongCommand::mayLeadToOtherKeys) ? null : key;
    }

    /**
     * Makes a new attempt, starting from the state that this node holds. The outcomes of an earlier attempt are
     * computed anew. Even if its proposal was accepted after all, no write acts twice, because the state remembers its
     * recent requests.
     */
    void begin(EventContext event) {
        closePoll(Phase.PAUSED);
        outcomes.clear();
        timers.cancel();
        if (!Acceptor.isFloor(highest)) {
            // Another proposer has outbid this one, perhaps because a sender gave up waiting and sent it the same
            // commands. Proposing them again would only outbid that proposer in turn. So hand back the commands whose
            // offers have ended.
            commands.forEach(command -> command.declineIfOfferEnded(event));
            if (endIfUnwanted(event)) {
                return;
            }
        }
        PutOutcome.Failed refusal = proposer.refusal(partition, event, context.self());
        if (refusal != null) {
            fail(refusal, event);
            return;
        }
        Majority majority = Majority.of(event.cluster().view(), partition);
        // Read this node's own state. A Look changes nothing, and returns the state if it names no digest (0).
        Vote ownVote = acceptor.vote(
                        context.self(), new VoteRequest.Look(id, key, majority.ring(), /* knownDigest= */ 0), event)
                .vote();
        if (!ownVote.isGranted()) {
            fail(LocalProposer.abstention(ownVote.status(), context.self()), event);
            return;
        }
        VersionSet own = ownVote.state();
        Register register = Register.of(own);
        // This node "leads" if it has proposed the state that it holds, and has promised no rival anything since. The
        // owners' promises then still hold, so it skips the Prepare. It can't if an owner has reported a higher ballot,
        // or if its lease has run out, because it may have missed the beginning of a history.
        if (acceptor.leads(own)
                && !highest.isAbove(register.accepted())
                && proposer.historyLeases().covers(key, event.nanos())) {
            propose(majority, register.accepted().next(), own, event);
        } else {
            prepare(majority, own, event);
        }
    }

    /**
     * Asks the owners to promise a ballot that is higher than any that this node has seen. The ballot's step is 0 for
     * the Prepare, and {@code next()} raises it for each proposal that relies on these promises.
     */
    private void prepare(Majority majority, VersionSet own, EventContext event) {
        // A ballot begins with the time of day, so that it lies above the partition's floor.
        long time = Math.max(
                HybridLogicalClock.firstOf(event.now().wallMillis()),
                highest.max(Register.of(own).promised()).time() + 1);
        Ballot ballot = new Ballot(time, acceptor.actor(), /* step= */ 0);
        VersionSet promised = Register.promising(own, ballot);
        event.out().count(MetricEvent.STRONG_PREPARED);
        BucketProperties bucket = event.cluster().bucket(key.bucket());
        // Tell the owners how recent our knowledge of the stream is. One that knows of a later history refuses.
        long streamTime = Math.max(UnsentChanges.historyOf(bucket), bucket.timeOf(BucketProperty.CHANGES));
        VoteRequest prepare =
                new VoteRequest.Prepare(id, key, majority.ring(), ballot, StateDigest.of(promised), streamTime);
        Poll asked = new Poll(majority, prepare, ballot, context.self(), promised);
        if (open(Phase.PREPARING, asked, event) != null) {
            asked.send(/* delta= */ null, lastDeadlineNanos(), event);
        }
    }

    /** Carries out the waiting commands on the latest state, and asks the owners to accept the result. */
    private void propose(Majority majority, Ballot ballot, VersionSet latest, EventContext event) {
        // Answer the commands whose deadlines have passed, as after a long GC pause, so that they are not proposed.
        List.copyOf(commands).forEach(command -> command.wake(event));
        if (phase == Phase.PREPARING) {
            // The Prepare may have taken so long that the sender has got its lock from another proposer, and has
            // finished the transaction. Locking the key again would block it until the sweep finds the lock. So hand
            // back the lock requests whose offers have ended.
            commands.stream()
                    .filter(command -> command.request().action() instanceof Action.Lock)
                    .forEach(lock -> lock.declineIfOfferEnded(event));
        }
        if (endIfUnwanted(event)) {
            return;
        }
        StrongKeyMachine machine = new StrongKeyMachine(
                latest,
                event.cluster().bucket(key.bucket()),
                context.self(),
                majority.size(),
                acceptor::mint,
                event.cluster().retryWindow(),
                event.now().wallMillis());
        // A command that came after the lease had ended may follow the beginning of a history that this node has
        // missed. It waits for a further poll.
        while (outcomes.size() < Math.min(commands.size(), MAX_COMMANDS)
                && !machine.isFull()
                && commands.get(outcomes.size()).isCoveredByLease()) {
            StrongCommand next = commands.get(outcomes.size());
            // The key holds too many changes that its history has not published yet. If the write can wait, awaitsTrim
            // parks it at the LocalProposer until they are trimmed.
            if (machine.isCrowded(event.cluster().knobs()) && next.awaitsTrim(event)) {
                commands.remove(outcomes.size());
            } else {
                outcomes.add(next.carryOut(machine, event));
            }
        }
        if (endIfUnwanted(event)) {
            return;
        }
        List<StrongCommand> taken = List.copyOf(commands.subList(0, outcomes.size()));
        VersionSet proposal =
                Register.withPreConsensusHistory(machine.proposal(ballot), Register.preConsensusHistoryAfter(latest));
        event.out().count(MetricEvent.STRONG_PROPOSED);
        VoteRequest accept = new VoteRequest.Accept(id, key, majority.ring(), proposal);
        boolean isPrepared = phase == Phase.PREPARING;
        Poll asked = new Poll(majority, accept, ballot, context.self(), proposal);
        if (open(Phase.ACCEPTING, asked, event) instanceof Acceptor.CastVote own) {
            taken.forEach(command -> command.proposed(event));
            // Send a delta from the state that the other owners most likely hold. After a Prepare that is the latest
            // one among the promises, which may be later than this node's own.
            asked.send(isPrepared ? StateDeltas.between(latest, proposal) : own.delta(), lastDeadlineNanos(), event);
        }
    }

    /**
     * Begins a poll with this node's vote, which counts once it is durable ({@link OwnVote}). The caller then asks the
     * other owners.
     *
     * @return null if this node has refused. The round has then paused or failed, and no other owner may be asked
     */
    private Acceptor.@Nullable CastVote open(Phase next, Poll asked, EventContext event) {
        timers.allowTimeFor(asked.latest(), event);
        Acceptor.CastVote cast = acceptor.vote(context.self(), asked.request(), event);
        Vote vote = cast.vote();
        if (vote.isOutbid()) {
            closePoll(Phase.PAUSED);
            outbid(vote.ballot(), event);
            return null;
        }
        if (!vote.isGranted()) {
            fail(LocalProposer.abstention(vote.status(), context.self()), event);
            return null;
        }
        phase = next;
        poll = asked;
        lastBallot = asked.ballot();
        pollOpenedNanos = event.nanos();
        timers.pollOpened(event);
        context.ownWrites().sent(event.nanos());
        // A new ballot always changes the state, so there is a write to wait for.
        event.out().await(Objects.requireNonNull(cast.writeId()), new OwnVote(lastBallot, vote, event.nanos()));
        return cast;
    }

    private void closePoll(Phase next) {
        phase = next;
        poll = null;
    }

    /** This node's vote, on its way to the disk. */
    private final class OwnVote implements WriteWaiter {
        private final Ballot ballot;
        private final Vote vote;
        private final long beganNanos;

        OwnVote(Ballot ballot, Vote vote, long beganNanos) {
            this.ballot = ballot;
            this.vote = vote;
            this.beganNanos = beganNanos;
        }

        private boolean isAwaited() {
            return poll != null && poll.ballot().equals(ballot);
        }

        @Override
        public void persisted(WriteId writeId, EventContext event) {
            context.ownWrites().ended();
            long latencyNanos = proposer.voteLatency().ended(beganNanos, event.nanos());
            if (isAwaited()) {
                timers.ownVoteEnded(latencyNanos, event);
                replied(context.self(), vote, event);
                // Set the round's timer, or remove the finished round. After a reply or a timeout the caller does that,
                // but this callback comes from the disk.
                context.operations().stepped(Round.this);
            }
        }

        /** True if this vote may start a further poll, round or read, which may have to load a state from disk. */
        @Override
        public boolean mayWaitForDisk() {
            return isAwaited() && (commands.size() > outcomes.size() || onlyKey() == null);
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        if (!(reply instanceof Vote vote)) {
            return;
        }
        if (phase == Phase.LINGERING) {
            votedLate(from, vote, event);
        } else if (poll != null && !vote.lacksBase()) {
            if (!from.equals(context.self())
                    && vote.isGranted()
                    && vote.ballot().equals(lastBallot)) {
                context.hedging().answered(RequestKind.VOTE, from, pollOpenedNanos, event);
            }
            poll.add(from, vote);
            if (poll.lacksOnlyOwnVote()) {
                timers.othersVoted(event);
            }
            advance(event);
        } else if (poll != null
                && vote.ballot().equals(lastBallot)
                && !proposer.laggingOwners().isSending(key, from, lastBallot)) {
            // The owner could not apply this poll's delta, and the whole state is not yet on its way to it.
            poll.sendWhole(from, lastDeadlineNanos(), event);
        }
    }

    private void votedLate(NodeId from, Vote vote, EventContext event) {
        if (vote.ballot().equals(lastBallot) && lateOwners.remove(from) && vote.lacksBase()) {
            proposer.laggingOwners().missed(key, from, lastBallot, event, context);
        }
        if (lateOwners.isEmpty()) {
            phase = Phase.ENDED;
        }
    }

    /** A large message to or from the owner is still on its way, so that owner gets more time. */
    @Override
    public void progressed(NodeId node, EventContext event) {
        if (phase == Phase.LINGERING) {
            timers.linger(event);
        } else if (poll != null) {
            timers.postponeRepeat(event);
            reportProgress(event);
        }
    }

    /** Tells the nodes that have forwarded commands to keep waiting, so that they do not turn to a rival. */
    private void reportProgress(EventContext event) {
        commands.forEach(command -> command.reportProgress(event));
    }

    private long lastDeadlineNanos() {
        return commands.stream().mapToLong(StrongCommand::deadlineNanos).max().orElse(NEVER);
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        if (poll != null) {
            poll.unreachable(to);
            advance(event);
        }
    }

    @Override
    public void viewChanged(EventContext event) {
        if (poll != null) {
            poll.passOverDownOwners(event.cluster().view());
            advance(event);
        }
    }

    /**
     * Takes the step that the votes and the time call for. The first case that applies decides:
     *
     * <ol>
     *   <li>The Accept is won: answer the clients.
     *   <li>This node may have lost its own vote, or a step is due but the ring has changed: begin again. The owners
     *       would refuse any further request that names the old ring.
     *   <li>The Prepare is won: send the Accept.
     *   <li>The poll is lost, because too few owners can vote: pause and begin again, or fail after several times.
     *   <li>A rival has a higher ballot: start a pause, after which the round begins again.
     *   <li>Some owners have been silent for too long: ask them again.
     * </ol>
     */
    private void advance(EventContext event) {
        Poll asked = Objects.requireNonNull(poll);
        // The actor changes when this node may have lost data. If that has happened during the poll, its own vote may
        // be gone, and the poll must not be decided.
        boolean hasOwnVote = asked.ballot().actor() == acceptor.actor();
        // Whether the poll needs a step: it is won or lost, or the silent owners are to be asked again.
        boolean isDue = asked.isWon() || asked.isLost() || timers.isRepeatDue(event);
        if (asked.isWon()) {
            proposer.historyLeases().pollWon(key, pollOpenedNanos);
        }
        if (hasOwnVote && asked.isWon() && phase == Phase.ACCEPTING) {
            asked.checkDecided();
            lateOwners.addAll(asked.silentOnDelta());
            commands.subList(outcomes.size(), commands.size()).forEach(command -> command.reportProgress(event));
            // A majority has followed this node, so no rival matters to the next round.
            highest = Ballot.NONE;
            end(outcomes, event);
        } else if (!hasOwnVote
                || (isDue && asked.majority().isOutdated(event.cluster().view()))) {
            closePoll(Phase.PAUSED);
            // Begin again at once, under the new actor or the new ring.
            timers.skipPause(event);
        } else if (asked.isWon()) {
            reportProgress(event);
            propose(asked.majority(), asked.ballot().next(), asked.latest(), event);
        } else if (asked.isLost() && !timers.mayRetryLostPoll()) {
            event.out().count(MetricEvent.PUT_QUORUM_FAILED);
            fail(asked.whyLost(), event);
        } else if (asked.isLost()) {
            closePoll(Phase.PAUSED);
            timers.pauseAfterLostPoll(event);
        } else if (!timers.isPausing() && asked.outbidBy().isAbove(Ballot.NONE)) {
            // An owner has promised a rival a higher ballot. The remaining owners may still make a majority, so the
            // poll stays open during the pause.
            outbid(asked.outbidBy(), event);
        } else if (isDue) {
            timers.scheduleRepeat(event);
            asked.repeat(lastDeadlineNanos(), event);
        }
    }

    private void outbid(Ballot higher, EventContext event) {
        highest = highest.max(higher);
        if (Acceptor.isFloor(higher)) {
            // A purge has made the ballot too old. There is no rival to wait for.
            timers.skipPause(event);
        } else {
            event.out().count(MetricEvent.STRONG_OUTBID);
            timers.pauseForRival(id, event);
        }
    }

    private void fail(PutOutcome.Failed why, EventContext event) {
        end(Collections.nCopies(commands.size(), why), event);
    }

    /**
     * Answers the first {@code answers.size()} commands, and hands the others to the key's next round, which starts
     * within this call.
     */
    private void end(List<PutOutcome> answers, EventContext event) {
        closePoll(lateOwners.isEmpty() ? Phase.ENDED : Phase.LINGERING);
        timers.linger(event);
        if (highest.isAbove(Ballot.NONE)) {
            proposer.rememberRival(key, highest);
        }
        proposer.roundEnded(key, new ArrayList<>(commands.subList(answers.size(), commands.size())), event, context);
        for (int i = 0; i < answers.size(); i++) {
            commands.get(i).answer(answers.get(i), event);
        }
        // The round may linger for late votes, but its memory is no longer reserved. So let go of the values.
        commands.clear();
        outcomes.clear();
    }

    /**
     * Drops the commands that are answered already, as at their deadlines, and ends the round if none is left. While
     * there are {@link #outcomes}, it drops all commands or none, because the two lists must keep the same indexes.
     *
     * @return whether the round has ended
     */
    private boolean endIfUnwanted(EventContext event) {
        if (outcomes.isEmpty() || commands.stream().allMatch(StrongCommand::isAnswered)) {
            commands.removeIf(StrongCommand::isAnswered);
        }
        if (commands.isEmpty()) {
            end(List.of(), event);
        }
        return isAnswered();
    }

    @Override
    public void wake(EventContext event) {
        if (phase == Phase.LINGERING && timers.isPauseOver(event)) {
            phase = Phase.ENDED;
        }
        if (poll != null && timers.isResignDue(event)) {
            resign(event);
        }
        if (isAnswered() || endIfUnwanted(event)) {
            return;
        }
        if (poll != null && timers.isReportDue(event)) {
            timers.scheduleReport(event);
            if (timers.isSlowButAdvancing(event.nanos())) {
                reportProgress(event);
            }
        }
        timers.reviewPause(event);
        if (timers.isPauseOver(event)) {
            begin(event);
        } else if (poll != null) {
            advance(event);
        }
    }

    /**
     * The other owners have voted long ago, but this node's own vote is still not on its disk. No poll can be won
     * without it, so the commands go to another owner, if the budget for hedges allows.
     */
    private void resign(EventContext event) {
        timers.scheduleResign(event);
        if (context.hedging().mayHedge(context.self(), timers.openedNanos(), event.nanos())) {
            event.out().count(MetricEvent.PROPOSER_RESIGNED);
            context.hedging().overtaken(context.self(), event.nanos());
            List.copyOf(commands).forEach(command -> command.resign(event));
        }
    }

    @Override
    public void describeWait(Wait.Observer observer) {
        observer.waits(key, poll == null ? Wait.QUEUE : Wait.forSilent(poll.silent(), context.self()));
    }

    @Override
    public long wakeNanos() {
        return timers.nextNanos(poll != null);
    }

    @Override
    public boolean isAnswered() {
        return phase == Phase.LINGERING || phase == Phase.ENDED;
    }

    @Override
    public boolean isFinished() {
        return phase == Phase.ENDED;
    }
}
