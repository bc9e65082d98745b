package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.ShardMessage;
import org.jspecify.annotations.Nullable;

/**
 * Port through which the coordinator hands over the requests for strong buckets, which use CASPaxos instead of a sloppy
 * quorum. The package {@code strong} implements the port and explains the protocol.
 */
public interface Proposer {

    /**
     * Reads the key here, by comparing this node's state with the other owners'. If that is not possible, as when this
     * node is no owner or its disk is slow, it sends the read to the key's proposer.
     */
    void get(GetRequest.Requester requester, GetCommand command, EventContext event, CoordinatorContext context);

    /**
     * Tries to answer a forwarded read without a round, by comparing the owners' states.
     *
     * @return false if the read must be {@linkplain #propose proposed}
     */
    boolean look(CommandRequest read, EventContext event, CoordinatorContext context);

    /**
     * Carries out a command with the next round of its key.
     *
     * @param mayHaveActed whether another owner has the command too. A failure of the round must then be reported as
     *     indeterminate, because that owner may apply it
     * @return null if the command will be answered; otherwise why this node can't propose it
     */
    PutOutcome.@Nullable Failed propose(
            CommandRequest request, boolean mayHaveActed, EventContext event, CoordinatorContext context);

    /**
     * Returns what a read finds if a majority holds this state; null if a round is needed first, so that a listing
     * must get the key. A round is needed if a proposal is in progress, if no proposer has written the value, or if the
     * value has expired and the owners have yet to agree that it is gone.
     */
    @Nullable
    Version versionAtRest(VersionSet state, long wallMillis);

    /**
     * This node's identity in ballots. It changes whenever the node may have lost data, and with it a vote. A listing
     * takes a state as decided if a majority holds it, this node included. Another owner that loses its disk meanwhile
     * gets the state back from here. But if the actor has changed since the listing began, this node may have lost it
     * too, and a later read could miss a value that the listing has shown. So the listing then gets each key instead.
     */
    long actor();

    /** Returns the refusal for a key of this partition when too many of its owners are down. */
    PutOutcome.Failed noMajority(int partition, EventContext event);

    /** Whether {@code node} says with this detail of an outcome that it does not own the key in its ring. */
    boolean isRefusalOfNonOwner(String detail, NodeId node);

    /** Slows down the writes to a bucket because the node that publishes its change history has fallen behind. */
    void pace(ShardMessage.Pace pace, EventContext event, CoordinatorContext context);
}
