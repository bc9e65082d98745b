package dev.gramme.protocol.message;

/**
 * Answers an {@link IntactRequest}.
 *
 * @param status {@link ReplicaStatus#OK} if the replica is intact, so that the asker's copy of it lacks nothing either.
 *     Otherwise the reason why it is not: only {@link ReplicaStatus#DAMAGED} proves a loss, while the replicas of a new
 *     cluster are merely {@link ReplicaStatus#INCOMPLETE}
 */
public record IntactReply(long id, ReplicaStatus status) implements Message.KeyReply {}
