package dev.gramme.protocol.strong;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.Patience;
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
 * The proposer's part for one key of a strong bucket: it brings the owners to agree on the result of the commands that
 * wait here. The package's essay explains the protocol.
 *
 * <ol>
 *   <li>Prepare: ask the owners for promises. This is left out if the last accepted ballot is this node's own.
 *   <li>Accept: carry out all waiting commands on the latest state, and ask the owners to accept the result.
 *   <li>Answer the clients. Commands that have come in the meantime get the next round.
 * </ol>
 *
 * <p>If another proposer has a higher ballot, or too few owners can vote, the round pauses and begins again.
 *
 * <p>A poll is <em>outdated</em> if its {@linkplain Majority#isOutdated majority is}, because the ring has changed.
 * Votes that are on their way may still decide it. Whenever it would take any other step, the round begins again
 * instead: the owners, this node included, would refuse the old ring, or be owners no longer.
 */
final class Round extends Operation {
    private static final int MAX_COMMANDS = 256;
    /** Silent owners are asked again after this time, and then after twice as long each time. */
    private static final long FIRST_REPEAT_MILLIS = 100;
    /** Owners learn of a new ring at slightly different times, so a round tries again for about 0.3 s. */
    private static final int MAX_LOST_POLLS = 4;

    private static final long LOST_PAUSE_MILLIS = 25;
    private static final long MAX_OUTBID_PAUSE_MILLIS = 160;

    private final Key key;
    private final LocalProposer proposer;
    private final Acceptor acceptor;
    private final CoordinatorContext context;
    /** In the order in which they came. The first ones are in the proposal, and have its {@link #outcomes}. */
    private final List<StrongWrite> writes;

    private final List<PutOutcome> outcomes = new ArrayList<>();
    /** Null during a pause. */
    private @Nullable Poll poll;

    private Ballot highest = Ballot.NONE;
    private int outbidPolls;
    private int lostPolls;
    /** Lengthens the waits. Otherwise proposers of a large value, or in two sites, would keep outbidding each other. */
    private long slowMillis;

    private long repeatMillis;
    private long repeatNanos = NEVER;
    private long againNanos = NEVER;
    private boolean over;

    Round(List<StrongWrite> writes, LocalProposer proposer, EventContext event, CoordinatorContext context) {
        super(writes.getFirst().partition, event);
        this.key = writes.getFirst().command().key();
        this.writes = writes;
        this.proposer = proposer;
        this.acceptor = proposer.acceptor();
        this.context = context;
    }

    /** Lets a command wait for the next proposal. */
    void add(StrongWrite write) {
        writes.add(write);
    }

    @Override
    public @Nullable Key onlyKey() {
        return writes.stream().anyMatch(StrongWrite::mayLeadToOtherKeys) ? null : key;
    }

    void begin(EventContext event) {
        poll = null;
        outcomes.clear();
        againNanos = NEVER;
        repeatNanos = NEVER;
        PutOutcome.Failed refusal = proposer.refusal(partition, event, context.self());
        if (refusal != null) {
            fail(refusal, event);
            return;
        }
        Majority majority = Majority.of(event.cluster().view(), partition);
        Vote looked = acceptor.vote(context.self(), new VoteRequest.Look(id, key, majority.ring(), 0), event)
                .vote();
        if (!looked.isGranted()) {
            fail(LocalProposer.abstention(looked.status(), context.self()), event);
            return;
        }
        VersionSet own = looked.state();
        Register register = Register.of(own);
        boolean leads = register.isAtRest() && register.accepted().actor() == acceptor.actor();
        if (leads && !highest.isAbove(register.accepted())) {
            propose(majority, register.accepted().next(), own, event);
            return;
        }
        long time = Math.max(
                HybridLogicalClock.firstOf(event.now().wallMillis()),
                highest.max(register.promised()).time() + 1);
        Ballot ballot = new Ballot(time, acceptor.actor(), 0);
        VersionSet promised = Register.promising(own, ballot);
        event.out().count(MetricEvent.STRONG_PREPARED);
        ask(
                majority,
                new VoteRequest.Prepare(id, key, majority.ring(), ballot, StateDigest.of(promised)),
                ballot,
                promised,
                event);
    }

    private void propose(Majority majority, Ballot ballot, VersionSet latest, EventContext event) {
        // After a pause of the process, some deadlines have passed.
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
            outcomes.add(writes.get(outcomes.size()).carryOut(decision, event));
        }
        List<StrongWrite> taken = List.copyOf(writes.subList(0, outcomes.size()));
        VersionSet proposal = decision.proposal(ballot);
        event.out().count(MetricEvent.STRONG_PROPOSED);
        if (ask(majority, new VoteRequest.Accept(id, key, majority.ring(), proposal), ballot, proposal, event)) {
            taken.forEach(StrongWrite::proposed);
        }
    }

    /** Votes, and only then asks the others. Returns whether this node has granted the request. */
    private boolean ask(Majority majority, VoteRequest request, Ballot ballot, VersionSet own, EventContext event) {
        slowMillis = Patience.millis(2L * event.cluster().sites().roundTripMillis(), StateCodec.sizeHint(own));
        Acceptor.Cast cast = acceptor.vote(context.self(), request, event);
        Vote vote = cast.vote();
        if (vote.isOutbid()) {
            poll = null;
            outbid(vote.ballot(), event);
            return false;
        }
        if (!vote.isGranted()) {
            fail(LocalProposer.abstention(vote.status(), context.self()), event);
            return false;
        }
        Poll asked = new Poll(majority, request, ballot, context.self(), own);
        poll = asked;
        againNanos = NEVER;
        repeatMillis = FIRST_REPEAT_MILLIS;
        repeatNanos = event.nanosIn(slowMillis + repeatMillis);
        // A new ballot always changes the state, so there is a write to wait for.
        event.out().await(Objects.requireNonNull(cast.token()), new OwnVote(asked, vote));
        asked.send(lastDeadlineNanos(), event);
        return true;
    }

    /** This node's vote, on its way to the disk. */
    private final class OwnVote implements WriteWaiter {
        private final Poll asked;
        private final Vote vote;

        OwnVote(Poll asked, Vote vote) {
            this.asked = asked;
            this.vote = vote;
        }

        @Override
        public void writeEnded(long token, ReplicaStatus status, EventContext event) {
            if (poll == asked) {
                replied(context.self(), status == ReplicaStatus.OK ? vote : Vote.abstention(id, status), event);
                context.operations().stepped(Round.this);
            }
        }

        /** The next poll reads the state, and so does the next round. */
        @Override
        public boolean mayWaitForDisk() {
            return poll == asked && (writes.size() > outcomes.size() || onlyKey() == null);
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        if (poll != null && reply instanceof Vote vote) {
            poll.add(from, vote);
            advance(event);
        }
    }

    @Override
    public void progressed(NodeId node, EventContext event) {
        if (poll != null) {
            repeatNanos = Math.max(
                    repeatNanos, event.nanosIn(slowMillis + context.limits().replicaTimeoutMillis()));
            writes.forEach(write -> write.reportProgress(event));
        }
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
        // With another actor, this node may have lost its own vote with a damaged file.
        boolean hasOwnVote = asked.ballot().actor() == acceptor.actor();
        boolean isDue = asked.isWon() || asked.isLost() || event.nanos() >= repeatNanos;
        if (hasOwnVote && asked.isWon() && asked.ballot().step() > 0) {
            asked.checkDecided();
            end(outcomes, event);
        } else if (!hasOwnVote
                || (isDue && asked.majority().isOutdated(event.cluster().view()))) {
            pause(0, event);
        } else if (asked.isWon()) {
            propose(asked.majority(), asked.ballot().next(), asked.latest(), event);
        } else if (asked.isLost() && lostPolls == MAX_LOST_POLLS) {
            event.out().count(MetricEvent.PUT_QUORUM_FAILED);
            fail(asked.whyLost(), event);
        } else if (asked.isLost()) {
            pause(LOST_PAUSE_MILLIS << lostPolls++, event);
        } else if (againNanos == NEVER && asked.outbidBy().isAbove(Ballot.NONE)) {
            // The other owners may still be enough, so the poll stays open during the pause.
            outbid(asked.outbidBy(), event);
        } else if (isDue) {
            repeatMillis = Math.min(2 * repeatMillis, context.limits().replicaTimeoutMillis());
            repeatNanos = event.nanosIn(slowMillis + repeatMillis);
            asked.send(lastDeadlineNanos(), event);
        }
    }

    private void pause(long millis, EventContext event) {
        poll = null;
        againNanos = event.nanosIn(millis);
    }

    /** Pauses for a time that differs among proposers, and grows while they keep getting in each other's way. */
    private void outbid(Ballot higher, EventContext event) {
        event.out().count(MetricEvent.STRONG_OUTBID);
        highest = highest.max(higher);
        long mostMillis = Math.min(MAX_OUTBID_PAUSE_MILLIS, 5L << Math.min(outbidPolls++, Byte.SIZE));
        long mixed = (id + event.nanos()) * 0x9E3779B97F4A7C15L;
        againNanos = event.nanosIn(slowMillis + (mixed >>> Integer.SIZE) % mostMillis);
    }

    private void fail(PutOutcome.Failed why, EventContext event) {
        end(Collections.nCopies(writes.size(), why), event);
    }

    /** Answers the first writes, and leaves the others to the next round. */
    private void end(List<PutOutcome> answers, EventContext event) {
        over = true;
        poll = null;
        proposer.roundEnded(key, new ArrayList<>(writes.subList(answers.size(), writes.size())), event, context);
        for (int i = 0; i < answers.size(); i++) {
            writes.get(i).answer(answers.get(i), event);
        }
    }

    /** Ends the round if all its clients have their answers. Otherwise drops those that have, between two polls. */
    private boolean endIfUnwanted(EventContext event) {
        if (outcomes.isEmpty() || writes.stream().allMatch(StrongWrite::isAnswered)) {
            writes.removeIf(StrongWrite::isAnswered);
        }
        if (writes.isEmpty()) {
            end(List.of(), event);
        }
        return over;
    }

    @Override
    public void wake(EventContext event) {
        if (over || endIfUnwanted(event)) {
            return;
        }
        if (event.nanos() >= againNanos) {
            begin(event);
        } else if (poll != null) {
            advance(event);
        }
    }

    @Override
    public long wakeNanos() {
        return poll == null ? againNanos : Math.min(againNanos, repeatNanos);
    }

    @Override
    public boolean isFinished() {
        return over;
    }
}
