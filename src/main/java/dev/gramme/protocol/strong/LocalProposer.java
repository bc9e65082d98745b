package dev.gramme.protocol.strong;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.GetRequest;
import dev.gramme.protocol.coordinator.Proposer;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.ReadResult;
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
 * Admits the requests on strong keys of one loop, and keeps at most one {@link Round} in progress for each key.
 * Commands that have met the lock of a transaction wait here, and follow its release in the order of their age.
 */
public final class LocalProposer implements Proposer {
    private final RoundMemory memory = new RoundMemory();
    private final Acceptor acceptor;
    private final LaggingOwners laggingOwners;
    private final PacedWrites pacedWrites;
    private final VoteLatency voteLatency = new VoteLatency();

    /** Used only for lookups. */
    private final Map<Key, Round> rounds = new HashMap<>();

    /** The commands that wait for a release or a trim. They count as operations, which bounds them. */
    private final Map<Key, List<StrongWrite>> parked = new HashMap<>();

    /** @param acceptor of the same loop: a proposer always votes itself before it asks others */
    public LocalProposer(Acceptor acceptor, int loop, int loops) {
        this.pacedWrites = new PacedWrites(this, loop, loops);
        this.acceptor = acceptor;
        this.laggingOwners = new LaggingOwners(acceptor);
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

    @Override
    public void get(
            GetRequest.Requester requester, GetCommand command, EventContext event, CoordinatorContext context) {
        StrongRead.start(requester, command, this, event, context);
    }

    @Override
    public boolean look(PutRequest read, EventContext event, CoordinatorContext context) {
        // The read shares the next round, if there is one.
        return !rounds.containsKey(read.key()) && StrongRead.look(read, this, event, context);
    }

    @Override
    public PutOutcome.@Nullable Failed propose(
            PutRequest request, boolean mayHaveActed, EventContext event, CoordinatorContext context) {
        boolean readsChanges =
                ((PutCommand) request.write()).action() instanceof Action.Trim trim && trim.last() == null;
        return readsChanges && look(request, event, context)
                ? null
                : proposeInRound(request, mayHaveActed, event, context);
    }

    @Override
    public void pace(ShardMessage.Pace pace, EventContext event, CoordinatorContext context) {
        pacedWrites.pace(pace, event, context);
    }

    /** As {@link #propose}, but without trying a read first. */
    PutOutcome.@Nullable Failed proposeInRound(
            PutRequest request, boolean mayHaveActed, EventContext event, CoordinatorContext context) {
        PutOutcome.Failed refusal = context.operations().isFull()
                ? Admission.overloaded(event)
                : refusal(request.partition(), event, context.self());
        if (refusal != null) {
            return refusal;
        }
        StrongWrite write = new StrongWrite(request, mayHaveActed, this, event, context);
        context.operations().add(write);
        context.operations().stepped(write);
        if (pacedWrites.takes(write, event)) {
            return null;
        }
        List<StrongWrite> writes = new ArrayList<>(List.of(write));
        if (write.freesKey()) {
            writes.addAll(unpark(request.key()));
        }
        enqueue(request.key(), writes, event, context);
        return null;
    }

    void enqueue(Key key, List<StrongWrite> writes, EventContext event, CoordinatorContext context) {
        Round running = rounds.get(key);
        if (running == null && !writes.isEmpty() && !hasRoom(key, event, context)) {
            writes.forEach(write -> write.awaitMemory(event));
            return;
        }
        memory.stopWaiting(key);
        if (running != null) {
            writes.forEach(running::add);
        } else if (!writes.isEmpty()) {
            startRound(writes, event, context);
        }
    }

    private boolean hasRoom(Key key, EventContext event, CoordinatorContext context) {
        return rounds.isEmpty()
                || memory.tryReserve(key, () -> {
                    ReadResult own = context.local().read(event.cluster().partitionOf(key), key, event.cluster());
                    return own == null ? 0 : StateCodec.sizeHint(own.state());
                });
    }

    void park(StrongWrite write) {
        parked.computeIfAbsent(write.command().key(), key -> new ArrayList<>()).add(write);
    }

    List<StrongWrite> unpark(Key key) {
        List<StrongWrite> writes = Objects.requireNonNullElseGet(parked.remove(key), ArrayList::new);
        writes.removeIf(StrongWrite::isAnswered);
        writes.sort(Comparator.comparingLong(write -> write.command().requestTime()));
        writes.forEach(StrongWrite::unparked);
        return writes;
    }

    /** Commands that began to wait while a release or a trim was in flight go on with the next tick. */
    void released(Key key, EventContext event) {
        List<StrongWrite> writes = parked.get(key);
        if (writes != null) {
            writes.getFirst().retryAt(event.nanos());
        }
    }

    /** Forgets the round of {@code key}, and starts another one if writes are still waiting. */
    void roundEnded(Key key, List<StrongWrite> waiting, EventContext event, CoordinatorContext context) {
        rounds.remove(key);
        if (!waiting.isEmpty()) {
            startRound(waiting, event, context);
        } else if (memory.release(key) instanceof Key next) {
            released(next, event);
        }
    }

    private void startRound(List<StrongWrite> writes, EventContext event, CoordinatorContext context) {
        Round round = new Round(writes, this, event, context);
        rounds.put(writes.getFirst().command().key(), round);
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
        if (!view.isCurrent()) {
            return new PutOutcome.Failed(Failure.UNAVAILABLE, self + Admission.RING_UNCONFIRMED);
        }
        ReplicaStatus status = acceptor.status(partition);
        if (status != ReplicaStatus.OK) {
            return abstention(status, self);
        }
        return Majority.of(view, partition).isReachedBy(view::mayAnswer) ? null : noMajority(partition, event);
    }

    @Override
    public PutOutcome.Failed noMajority(int partition, EventContext event) {
        event.out().count(MetricEvent.PUT_QUORUM_FAILED);
        ClusterView view = event.cluster().view();
        return new PutOutcome.Failed(
                Failure.UNAVAILABLE,
                Majority.of(view, partition).lacking(owner -> view.mayAnswer(owner) ? null : "can't be reached"));
    }

    /** Refuses a command because this node can't vote on it. */
    static PutOutcome.Failed abstention(ReplicaStatus status, NodeId self) {
        return new PutOutcome.Failed(
                status == ReplicaStatus.STORAGE_FULL ? Failure.STORAGE_FULL : Failure.UNAVAILABLE,
                "a key of a strong bucket needs more than half of its owners: " + self + " "
                        + Majority.troubleOf(status));
    }
}
