package dev.gramme.transport;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import java.util.List;

/**
 * The messages that another node has sent together in one frame of a connection, after decoding.
 *
 * @param messages those that this node understands
 * @param skipped the others
 * @param bytes the size of all messages as encoded
 */
record Batch(NodeId from, List<Message> messages, List<Skipped> skipped, long bytes) {
    /**
     * A skipped message. The frame was authenticated with the cluster's key, so the message comes from a newer version
     * or from a bug, and the rest of the batch is good.
     *
     * @param unsupported whether this version does not know its format or type; otherwise it is damaged or not allowed
     */
    record Skipped(boolean unsupported, String why) {}

    int messageCount() {
        return messages.size() + skipped.size();
    }
}
