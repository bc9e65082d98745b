package dev.gramme.sim.availability;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import java.util.HashMap;
import java.util.Map;

/** The votes that did not reach their proposers. A new request for that key waits until the proposer asks again. */
public final class MissedVotes {
    /** See {@code RoundTimers.nextRepeatMillis}. */
    private static final long REPEAT_MILLIS = 900;

    private record Voter(Key key, NodeId owner, NodeId proposer) {}

    private final SimCluster cluster;
    private final Map<Long, Key> keysOfRounds = new HashMap<>();
    private final Map<Voter, Long> missedNanos = new HashMap<>();

    public MissedVotes(SimCluster cluster) {
        this.cluster = cluster;
    }

    public void sent(NodeId from, NodeId to, Message message, boolean isTimely) {
        if (message instanceof VoteRequest request && !(request instanceof VoteRequest.Look)) {
            keysOfRounds.put(request.id(), request.key());
            if (!arrives(from, to, isTimely)) {
                missedNanos.put(
                        new Voter(request.key(), to, from), cluster.timeline().nowNanos());
            }
        } else if (message instanceof Vote vote && keysOfRounds.get(vote.id()) != null) {
            Voter voter = new Voter(keysOfRounds.get(vote.id()), from, to);
            if (arrives(from, to, isTimely)) {
                missedNanos.remove(voter);
            } else {
                missedNanos.put(voter, cluster.timeline().nowNanos());
            }
        }
    }

    private boolean arrives(NodeId from, NodeId to, boolean isTimely) {
        return isTimely
                && cluster.network().isConnected(from, to)
                && cluster.node(to).isWorking();
    }

    /** Whether the proposer may still be waiting to ask this owner again. */
    boolean isAwaited(Key key, NodeId owner, NodeId proposer) {
        Long nanos = missedNanos.get(new Voter(key, owner, proposer));
        long repeatNanos = (REPEAT_MILLIS + 2L * cluster.sites().roundTripMillis()) * Timeline.MILLI;
        return nanos != null && cluster.timeline().nowNanos() - nanos < repeatNanos;
    }

    boolean isAbout(Key key, Vote vote) {
        return key.equals(keysOfRounds.get(vote.id()));
    }
}
