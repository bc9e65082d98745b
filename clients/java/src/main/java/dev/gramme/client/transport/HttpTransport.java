package dev.gramme.client.transport;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Sends HTTP requests without blocking. The package's description says why this is not a library. Thread-safe. */
public final class HttpTransport {
    public static final String CLOSED = "the client is closed";

    private final EventLoop loop;
    private final Dialer dialer;
    private final Map<String, ConnectionPool> pools = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    public HttpTransport(EventLoop loop, Dialer dialer) {
        this.loop = loop;
        this.dialer = dialer;
    }

    /**
     * Sends a request whose whole response must arrive in the given time. Its own headers override those of the call,
     * and those override the client's.
     *
     * @throws RuntimeException only if nothing was sent
     */
    public Exchange send(
            String url, Request request, Map<String, String> ofClient, Map<String, String> ofCall, Timeouts timeouts) {
        ConnectionPool pool = poolOf(url);
        if (isClosed) {
            throw new IllegalStateException(CLOSED);
        }
        Exchange exchange =
                new Exchange(url, request, new RequestHead(pool.origin, request, ofClient, ofCall), timeouts);
        EventLoop.Timer deadline = loop.schedule(timeouts.nanos(), () -> exchange.timeOut(loop));
        exchange.answer.thenRun(deadline::cancel);
        try {
            pool.send(exchange);
        } catch (RuntimeException e) {
            exchange.fail(e);
        }
        return exchange;
    }

    private ConnectionPool poolOf(String url) {
        ConnectionPool known = pools.get(url);
        if (known != null) {
            return known;
        }
        // Discovered nodes come and go.
        pools.values().removeIf(ConnectionPool::isAbandoned);
        return pools.computeIfAbsent(url, first -> new ConnectionPool(Origin.of(url), loop, dialer));
    }

    /** Closes all connections, and fails their requests. */
    public void close() {
        isClosed = true;
        pools.values().forEach(ConnectionPool::close);
    }
}
