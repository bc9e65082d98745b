package dev.gramme.protocol.strong;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CommandRequest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.GetRequest;
import dev.gramme.protocol.coordinator.Proposer;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.replica.ReadResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for requests on strong keys, for the partitions of one data loop. A key's proposer is normally its
 * first owner that is up.
 *
 * <p>This class takes the commands for which this node is the proposer, and runs at most one {@link Round} for each key
 * at a time. Commands that arrive during a round share the next one. Reads first try to do without a round
 * ({@link StrongRead}).
 *
 * <p>A command that can't proceed is <em>parked</em> here. That happens when:
 *
 * <ul>
 *   <li>a transaction has locked its key, so that it must wait for the release of the lock;
 *   <li>its key holds too many unsent changes, so that it must wait for the publisher to trim them;
 *   <li>the rounds of other keys use up the memory for {@link LargeRounds}.
 * </ul>
 *
 * <p>The parked commands of a key join the round of the release or the trim, the oldest first. They also try again on a
 * timer, because that command may go to another proposer.
 *
 * <p>Apart from that, {@link PacedWrites} throttles all writes to a change stream whose publisher has fallen behind.
 */
public final class LocalProposer implements Proposer {
    private static final int MAX_RIVAL_BALLOTS = 1_024;

    private final LargeRounds memory;
    private final Acceptor acceptor;
    private final LaggingOwners laggingOwners;
    private final PacedWrites pacedWrites;
    private final VoteLatency voteLatency = new VoteLatency();
    private final HistoryLeases historyLeases = new HistoryLeases();

    /** The round in progress for each key. Used only for lookups. */
    private final Map<Key, Round> rounds = new HashMap<>();

    /**
     * The ballot that has outbid a key's last round, if that ended undecided. This node's own state may not show it, so
     * the next round would skip the Prepare, be outbid again, and perhaps end just as early. Used only for lookups.
     */
    private final Map<Key, Ballot> rivalBallots = new HashMap<>();

    /**
     * The parked commands of each key, in lists that are never empty. They count as operations of the loop, which
     * bounds their number.
     */
    private final Map<Key, List<StrongCommand>> parked = new HashMap<>();

    /** @param acceptor casts this node's own votes, which a proposer always gets before it asks others */
    public LocalProposer(Acceptor acceptor, LoopPartitions loopPartitions, long heapBytes) {
        this.memory = new LargeRounds(heapBytes, loopPartitions.loops());
        this.pacedWrites = new PacedWrites(this, loopPartitions);
        this.acceptor = acceptor;
        this.laggingOwners = new LaggingOwners(acceptor);
    }

    @Override
    public @Nullable Version versionAtRest(VersionSet state, long wallMillis) {
        Version version = StrongKeyMachine.versionOf(state);
        // If the value has expired by this node's clock, a node whose clock is behind could still return it after a
        // client has heard that it is gone. So a round must delete it first. A round must also settle a proposal in
        // progress, and adopt a value that no proposer has written.
        boolean needsRound = !Register.of(state).isAtRest()
                || Register.hasPlainValue(state)
                || version.content().isExpired(wallMillis);
        return needsRound ? null : version;
    }

    @Override
    public long actor() {
        return acceptor.actor();
    }

    Acceptor acceptor() {
        return acceptor;
    }

    LaggingOwners laggingOwners() {
        return laggingOwners;
    }

    VoteLatency voteLatency() {
        return voteLatency;
    }

    HistoryLeases historyLeases() {
        return historyLeases;
    }

    @Override
    public void get(
            GetRequest.Requester requester, GetCommand command, EventContext event, CoordinatorContext context) {
        StrongRead.start(requester, command, this, event, context);
    }

    /** Tries to answer a read by comparing the owners' states, which writes nothing. Returns whether it has begun. */
    @Override
    public boolean look(CommandRequest read, EventContext event, CoordinatorContext context) {
        // While a round is changing the key, the read shares the next round instead.
        return !rounds.containsKey(read.key()) && StrongRead.look(read, this, event, context);
    }

    /**
     * Takes a command. Returns null if it was admitted and will be answered, and otherwise the refusal.
     *
     * @param mayHaveActed whether another proposer may have applied the command already
     */
    @Override
    public PutOutcome.@Nullable Failed propose(
            CommandRequest request, boolean mayHaveActed, EventContext event, CoordinatorContext context) {
        // A trim that names no change only reads the unsent changes, so it may not need a round either.
        boolean readsChanges = request.action() instanceof Action.Trim trim && trim.last() == null;
        return readsChanges && look(request, event, context)
                ? null
                : proposeInRound(request, mayHaveActed, event, context);
    }

    /** Takes a publisher's request to throttle the writes to its shard of a change stream. */
    @Override
    public void pace(ShardMessage.Pace pace, EventContext event, CoordinatorContext context) {
        pacedWrites.pace(pace, event, context);
    }

    /**
     * As {@link #propose}, but without trying a read first. Returns null if the command was admitted and will be
     * answered. Otherwise it returns the refusal, which the caller must handle.
     */
    PutOutcome.@Nullable Failed proposeInRound(
            CommandRequest request, boolean mayHaveActed, EventContext event, CoordinatorContext context) {
        PutOutcome.Failed refusal = context.operations().isFull()
                ? Admission.overloaded(event)
                : refusal(request.partition(), event, context.self());
        if (refusal == null) {
            refusal = refusalIfLost(request);
        }
        if (refusal == null) {
            refusal = refusalIfFull(request, event.cluster().view(), context);
        }
        if (refusal == null) {
            refusal = refusalIfUnreadable(request, context.self());
        }
        if (refusal != null) {
            return refusal;
        }
        StrongCommand command = new StrongCommand(request, mayHaveActed, this, event, context);
        context.hedging().earn();
        context.operations().add(command);
        context.operations().stepped(command);
        if (pacedWrites.takes(command, event)) {
            return null;
        }
        List<StrongCommand> commands = new ArrayList<>(List.of(command));
        // A release or a trim goes first, and the commands that waited for it follow in the same round.
        if (command.freesKey()) {
            commands.addAll(unpark(request.key()));
        }
        enqueue(request.key(), commands, event, context);
        return null;
    }

    /**
     * Adds commands to the key's round, or starts one. Parks them if there is no memory for a new round.
     *
     * @param commands must be mutable, because a new round takes over the list
     */
    void enqueue(Key key, List<StrongCommand> commands, EventContext event, CoordinatorContext context) {
        Round running = rounds.get(key);
        if (running == null && !commands.isEmpty() && !hasRoom(key, event, context)) {
            commands.forEach(command -> command.awaitMemory(event));
            return;
        }
        memory.stopWaiting(key);
        if (running != null) {
            running.add(commands, event);
        } else if (!commands.isEmpty()) {
            startRound(commands, event, context);
        }
    }

    /** Reserves memory for the key's state. A round that would be the only one may always begin. */
    private boolean hasRoom(Key key, EventContext event, CoordinatorContext context) {
        return rounds.isEmpty()
                || memory.tryReserve(key, () -> {
                    ReadResult own = context.local().read(event.cluster().partitionOf(key), key, event.cluster());
                    return own == null ? 0 : StateCodec.sizeHint(own.state());
                });
    }

    void park(StrongCommand command) {
        parked.computeIfAbsent(command.request().key(), key -> new ArrayList<>())
                .add(command);
    }

    /** Removes the parked commands of a key, and returns those that are still unanswered, the oldest first. */
    List<StrongCommand> unpark(Key key) {
        List<StrongCommand> commands = Objects.requireNonNullElseGet(parked.remove(key), ArrayList::new);
        commands.removeIf(StrongCommand::isAnswered);
        commands.sort(Comparator.comparingLong(StrongCommand::requestTime));
        commands.forEach(StrongCommand::unparked);
        return commands;
    }

    /**
     * Lets the parked commands of a key try again with the next tick. It is called when memory has become free, and
     * when a release or a trim ends, because commands may have been parked while that was in flight.
     */
    void retryParked(Key key, EventContext event) {
        List<StrongCommand> commands = parked.get(key);
        if (commands != null) {
            // The first one that wakes unparks them all.
            commands.getFirst().retryAt(event.nanos());
        }
    }

    /**
     * Forgets the round of {@code key}, and starts another one if writes are still waiting. That one inherits the key's
     * memory. Otherwise the memory is freed, and the next key that waits for some tries again.
     */
    void roundEnded(Key key, List<StrongCommand> waiting, EventContext event, CoordinatorContext context) {
        rounds.remove(key);
        if (!waiting.isEmpty()) {
            startRound(waiting, event, context);
        } else if (memory.release(key) instanceof Key next) {
            retryParked(next, event);
        }
    }

    /** Lets the next round of {@code key} begin above this ballot. */
    void rememberRival(Key key, Ballot ballot) {
        if (rivalBallots.size() >= MAX_RIVAL_BALLOTS) {
            // Forgetting is safe: the owners report the ballot again.
            rivalBallots.clear();
        }
        rivalBallots.put(key, ballot);
    }

    private void startRound(List<StrongCommand> commands, EventContext event, CoordinatorContext context) {
        Key key = commands.getFirst().request().key();
        Ballot rival = Objects.requireNonNullElse(rivalBallots.remove(key), Ballot.NONE);
        Round round = new Round(commands, rival, this, event, context);
        rounds.put(key, round);
        context.operations().add(round);
        round.begin(event);
        context.operations().stepped(round);
    }

    /** Why this node can't propose in the partition now; null if it can. */
    PutOutcome.@Nullable Failed refusal(int partition, EventContext event, NodeId self) {
        ClusterView view = event.cluster().view();
        if (!view.topology().settled().owns(self, partition)) {
            return abstention(ReplicaStatus.NOT_OWNER, self);
        }
        // This node has just started or has been away, so other nodes may own the partition by now.
        if (!view.isCurrent()) {
            return new PutOutcome.Failed(Failure.UNAVAILABLE, self + Admission.RING_UNCONFIRMED);
        }
        ReplicaStatus status = acceptor.status(partition);
        if (status != ReplicaStatus.OK) {
            return abstention(status, self);
        }
        return Majority.of(view, partition).isReachedBy(view::mayAnswer) ? null : noMajority(partition, event);
    }

    /**
     * Refuses clients' commands in a lost partition, where even a state that is left may not be the last one decided. A
     * restore is the remedy, and may have to wait for a release or a trim, so these three go ahead.
     */
    PutOutcome.@Nullable Failed refusalIfLost(CommandRequest request) {
        Action action = request.action();
        if (!acceptor.isLost(request.partition())
                || action instanceof Action.Restore
                || action instanceof Action.Release
                || action instanceof Action.Trim) {
            return null;
        }
        return new PutOutcome.Failed(
                Failure.DATA_LOST, Admission.lost(request.partition(), "its strong keys can't be used"));
    }

    /**
     * Refuses a command if this node can't read its own state of the key. A new round would fail for the same reason,
     * but only a command that is refused before its round goes on to another owner.
     */
    private PutOutcome.@Nullable Failed refusalIfUnreadable(CommandRequest request, NodeId self) {
        return rounds.containsKey(request.key()) || acceptor.canRead(request.partition(), request.key())
                ? null
                : abstention(ReplicaStatus.STORAGE_BROKEN, self);
    }

    /**
     * Refuses a write that needs space if this node's disk is full, or so many others that no majority is left. Full
     * owners still promise ballots, but accept no values. So a round would get as far as its Accept, and leave the
     * outcome unknown.
     */
    private static PutOutcome.@Nullable Failed refusalIfFull(
            CommandRequest request, ClusterView view, CoordinatorContext context) {
        if (!context.local().isWritable()) {
            return request.freesSpace() ? null : abstention(ReplicaStatus.STORAGE_FULL, context.self());
        }
        Majority majority = Majority.of(view, request.partition());
        if (majority.isReachedBy(view::mayStore) || request.freesSpace()) {
            return null;
        }
        return new PutOutcome.Failed(Failure.STORAGE_FULL, majority.incomplete(owner -> {
            if (!view.mayAnswer(owner)) {
                return "can't be reached";
            }
            return view.mayStore(owner) ? null : Majority.troubleOf(ReplicaStatus.STORAGE_FULL);
        }));
    }

    @Override
    public PutOutcome.Failed noMajority(int partition, EventContext event) {
        event.out().count(MetricEvent.PUT_QUORUM_FAILED);
        ClusterView view = event.cluster().view();
        return new PutOutcome.Failed(
                Failure.UNAVAILABLE,
                Majority.of(view, partition).incomplete(owner -> view.mayAnswer(owner) ? null : "can't be reached"));
    }

    /** The reply has no code for this reason, so its wording must stay that of released versions. */
    @Override
    public boolean isRefusalOfNonOwner(String detail, NodeId node) {
        return detail.equals(abstention(ReplicaStatus.NOT_OWNER, node).detail());
    }

    /** Refuses a command because this node can't vote on it. */
    static PutOutcome.Failed abstention(ReplicaStatus status, NodeId self) {
        return new PutOutcome.Failed(
                status == ReplicaStatus.STORAGE_FULL ? Failure.STORAGE_FULL : Failure.UNAVAILABLE,
                "a key of a strong bucket needs more than half of its owners: " + self + " "
                        + Majority.troubleOf(status));
    }
}
