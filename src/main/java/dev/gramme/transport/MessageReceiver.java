package dev.gramme.transport;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Delivers received messages one by one, and counts them. Event loop only, except for the counts. */
final class MessageReceiver {
    private static final Logger LOG = Logger.getLogger(MessageReceiver.class);

    final LongAdder receivedMessages = new LongAdder();
    final LongAdder receivedBytes = new LongAdder();
    final LongAdder unsupportedMessages = new LongAdder();
    final LongAdder malformedMessages = new LongAdder();

    private final PeerTransport.Receiver receiver;
    private final RateLimitedLog rateLimitedLog = new RateLimitedLog(LOG, System::nanoTime);
    private final RateLimitedLog newerLog = new RateLimitedLog(LOG, System::nanoTime, RateLimitedLog.MINUTE_NANOS);
    private final RateLimitedLog damageLog = new RateLimitedLog(LOG, System::nanoTime, RateLimitedLog.MINUTE_NANOS);

    MessageReceiver(PeerTransport.Receiver receiver) {
        this.receiver = receiver;
    }

    /** @param peer the sender; null if it is not a peer */
    void received(Batch batch, @Nullable Peer peer) {
        receivedMessages.add(batch.messages().size());
        receivedBytes.add(batch.bytes());
        if (peer != null) {
            peer.receivedMessages.add(batch.messages().size());
            peer.receivedBytes.add(batch.bytes());
        }
        batch.skipped().forEach(skipped -> skipped(batch, skipped, peer));
        batch.messages().forEach(message -> deliver(batch, message));
    }

    /**
     * Handles a batch that came back over a connection of this node. A node answers this way only if the sender is not
     * its peer, or is one of several processes with the same id. Such a batch may contain only messages between
     * members.
     */
    void receiveAnswer(String body, BatchFormat format) {
        try {
            Batch batch = format.read(body);
            List<Message> between = batch.messages().stream()
                    .filter(message -> message instanceof Message.Control)
                    .toList();
            received(new Batch(batch.from(), between, batch.skipped(), batch.bytes()), null);
        } catch (MalformedException e) {
            rateLimitedLog.warn("ignored an invalid answer on a connection of this node: " + e.getMessage());
        }
    }

    private void skipped(Batch batch, Batch.Skipped skipped, @Nullable Peer peer) {
        if (skipped.unsupported()) {
            unsupportedMessages.increment();
            newerLog.warn(batch.from() + " runs a newer version. Upgrade this node: it skipped " + skipped.why());
        } else {
            malformedMessages.increment();
            damageLog.warn("skipped a damaged message from " + batch.from() + ", although its seal is valid: "
                    + skipped.why());
        }
        if (peer != null) {
            (skipped.unsupported() ? peer.unsupportedMessages : peer.malformedMessages).increment();
        }
    }

    private void deliver(Batch batch, Message message) {
        try {
            receiver.received(batch.from(), message);
        } catch (RuntimeException e) {
            if (rateLimitedLog.warn(
                    "failed to handle a " + message.getClass().getSimpleName() + " from " + batch.from() + ": " + e)) {
                LOG.debug("stack trace of this failure", e);
            }
        }
    }
}
