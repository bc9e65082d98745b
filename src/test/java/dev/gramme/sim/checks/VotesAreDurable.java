package dev.gramme.sim.checks;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Losses;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that each vote on a strong key is on the voter's disk when it is sent, at any durability. So the checker finds
 * at once what a crash would reveal in few seeds only.
 */
public final class VotesAreDurable extends LiveChecker {
    private record RequestId(NodeId from, long id) {}

    private record Request(Key key, long nanos) {}

    private final SimCluster cluster;
    private final Map<RequestId, Request> requests = new HashMap<>();

    public VotesAreDurable(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    public void sent(NodeId from, NodeId to, Message message) {
        if (message instanceof VoteRequest request) {
            requests.put(new RequestId(from, request.id()), new Request(request.key(), nowNanos()));
        } else if (message instanceof Vote vote && vote.isGranted()) {
            Request request = requests.get(new RequestId(to, vote.id()));
            Key key = request.key();
            boolean mayBeSetAside = cluster.history().losses().hasHad(from, Losses.Kind.SILENT, request.nanos());
            VersionSet durable = cluster.node(from).disk().durable().state(key);
            // A node that gives the partition away may have dropped it in the same fsync.
            boolean isOwner = cluster.rings().settled().owns(from, cluster.partitionOf(key));
            if (isOwner
                    && judges(mayBeSetAside ? Excuse.COPIES_LOST : null)
                    && vote.ballot().isAbove(Register.of(durable).promised())) {
                addFinding(from + " sends " + vote + " on " + key + ", but its disk has " + durable);
            }
        }
    }
}
