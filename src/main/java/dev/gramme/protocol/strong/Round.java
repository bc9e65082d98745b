package dev.gramme.protocol.strong;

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
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One round of consensus on a key of a strong bucket: it brings the key's owners to agree on the result of the commands
 * that wait at this node. {@link LocalProposer} starts it. Each request to the owners, with their votes, is a {@link
 * Poll}. The package documentation explains the protocol.
 *
 * <ol>
 *   <li>Prepare: ask the owners for promises. This is left out if the last accepted ballot is this node's own.
 *   <li>Accept: carry out all waiting commands on the latest state, and ask the owners to accept the result.
 *   <li>Answer the clients. Commands that have come in the meantime get the next round.
 * </ol>
 *
 * <p>If another proposer has a higher ballot, or too few owners can vote, the round pauses and begins again. {@link
 * RoundTimers} decides for how long.
 *
 * <p>A poll is <em>outdated</em> if its {@linkplain Majority#isOutdated majority is}, because the ring has changed.
 * Votes that are on their way may still decide it. Whenever it would take any other step, the round begins again
 * instead: the owners, this node included, would refuse the old ring, or be owners no longer.
 */
final class Round extends Operation {
    private static final int MAX_COMMANDS = 256;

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
    private final List<StrongWrite> writes;

    /**
     * The answer for each command of the proposal, at the same index. Clients get it only once a majority has accepted.
     */
    private final List<PutOutcome> outcomes = new ArrayList<>();

    private final RoundTimers timers;

    /**
     * The owners that had not voted when the round was decided, and were sent only a delta: the difference from an
     * earlier state, its <em>base</em>. If one turns out to lack that base, {@link LaggingOwners} sends it the whole
     * state.
     */
    private final List<NodeId> lateOwners = new ArrayList<>();

    private Phase phase = Phase.PAUSED;

    /** Null unless the round is preparing or accepting. */
    private @Nullable Poll poll;

    /** The highest ballot by which this round was outbid. */
    private Ballot highest = Ballot.NONE;

    /** The ballot of the latest poll. */
    private Ballot lastBallot = Ballot.NONE;

    Round(List<StrongWrite> writes, LocalProposer proposer, EventContext event, CoordinatorContext context) {
        super(writes.getFirst().partition, event);
        this.key = writes.getFirst().command().key();
        this.writes = writes;
        this.proposer = proposer;
        this.acceptor = proposer.acceptor();
        this.context = context;
        this.timers = new RoundTimers(context.limits().replicaTimeoutMillis(), proposer.voteLatency());
    }

    /** Lets a command wait for the next proposal. */
    void add(StrongWrite write) {
        writes.add(write);
    }

    @Override
    public @Nullable Key onlyKey() {
        return writes.stream().anyMatch(StrongWrite::mayLeadToOtherKeys) ? null : key;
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
        PutOutcome.Failed refusal = proposer.refusal(partition, event, context.self());
        if (refusal != null) {
            fail(refusal, event);
            return;
        }
        Majority majority = Majority.of(event.cluster().view(), partition);
        // A Look with the digest 0 only reads this node's state.
        Vote ownVote = acceptor.vote(context.self(), new VoteRequest.Look(id, key, majority.ring(), 0), event)
                .vote();
        if (!ownVote.isGranted()) {
            fail(LocalProposer.abstention(ownVote.status(), context.self()), event);
            return;
        }
        VersionSet own = ownVote.state();
        Register register = Register.of(own);
        // If the last ballot is this node's own and no rival has outbid it, its promises still hold: skip the Prepare.
        if (acceptor.leads(own) && !highest.isAbove(register.accepted())) {
            propose(majority, register.accepted().next(), own, event);
        } else {
            prepare(majority, own, event);
        }
    }

    /** Phase 1a: asks the owners to promise a ballot that is higher than any that this node has seen. */
    private void prepare(Majority majority, VersionSet own, EventContext event) {
        long time = Math.max(
                HybridLogicalClock.firstOf(event.now().wallMillis()),
                highest.max(Register.of(own).promised()).time() + 1);
        Ballot ballot = new Ballot(time, acceptor.actor(), /* step= */ 0);
        VersionSet promised = Register.promising(own, ballot);
        event.out().count(MetricEvent.STRONG_PREPARED);
        VoteRequest prepare = new VoteRequest.Prepare(id, key, majority.ring(), ballot, StateDigest.of(promised));
        Poll asked = new Poll(majority, prepare, ballot, context.self(), promised);
        if (open(Phase.PREPARING, asked, event) != null) {
            asked.send(/* delta= */ null, lastDeadlineNanos(), event);
        }
    }

    /** Phase 2a: carries out the waiting commands on the latest state, and asks the owners to accept the result. */
    private void propose(Majority majority, Ballot ballot, VersionSet latest, EventContext event) {
        // Answer the commands whose deadlines have passed, as after a long GC pause, so that they are not proposed.
        List.copyOf(writes).forEach(write -> write.wake(event));
        if (endIfUnwanted(event)) {
            return;
        }
        Decision decision = new Decision(
                latest,
                event.cluster().bucket(key.bucket()),
                context.self(),
                majority.size(),
                acceptor::mint,
                event.now().wallMillis());
        while (outcomes.size() < Math.min(writes.size(), MAX_COMMANDS) && !decision.isFull()) {
            StrongWrite next = writes.get(outcomes.size());
            // If the key holds too many changes that its change stream has not published, the write leaves this round
            // and is parked at the proposer.
            if (decision.isCrowded() && next.awaitsTrim(event)) {
                writes.remove(outcomes.size());
            } else {
                outcomes.add(next.carryOut(decision, event));
            }
        }
        if (endIfUnwanted(event)) {
            return;
        }
        List<StrongWrite> taken = List.copyOf(writes.subList(0, outcomes.size()));
        VersionSet proposal = decision.proposal(ballot);
        event.out().count(MetricEvent.STRONG_PROPOSED);
        VoteRequest accept = new VoteRequest.Accept(id, key, majority.ring(), proposal);
        boolean isPrepared = phase == Phase.PREPARING;
        Poll asked = new Poll(majority, accept, ballot, context.self(), proposal);
        if (open(Phase.ACCEPTING, asked, event) instanceof Acceptor.Cast own) {
            taken.forEach(StrongWrite::proposed);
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
    private Acceptor.@Nullable Cast open(Phase next, Poll asked, EventContext event) {
        timers.allowTimeFor(asked.latest(), event);
        Acceptor.Cast cast = acceptor.vote(context.self(), asked.request(), event);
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
        timers.pollOpened(event);
        // A new ballot always changes the state, so there is a write to wait for.
        event.out().await(Objects.requireNonNull(cast.token()), new OwnVote(lastBallot, vote, event.nanos()));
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
        public void writeEnded(long token, ReplicaStatus status, EventContext event) {
            long latencyNanos = proposer.voteLatency().ended(beganNanos, event.nanos());
            if (isAwaited()) {
                timers.ownVoteEnded(latencyNanos, event);
                replied(context.self(), status == ReplicaStatus.OK ? vote : Vote.abstention(id, status), event);
                // The coordinator does this after the callbacks that it makes itself. It sets the round's timer, or
                // removes the finished round.
                context.operations().stepped(Round.this);
            }
        }

        /** True if this vote may start a further poll, round or read, which may have to load a state from disk. */
        @Override
        public boolean mayWaitForDisk() {
            return isAwaited() && (writes.size() > outcomes.size() || onlyKey() == null);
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
            poll.add(from, vote);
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
        writes.forEach(write -> write.reportProgress(event));
    }

    private long lastDeadlineNanos() {
        return writes.stream().mapToLong(StrongWrite::deadlineNanos).max().orElse(NEVER);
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

    /** Takes the step that the votes and the time call for, if there is one. */
    private void advance(EventContext event) {
        Poll asked = Objects.requireNonNull(poll);
        // The actor is this node's identity in ballots. It changes when the node may have lost data, such as its own
        // vote, and then the poll must not be decided.
        boolean hasOwnVote = asked.ballot().actor() == acceptor.actor();
        // Whether the poll needs a step: it is won or lost, or the silent owners are to be asked again.
        boolean isDue = asked.isWon() || asked.isLost() || timers.isRepeatDue(event);
        if (hasOwnVote && asked.isWon() && phase == Phase.ACCEPTING) {
            asked.checkDecided();
            lateOwners.addAll(asked.silentOnDelta());
            writes.subList(outcomes.size(), writes.size()).forEach(write -> write.reportProgress(event));
            end(outcomes, event);
        } else if (!hasOwnVote
                || (isDue && asked.majority().isOutdated(event.cluster().view()))) {
            closePoll(Phase.PAUSED);
            // Begin again at once, under the new actor or the new ring.
            timers.skipPause(event);
        } else if (asked.isWon()) {
            reportProgress(event);
            // The Prepare is won, so the Accept follows.
            propose(asked.majority(), asked.ballot().next(), asked.latest(), event);
        } else if (asked.isLost() && !timers.mayRetryLostPoll()) {
            event.out().count(MetricEvent.PUT_QUORUM_FAILED);
            fail(asked.whyLost(), event);
        } else if (asked.isLost()) {
            closePoll(Phase.PAUSED);
            timers.pauseAfterLostPoll(event);
        } else if (!timers.isPausing() && asked.outbidBy().isAbove(Ballot.NONE)) {
            // The other owners may still be enough, so the poll stays open during the pause.
            outbid(asked.outbidBy(), event);
        } else if (isDue) {
            timers.scheduleRepeat(event);
            asked.repeat(lastDeadlineNanos(), event);
        }
    }

    private void outbid(Ballot higher, EventContext event) {
        event.out().count(MetricEvent.STRONG_OUTBID);
        highest = highest.max(higher);
        timers.pauseForRival(id, event);
    }

    private void fail(PutOutcome.Failed why, EventContext event) {
        end(Collections.nCopies(writes.size(), why), event);
    }

    /**
     * Answers the first {@code answers.size()} commands, and hands the others to the key's next round, which starts
     * within this call.
     */
    private void end(List<PutOutcome> answers, EventContext event) {
        closePoll(lateOwners.isEmpty() ? Phase.ENDED : Phase.LINGERING);
        timers.linger(event);
        proposer.roundEnded(key, new ArrayList<>(writes.subList(answers.size(), writes.size())), event, context);
        for (int i = 0; i < answers.size(); i++) {
            writes.get(i).answer(answers.get(i), event);
        }
        // A lingering round holds no values.
        writes.clear();
        outcomes.clear();
    }

    /**
     * Drops the commands that are answered already, as at their deadlines, and ends the round if none is left. While
     * there are {@link #outcomes}, it drops all commands or none, because the two lists must keep the same indexes.
     *
     * @return whether the round has ended
     */
    private boolean endIfUnwanted(EventContext event) {
        if (outcomes.isEmpty() || writes.stream().allMatch(StrongWrite::isAnswered)) {
            writes.removeIf(StrongWrite::isAnswered);
        }
        if (writes.isEmpty()) {
            end(List.of(), event);
        }
        return isAnswered();
    }

    @Override
    public void wake(EventContext event) {
        if (phase == Phase.LINGERING && timers.isPauseOver(event)) {
            phase = Phase.ENDED;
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
        if (timers.isPauseOver(event)) {
            begin(event);
        } else if (poll != null) {
            advance(event);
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
