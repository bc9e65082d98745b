package dev.gramme.transport.frame;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageCodec;
import java.util.List;

/**
 * The messages that another node has sent together in one frame of a connection, after decoding.
 *
 * @param messages those that this node understands
 * @param skipped the others
 * @param bytes the size of all messages as encoded
 */
public record Batch(NodeId from, List<Message> messages, List<Skipped> skipped, long bytes) {
    /**
     * A skipped message. The frame was authenticated with the cluster's key, so the message comes from a newer version
     * or from a bug, and the rest of the batch is good.
     *
     * @param unsupported whether this version does not know its format or type; otherwise it is damaged or not allowed
     */
    public record Skipped(boolean unsupported, String why) {}

    public int messageCount() {
        return messages.size() + skipped.size();
    }

    /**
     * Lets a batch cross the local Vert.x event bus, which requires a codec for every custom type. The batch is passed
     * as an object and never leaves the process, so nothing is encoded.
     */
    public static final class LocalCodec implements MessageCodec<Batch, Batch> {
        @Override
        public void encodeToWire(Buffer buffer, Batch batch) {
            throw new UnsupportedOperationException("a batch crosses the local event bus only");
        }

        @Override
        public Batch decodeFromWire(int position, Buffer buffer) {
            throw new UnsupportedOperationException("a batch crosses the local event bus only");
        }

        @Override
        public Batch transform(Batch batch) {
            return batch;
        }

        @Override
        public String name() {
            return "gramme.batch";
        }

        @Override
        public byte systemCodecID() {
            return -1;
        }
    }
}
