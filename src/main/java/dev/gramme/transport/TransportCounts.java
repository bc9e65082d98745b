package dev.gramme.transport;

import java.util.concurrent.atomic.LongAdder;

/**
 * The counters of the messages between this node and others since its start, summed over all current and former peers.
 * Only the transport changes the counters.
 */
public final class TransportCounts {
    /** Batches handed to sockets. */
    public final LongAdder sentFrames = new LongAdder();

    public final LongAdder sentMessages = new LongAdder();
    /** The size of the messages as encoded, without the frames around them. */
    public final LongAdder sentBytes = new LongAdder();
    /** Messages that were not sent: no connection, full queue, or too long. */
    public final LongAdder undeliverable = new LongAdder();
    /** Connections after the first to the same peer at the same address. */
    public final LongAdder reconnects = new LongAdder();

    public final LongAdder receivedMessages = new LongAdder();
    public final LongAdder receivedBytes = new LongAdder();

    /** Skipped, because only a newer version understands them. */
    public final LongAdder unsupportedMessages = new LongAdder();
    /** Skipped, because they are damaged although their seal was valid. */
    public final LongAdder malformedMessages = new LongAdder();
    /** Invalid, too long, wrongly sealed, or for another node; each ended its connection. */
    public final LongAdder refusedFrames = new LongAdder();
    /** The refused frames that had been damaged in transit. */
    public final DamagedFrames damagedFrames = new DamagedFrames();
    /** Beyond {@link TransportBounds#maxInboundConnections}. */
    public final LongAdder refusedConnections = new LongAdder();
    /** Failed TLS handshakes, for example because of a certificate. */
    public final LongAdder refusedHandshakes = new LongAdder();
    /** Currently open. */
    public final LongAdder inboundConnections = new LongAdder();
    /** The inbound connections that do not use TLS. */
    public final LongAdder plainConnections = new LongAdder();
}
