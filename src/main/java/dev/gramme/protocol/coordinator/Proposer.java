package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.ShardMessage;
import org.jspecify.annotations.Nullable;

/** Port: carries out requests on the keys of strong buckets. The package {@code strong} implements it. */
public interface Proposer {
    /**
     * A node sends copies of a strong write to proposers for so long, and a proposer applies one for so long without
     * further checks. Twice this time must be well below that for which a busy key remembers its requests.
     */
    int FRESH_MILLIS = 5_000;

    /** Reads the key here if this node is an owner that can, and otherwise sends the read to the key's proposer. */
    void get(GetRequest.Requester requester, GetCommand command, EventContext event, CoordinatorContext context);

    /**
     * Tries to answer a forwarded read without a round.
     *
     * @return false if the read must be {@linkplain #propose proposed}
     */
    boolean look(PutRequest read, EventContext event, CoordinatorContext context);

    /**
     * Carries out a command with the next round of its key.
     *
     * @param mayHaveActed whether another owner has the command too
     * @return null if the command will be answered; otherwise why this node can't propose it
     */
    PutOutcome.@Nullable Failed propose(
            PutRequest request, boolean mayHaveActed, EventContext event, CoordinatorContext context);

    /** Returns the refusal for a key of this partition when too many of its owners are down. */
    PutOutcome.Failed noMajority(int partition, EventContext event);

    /** Slows down the writes of a history whose publisher is behind. */
    void pace(ShardMessage.Pace pace, EventContext event, CoordinatorContext context);
}
