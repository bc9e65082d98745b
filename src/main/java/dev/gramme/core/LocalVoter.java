package dev.gramme.core;

import dev.gramme.ring.NodeId;
import dev.gramme.version.Dot;
import dev.gramme.wire.ReplicaStatus;
import dev.gramme.wire.Vote;
import dev.gramme.wire.VoteRequest;
import org.jspecify.annotations.Nullable;

/** Port: this node as an owner of keys in strong buckets. */
public interface LocalVoter {
    /**
     * A vote that holds for this node at once, and counts when it is durable.
     *
     * @param token of the write to wait for; null if the vote is durable already
     */
    record Cast(Vote vote, @Nullable Long token) {}

    /** Votes on a request of {@code from}, which may be this node. */
    Cast vote(NodeId from, VoteRequest request, EventContext event);

    /** Returns why this node can't propose in the partition now; {@link ReplicaStatus#OK} if it can. */
    ReplicaStatus status(int partition);

    /** The actor of this node's ballots. It changes whenever this node may have forgotten one of them. */
    long actor();

    /** Returns the dot for a new version. */
    Dot mint();
}
