package dev.gramme.client;

import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TransferQueue;
import org.jspecify.annotations.Nullable;

/** The connections to one URL. A request takes the one that was used last, or opens another. Thread-safe. */
final class ConnectionPool {
    /** Name lookups and trust managers block. Each URL has its own threads, so a dead node holds up no other. */
    private static final int MAX_DIALLING = 64;

    final Origin origin;

    private final EventLoop loop;
    private final Dialer dialer;
    private final TransferQueue<Runnable> dials = new LinkedTransferQueue<>();
    private final Executor dialling = Steps.newPool("gramme-client-connect-", MAX_DIALLING, dials);
    private final Set<Connection> all = ConcurrentHashMap.newKeySet();
    private final Deque<Connection> idle = new ArrayDeque<>();
    private volatile long usedNanos = System.nanoTime();
    private volatile boolean isClosed;

    ConnectionPool(Origin origin, EventLoop loop, Dialer dialer) {
        this.origin = origin;
        this.loop = loop;
        this.dialer = dialer;
    }

    void send(Exchange exchange) {
        if (!sendOnIdleConnection(exchange)) {
            usedNanos = System.nanoTime();
            inBackground(() -> {
                if (!sendOnIdleConnection(exchange)) {
                    dial(exchange);
                }
            });
        }
    }

    /** Returns false if the exchange still needs a connection. */
    private boolean sendOnIdleConnection(Exchange exchange) {
        while (!exchange.hasEnded()) {
            Connection connection = takeIdle();
            if (connection == null || connection.send(exchange)) {
                return connection != null;
            }
            connection.close();
        }
        return true;
    }

    void sendOnNewConnection(Exchange exchange) {
        if (!exchange.hasEnded()) {
            inBackground(() -> dial(exchange));
        }
    }

    /** Up to its limit, the pool would start a thread for each task, even while others are idle. */
    private void inBackground(Runnable task) {
        if (!dials.tryTransfer(task)) {
            dialling.execute(task);
        }
    }

    private void dial(Exchange exchange) {
        try {
            Connection connection = new Connection(this, loop);
            all.add(connection);
            if (!exchange.waitFor(connection)) {
                connection.close();
            } else if (isClosed) {
                exchange.fail(new IOException(Calls.CLOSED));
            } else {
                connection.open(dialer, exchange);
            }
        } catch (IOException | NoSuchAlgorithmException | RuntimeException e) {
            exchange.fail(e);
        }
    }

    private synchronized @Nullable Connection takeIdle() {
        return idle.pollLast();
    }

    synchronized void release(Connection connection) {
        idle.addLast(connection);
    }

    synchronized void forget(Connection connection) {
        all.remove(connection);
        idle.remove(connection);
    }

    boolean isAbandoned() {
        return all.isEmpty() && System.nanoTime() - usedNanos > TimeUnit.HOURS.toNanos(1);
    }

    void close() {
        isClosed = true;
        all.forEach(Connection::close);
    }
}
