package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.PutOutcome;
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

    /** Reads the key here if this node is an owner that can, and otherwise sends the read to the key's proposer. */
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
     * Returns what a read finds if a majority holds this state; null if that still takes a round. That is so if a
     * proposal is in progress, or if the value has expired and the owners have yet to agree that it is gone. A listing
     * must then get the key.
     */
    @Nullable
    Version versionAtRest(VersionSet state, long wallMillis);

    /**
     * This node's identity in ballots. It changes whenever the node may have forgotten a vote. A listing that sees it
     * change while it compares the owners' states must not rely on that comparison.
     */
    long actor();

    /** Returns the refusal for a key of this partition when too many of its owners are down. */
    PutOutcome.Failed noMajority(int partition, EventContext event);

    /** Slows down the writes to a bucket because the node that publishes its change history has fallen behind. */
    void pace(ShardMessage.Pace pace, EventContext event, CoordinatorContext context);
}
