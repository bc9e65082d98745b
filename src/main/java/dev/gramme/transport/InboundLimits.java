package dev.gramme.transport;

import dev.gramme.rate.TokenBucket;
import io.vertx.core.net.NetSocket;
import org.jboss.logging.Logger;

/** Limits the connections to all of a node's {@link BridgeServers}, and counts and logs refusals. Thread-safe. */
final class InboundLimits {
    /** The most refused connections per second that are told a reason. Beyond that, they are cut without one. */
    private static final int MAX_REFUSAL_NOTICES_PER_SECOND = 100;

    private final RefusalLog log = new RefusalLog(Logger.getLogger(BridgeServer.class), System::nanoTime);
    private final TokenBucket notices = new TokenBucket(MAX_REFUSAL_NOTICES_PER_SECOND, System.nanoTime());
    private final int maxConnections;
    private final TransportCounts counts;

    InboundLimits(TransportBounds bounds, TransportCounts counts) {
        this.maxConnections = bounds.maxInboundConnections();
        this.counts = counts;
    }

    /** Returns whether there is room for a new connection, which then counts until it is {@link #closed}. */
    synchronized boolean admit(NetSocket socket) {
        if (counts.inboundConnections.sum() < maxConnections) {
            counts.inboundConnections.increment();
            return true;
        }
        counts.refusedConnections.increment();
        log.warn(
                "refused a connection",
                socket.remoteAddress(),
                "there are " + maxConnections + " already, which is the limit");
        return false;
    }

    void closed() {
        counts.inboundConnections.decrement();
    }

    /** Returns whether the other side may be told the reason. */
    synchronized boolean frameRefused(NetSocket socket, String why) {
        counts.refusedFrames.increment();
        log.warn("cut the connection", socket.remoteAddress(), "it sent " + why);
        return notices.tryTake(System.nanoTime());
    }

    void handshakeFailed(NetSocket socket, Throwable failure) {
        counts.refusedHandshakes.increment();
        log.warn("refused a connection", socket.remoteAddress(), ConnectionFailure.describe(failure));
    }
}
