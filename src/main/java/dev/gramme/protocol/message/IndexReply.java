package dev.gramme.protocol.message;

import java.util.List;

/** Answers those items of an {@link IndexRequest} that belong to one loop of the receiver. */
public record IndexReply(long id, List<Answer> answers) implements Message.KeyReply {
    /**
     * @param isDone false if the item must be sent again
     * @param contradictedAt the time of a later state of the entry, if that says something else; otherwise 0
     * @param fence of the last purge in the item's partition
     */
    public record Answer(int number, boolean isDone, long contradictedAt, long fence) {}
}
