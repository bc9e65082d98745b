package dev.gramme.protocol.message;

import dev.gramme.model.version.PurgeFence;
import java.util.List;

/**
 * Answers an {@link IndexRequest}. Each data loop of the receiver answers the items in its own partitions, so one
 * request may get several replies.
 */
public record IndexReply(long id, List<Answer> answers) implements Message.KeyReply {
    /**
     * @param number of the item in the request
     * @param isDone false if the item must be sent again
     * @param contradictedAt if the receiver holds a later update that says the opposite, its time; otherwise 0. The
     *     sender then checks the indexed value, and repeats its update with a later time if it was right
     * @param fence the purged fence of the item's partition. An item from before that purge is accepted only when it is
     *     sent again with this fence
     */
    public record Answer(int number, boolean isDone, long contradictedAt, PurgeFence fence) {}
}
