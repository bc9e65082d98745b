package dev.gramme.protocol.message;

import dev.gramme.model.version.Bytes;
import java.util.List;

/**
 * Answers a {@link BulkRequest} with a piece of a partition's file. Since format 15.
 *
 * @param status {@link ReplicaStatus#LACKING} if the answering node has nothing that is worth a copy
 * @param copy the same in all pieces of one copy
 * @param parts in the encoding of data directory format 15
 * @param next the position of the following piece; empty if this is the last one
 * @param fence the states are not older than this fence
 * @param purgedFence the fence of the last purge of the answering node
 */
public record BulkPiece(
        long id, ReplicaStatus status, long copy, List<Bytes> parts, Bytes next, long fence, long purgedFence)
        implements Message.KeyReply {
    public BulkPiece {
        parts = List.copyOf(parts);
    }

    public static BulkPiece refusal(BulkRequest request, ReplicaStatus status, long purgedFence) {
        return new BulkPiece(request.id(), status, request.copy(), List.of(), Bytes.EMPTY, 0, purgedFence);
    }

    public int sizeBytes() {
        return parts.stream().mapToInt(Bytes::size).sum();
    }
}
