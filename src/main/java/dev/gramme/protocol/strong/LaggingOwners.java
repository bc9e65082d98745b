package dev.gramme.protocol.strong;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.hedge.RetryTimeout;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.VoteRequest;
import java.util.HashMap;
import java.util.Map;

/**
 * Sends the whole state of a strong key to an owner that has fallen behind. For a large state, an Accept carries only a
 * delta, and an owner that does not hold the state before it says so. While the write still waits for a majority, its
 * {@link Round} sends that owner the whole state. Afterwards, this class does. Otherwise an owner that has missed one
 * Accept would miss all later deltas too.
 *
 * <p>One state at a time is in flight for a key and an owner.
 */
final class LaggingOwners {
    /** Bounds the states in flight. Anti-entropy repairs the keys that find no room. */
    private static final Knob MAX_BYTES = new Knob("states in flight to lagging owners", 8 << 20, 1);

    private record ReplicaId(Key key, NodeId owner) {}

    private final Acceptor acceptor;

    /** Used only for lookups. */
    private final Map<ReplicaId, CatchUp> inFlight = new HashMap<>();

    private long bytes;

    LaggingOwners(Acceptor acceptor) {
        this.acceptor = acceptor;
    }

    /** Whether the state with this ballot, or a later one, is on its way to the owner. */
    boolean isSending(Key key, NodeId owner, Ballot ballot) {
        return inFlight.get(new ReplicaId(key, owner)) instanceof CatchUp running && !ballot.isAbove(running.sent);
    }

    /**
     * The owner could not apply the delta with this ballot. Sends it this node's present state, or notes the ballot if
     * a state is on its way to it already.
     */
    void missed(Key key, NodeId owner, Ballot ballot, EventContext event, CoordinatorContext context) {
        ReplicaId replica = new ReplicaId(key, owner);
        if (inFlight.get(replica) instanceof CatchUp running) {
            running.missed = running.missed.max(ballot);
            return;
        }
        long ring = event.cluster().view().topology().latest().version();
        // Read this node's own state. A Look changes nothing, and returns the state if it names no digest (0).
        VersionSet own = acceptor.vote(
                        context.self(), new VoteRequest.Look(/* id= */ 0, key, ring, /* knownDigest= */ 0), event)
                .vote()
                .state();
        // If another node has prepared or proposed since, this node's state is no longer its own latest proposal, and
        // it sends nothing. Otherwise it merely repeats an Accept, which is always safe.
        if (bytes < event.knob(MAX_BYTES) && acceptor.leads(own)) {
            CatchUp catchUp = new CatchUp(replica, own, event, context);
            inFlight.put(replica, catchUp);
            bytes += catchUp.sizeBytes;
            context.operations().add(catchUp);
            event.out().send(owner, new VoteRequest.Accept(catchUp.id, key, ring, own));
            context.operations().stepped(catchUp);
        }
    }

    /** Waits for the vote on one whole state. */
    private final class CatchUp extends Operation {
        private final ReplicaId replica;
        private final Ballot sent;
        private final int sizeBytes;
        private final CoordinatorContext context;
        /**
         * The highest ballot that the owner has missed meanwhile. If that is above {@link #sent}, another state
         * follows.
         */
        private Ballot missed = Ballot.NONE;

        private long endNanos;
        private boolean over;

        CatchUp(ReplicaId replica, VersionSet state, EventContext event, CoordinatorContext context) {
            super(replica.key, event.cluster().partitionOf(replica.key), event);
            this.replica = replica;
            this.sent = Register.of(state).accepted();
            this.sizeBytes = StateCodec.sizeHint(state);
            this.context = context;
            progressed(replica.owner, event);
        }

        @Override
        public void progressed(NodeId node, EventContext event) {
            long millis = context.limits().replicaTimeoutMillis()
                    + event.cluster().sites().roundTripMillis();
            endNanos = event.nanosIn(RetryTimeout.millis(millis, sizeBytes));
        }

        @Override
        public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
            end(event);
        }

        @Override
        public void wake(EventContext event) {
            if (event.nanos() >= endNanos) {
                end(event);
            }
        }

        private void end(EventContext event) {
            over = true;
            inFlight.remove(replica);
            bytes -= sizeBytes;
            // The owner has missed a later delta while this state was in flight, so it is still behind.
            if (missed.isAbove(sent)) {
                missed(replica.key, replica.owner, missed, event, context);
            }
        }

        @Override
        public long wakeNanos() {
            return endNanos;
        }

        /** No client waits for this operation. */
        @Override
        public boolean isAnswered() {
            return true;
        }

        @Override
        public boolean isFinished() {
            return over;
        }
    }
}
