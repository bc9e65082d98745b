package dev.gramme.protocol.codec;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.message.BulkPiece;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.TreeReply;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;

/** Estimates the encoded sizes of messages without encoding them, to size buffers and to count bytes in flight. */
final class MessageSizes {
    /** Enough for nearly every message without values. */
    private static final int SMALL_MESSAGE_BYTES = 192;

    private MessageSizes() {}

    static int of(Message message) {
        return switch (message) {
            case Message.CoordinatePut m ->
                SMALL_MESSAGE_BYTES
                        + StateCodec.sizeHint(CommandCodec.contentOf(m.command().action()))
                        + CommandCodec.stateBytes(m.command());
            case Message.CoordinatePutReply m
            when m.outcome() instanceof PutOutcome.Written written && written.shown() instanceof Content shown ->
                SMALL_MESSAGE_BYTES + StateCodec.sizeHint(shown);
            case Message.ReplicaPut m -> SMALL_MESSAGE_BYTES + StateCodec.sizeHint(m.state());
            case Message.ReplicaGetReply m -> SMALL_MESSAGE_BYTES + StateCodec.sizeHint(m.state());
            case VoteRequest.Accept m -> SMALL_MESSAGE_BYTES + StateCodec.sizeHint(m.state());
            case VoteRequest.AcceptDelta m -> SMALL_MESSAGE_BYTES + StateDeltas.sizeHint(m.delta());
            case Vote m -> SMALL_MESSAGE_BYTES + StateCodec.sizeHint(m.state());
            case Message.Requests m ->
                m.all().stream().mapToInt(MessageSizes::of).sum();
            case Message.StatesPage m -> TransferCodec.sizeHint(m);
            case Message.PullPartition m ->
                SMALL_MESSAGE_BYTES + Long.BYTES * m.knownLeaves().size();
            case BulkPiece m -> TransferCodec.sizeHint(m);
            case TreeReply.TreeHashes m -> RepairCodec.sizeHint(m);
            case TreeReply.LeafDigests m -> RepairCodec.sizeHint(m);
            case PurgeRequest.Ask m -> PurgeCodec.sizeHint(m.keys());
            case PurgeRequest.Commit m -> PurgeCodec.sizeHint(m.keys());
            case ListReply m -> ListCodec.sizeHint(m);
            case IndexRequest m -> IndexCodec.sizeHint(m);
            case ShardMessage m -> ShardCodec.sizeHint(m);
            case TransactionMessage m -> SMALL_MESSAGE_BYTES;
            case Message.KeyRequest m -> SMALL_MESSAGE_BYTES;
            case Message.PartitionRequest m -> SMALL_MESSAGE_BYTES;
            case Message.KeyReply m -> SMALL_MESSAGE_BYTES;
            case Message.Exchange m ->
                SMALL_MESSAGE_BYTES + (m.buckets() == null ? 0 : m.buckets().sizeBytes());
            case Message.Control m -> SMALL_MESSAGE_BYTES;
            case Message.Fragment m -> SMALL_MESSAGE_BYTES + m.part().size();
            case Message.Report m -> SMALL_MESSAGE_BYTES + m.json().size();
            case Message.Load m -> SMALL_MESSAGE_BYTES;
        };
    }
}
