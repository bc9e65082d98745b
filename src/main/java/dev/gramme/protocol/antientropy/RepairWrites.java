package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.pending.Requester;
import dev.gramme.protocol.core.reads.PolledLoad;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing half of an anti-entropy exchange, in which this node compares a partition with another owner, the peer.
 * It sends the peer this node's state (all stored versions) of each key that the peer lacks or holds in an older state,
 * as ordinary replica writes: a few at a time, and each one again until it is acknowledged.
 */
final class RepairWrites {
    static final Knob MAX_UNANSWERED = new Knob("unanswered repair writes", 32, 1);

    /** @param peerDigest digest of the state that the peer held; 0 for none */
    private record Write(Key key, long peerDigest) {}

    private final PartitionPeer partitionPeer;
    private final OwnedStates ownedStates;
    /** The writes that are still to be sent. */
    private final ArrayDeque<Write> waiting = new ArrayDeque<>();
    /** The writes that the peer has yet to answer, by request id. */
    private final Map<Long, Write> sent = new LinkedHashMap<>();

    private final PendingRequests.Group requests;
    private final Requester requester;
    private final PolledLoad load = new PolledLoad(BackgroundWork.EXCHANGES);

    /** Whether the peer has answered any write of the last batch. If so, timeouts of the others are forgiven. */
    private boolean isAnswering;

    /**
     * Whether the peer refused a write because its disk is full. The exchange then still reads all that the peer holds,
     * but sends it nothing more.
     */
    private boolean peerFull;

    private long acknowledged;
    private long bytes;

    RepairWrites(
            PartitionPeer partitionPeer, OwnedStates ownedStates, PendingRequests.Group requests, Requester requester) {
        this.partitionPeer = partitionPeer;
        this.ownedStates = ownedStates;
        this.requests = requests;
        this.requester = requester;
    }

    void add(Key key, long peerDigest) {
        if (!peerFull) {
            waiting.add(new Write(key, peerDigest));
        }
    }

    /** Whether writes were dropped because the peer is full. The replicas then still differ after the exchange. */
    boolean isPeerFull() {
        return peerFull;
    }

    boolean isEmpty() {
        return waiting.isEmpty() && sent.isEmpty();
    }

    /** Whether any write was sent and is not answered yet. This is not about the queue {@link #waiting}. */
    boolean isWaiting() {
        return !sent.isEmpty();
    }

    boolean knows(long id) {
        return sent.containsKey(id);
    }

    boolean isAnswering() {
        return isAnswering;
    }

    /** The number of keys of which the peer has stored something new. */
    long acknowledged() {
        return acknowledged;
    }

    /** Returns the bytes of states sent since the last call. */
    long takeBytes() {
        long taken = bytes;
        bytes = 0;
        return taken;
    }

    /** Loads the states for the next {@link #send}. Ask again until this returns true. */
    boolean areNextInMemory(EventContext event) {
        return load.poll(
                waiting.stream()
                        .limit(event.knob(MAX_UNANSWERED))
                        .map(Write::key)
                        .toList(),
                event);
    }

    /**
     * Sends as many writes as may be unanswered at the same time.
     *
     * @return false if a state can't be read
     */
    boolean send(EventContext event) {
        isAnswering = false;
        while (!waiting.isEmpty() && sent.size() < event.knob(MAX_UNANSWERED) && requests.hasRoom()) {
            Write write = waiting.remove();
            VersionSet state = ownedStates.ownState(partitionPeer.partition(), write.key());
            if (state == null) {
                return false;
            }
            // The key may have been purged since the comparison, or have got the very state that the peer has.
            if (!state.isEmpty() && StateDigest.of(state) != write.peerDigest()) {
                long id = event.out().nextId(RequestOrigin.BACKGROUND);
                sent.put(id, write);
                bytes += StateCodec.sizeHint(state) + write.key().sizeBytes();
                // The fence lets the peer refuse a state that is older than its last purge of tombstones.
                PurgeFence fence = event.cluster().purgeFences().fence(partitionPeer.partition());
                Message put = new Message.ReplicaPut(id, write.key(), state, /* hintFor= */ null, fence);
                requests.send(partitionPeer.peer(), id, put, Exchange.TIMEOUT_MILLIS, requester, event);
            }
        }
        return true;
    }

    /** Takes the answer to a write. Returns null if the exchange can continue, else why it can't. */
    @Nullable
    ExchangeStatus answered(long id, ReplicaStatus status) {
        sent.remove(id);
        isAnswering = true;
        if (status == ReplicaStatus.OK) {
            acknowledged++;
            return null;
        }
        // The peer's disk is full, so it would refuse the other writes too. Drop them, but let the exchange go on: this
        // node may need what the peer holds to finish a rebuild.
        if (status == ReplicaStatus.STORAGE_FULL) {
            peerFull = true;
            waiting.clear();
            sent.clear();
            requests.cancelAll();
            return null;
        }
        return ExchangeStatus.of(status);
    }

    /** Queues a write again that was not answered in time. */
    void timedOut(long id) {
        waiting.add(Objects.requireNonNull(sent.remove(id)));
    }
}
