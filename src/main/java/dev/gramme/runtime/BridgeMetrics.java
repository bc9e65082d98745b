package dev.gramme.runtime;

import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.transport.TransportCounts;
import java.util.concurrent.atomic.LongAdder;

/** Registers the metrics of the bridge. A frame is a batch of messages. */
final class BridgeMetrics {
    private final TransportCounts counts;
    private final NodeMetrics metrics;

    BridgeMetrics(TransportCounts counts, NodeMetrics metrics) {
        this.counts = counts;
        this.metrics = metrics;
    }

    void register() {

        counter("gramme.bridge.sent.messages", "Messages sent to other nodes", counts.sentMessages);
        counter("gramme.bridge.sent.bytes", "Bytes of messages sent to other nodes", counts.sentBytes);
        counter("gramme.bridge.sent.frames", "Batches of messages sent to other nodes", counts.sentFrames);
        counter("gramme.bridge.undeliverable", "Messages to other nodes that could not be sent", counts.undeliverable);
        counter("gramme.bridge.reconnects", "Reconnections to other nodes", counts.reconnects);
        counter("gramme.bridge.received.messages", "Messages received from other nodes", counts.receivedMessages);
        counter("gramme.bridge.received.bytes", "Bytes of messages received from other nodes", counts.receivedBytes);
        counter(
                "gramme.bridge.unsupported.messages",
                "Messages ignored because they need a newer version",
                counts.unsupportedMessages);
        counter(
                "gramme.bridge.malformed.messages",
                "Messages ignored because they could not be decoded",
                counts.malformedMessages);
        counter(
                "gramme.bridge.refused.connections",
                "Connections from other nodes refused because there were too many",
                counts.refusedConnections);
        counter(
                "gramme.bridge.refused.handshakes",
                "Connections refused because the TLS handshake failed, for example because of a certificate",
                counts.refusedHandshakes);
        metrics.gauge(
                "gramme.bridge.plain.connections",
                "Connections from other nodes that do not use TLS",
                counts.plainConnections::sum);
        counter(
                "gramme.bridge.refused.frames",
                "Batches refused because they were damaged, too long, not authenticated, or meant for another node",
                counts.refusedFrames);
    }

    private void counter(String name, String description, LongAdder count) {
        metrics.counter(name, description, count::sum);
    }
}
