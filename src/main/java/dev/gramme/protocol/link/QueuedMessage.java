package dev.gramme.protocol.link;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ShardMessage;
import java.util.Arrays;

/** A message in a {@link SendQueue}, and how much of it has left. */
final class QueuedMessage {
    final Message message;
    final Bytes encoded;
    final long deadlineNanos;
    final Lane lane;

    int sentBytes;

    /** Names the message in its fragments. */
    long number;

    /** How often the queue has found it waiting. */
    int inspections;

    QueuedMessage(Message message, Bytes encoded, long deadlineNanos, Lane lane) {
        this.message = message;
        this.encoded = encoded;
        this.deadlineNanos = deadlineNanos;
        this.lane = lane;
    }

    int bytesLeft() {
        return encoded.size() - sentBytes;
    }

    /** A message that has begun is finished, so that the bytes sent so far are not wasted. */
    boolean isExpired(long nowNanos) {
        return sentBytes == 0 && nowNanos >= deadlineNanos;
    }

    Bytes nextFragment(int maxBytes) {
        int offset = sentBytes;
        sentBytes += Math.min(maxBytes, bytesLeft());
        Bytes part = Bytes.of(Arrays.copyOfRange(encoded.array(), offset, sentBytes));
        return MessageCodec.encode(new Message.Fragment(number, lane.ordinal(), encoded.size(), offset, part));
    }

    /** Returns the id of the request, or of the request that this message answers; 0 if there is none. */
    long requestId() {
        return switch (message) {
            case Message.KeyRequest request -> request.id();
            case Message.KeyReply reply -> reply.id();
            case Message.PartitionRequest request -> request.id();
            case IndexRequest request -> request.id();
            case ShardMessage.Changed notices -> notices.id();
            default -> 0;
        };
    }

    /** The puts of a bundle get their reports together, so that they stay in step. */
    Message.KeyReply progressReport() {
        return message instanceof Message.Requests bundle
                ? new Message.Replies(bundle.all().stream()
                        .<Message.KeyReply>map(each -> new Message.Progress(each.id()))
                        .toList())
                : new Message.Progress(requestId());
    }
}
