package dev.gramme.protocol.message;

/**
 * Answers an {@link IntactRequest}.
 *
 * @param status {@link ReplicaStatus#OK} if the replica is intact; otherwise the reason why it is not
 */
public record IntactReply(long id, ReplicaStatus status) implements Message.KeyReply {}
