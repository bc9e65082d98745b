package dev.gramme.transport;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.link.Reassembly;
import dev.gramme.protocol.message.Message;
import dev.gramme.rate.RateLimitedLog;
import dev.gramme.transport.frame.Batch;
import dev.gramme.transport.frame.BatchFormat;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Passes the messages from other nodes to this node's receiver one by one, and counts them. They arrive in batches,
 * already authenticated and decoded. A large message arrives in fragments, which are joined here. Messages that could
 * not be decoded are logged and skipped. Thread-safe.
 */
final class MessageReceiver {
    private static final Logger LOG = Logger.getLogger(MessageReceiver.class);

    private final TransportCounts counts;
    private final Reassembly reassembly = new Reassembly();

    private final PeerTransport.Receiver receiver;
    private final RateLimitedLog rateLimitedLog = new RateLimitedLog(LOG, System::nanoTime);
    private final RateLimitedLog newerLog = new RateLimitedLog(LOG, System::nanoTime, RateLimitedLog.MINUTE_NANOS);
    private final RateLimitedLog damageLog = new RateLimitedLog(LOG, System::nanoTime, RateLimitedLog.MINUTE_NANOS);

    MessageReceiver(PeerTransport.Receiver receiver, TransportCounts counts) {
        this.counts = counts;
        this.receiver = receiver;
    }

    void received(Batch batch) {
        counts.receivedMessages.add(batch.messages().size());
        counts.receivedBytes.add(batch.bytes());
        batch.skipped().forEach(skipped -> skipped(batch, skipped));
        for (Message message : batch.messages()) {
            // The header of a fragment that has completed no message is only counted.
            if (!(message instanceof Message.Fragment)) {
                deliver(batch.from(), message);
            }
        }
    }

    void connectionEnded(long connection) {
        synchronized (reassembly) {
            reassembly.forget(connection);
        }
    }

    MessageCodec.Fragments fragmentsOf(NodeId from, long connection) {
        return (header, part) -> {
            synchronized (reassembly) {
                return reassembly.add(from, connection, header, part);
            }
        };
    }

    /**
     * Handles a batch that came back over one of this node's outgoing connections. Normally a node replies over its own
     * connection. It answers this way only to refuse this node, which it may not know, or may know under another
     * address. So only control messages are accepted here.
     */
    void receiveAnswer(String body, BatchFormat format) {
        try {
            Batch batch = format.read(body);
            List<Message> between = batch.messages().stream()
                    .filter(message -> message instanceof Message.Control)
                    .toList();
            received(new Batch(batch.from(), between, batch.skipped(), batch.bytes()));
        } catch (MalformedException e) {
            rateLimitedLog.warn("ignored an invalid answer on a connection of this node: " + e.getMessage());
        }
    }

    private void skipped(Batch batch, Batch.Skipped skipped) {
        if (skipped.unsupported()) {
            counts.unsupportedMessages.increment();
            newerLog.warn(batch.from() + " runs a newer version. Upgrade this node: it skipped " + skipped.why());
        } else {
            counts.malformedMessages.increment();
            damageLog.warn("skipped a damaged message from " + batch.from() + ", although its seal is valid: "
                    + skipped.why());
        }
    }

    void deliver(NodeId from, Message message) {
        try {
            receiver.received(from, message);
        } catch (RuntimeException e) {
            if (rateLimitedLog.warn(
                    "failed to handle a " + message.getClass().getSimpleName() + " from " + from + ": " + e)) {
                LOG.debug("stack trace of this failure", e);
            }
        }
    }
}
