package dev.gramme.client.transport;

import java.io.IOException;
import java.net.UnknownHostException;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The connections to one URL. A request takes the one that was used last, or waits for the next that is opened or
 * released. A dial belongs to no request, so a slow handshake serves a later attempt. Thread-safe; no connection is
 * used and no exchange ends while the lock is held.
 */
final class ConnectionPool {
    private static final long SECOND = 1_000_000_000L;
    /** More handshakes at once would only slow each other down. */
    private static final int MAX_RECENT_DIALS = 16;
    /** Including those that are overdue, and may never end. */
    private static final int MAX_DIALS = 64;

    private static final long OVERDUE_NANOS = 3 * SECOND;
    private static final long MIN_DIAL_NANOS = 10 * SECOND;

    final Origin origin;
    final HostAddresses addresses;

    private final EventLoop loop;
    private final Dialer dialer;
    /** Name lookups and trust managers block. Each URL has its own threads, so a dead node holds up no other. */
    private final ExecutorService threads = Steps.newPool("gramme-client-connect-", 0, new SynchronousQueue<>());

    private final Set<Connection> all = new HashSet<>();
    private final Set<Connection> recentDials = new HashSet<>();
    private final Deque<Connection> idle = new ArrayDeque<>();
    private final Deque<Exchange> waiting = new ArrayDeque<>();
    private int dials;
    private EventLoop.@Nullable Timer nextLookup;
    private long usedNanos = System.nanoTime();
    private boolean isClosed;

    ConnectionPool(Origin origin, EventLoop loop, Dialer dialer) {
        this.origin = origin;
        this.loop = loop;
        this.dialer = dialer;
        this.addresses = new HostAddresses(origin.host(), () -> closeIdle(Connection::isRetired));
    }

    void send(Exchange exchange) {
        while (!exchange.hasEnded()) {
            Connection connection;
            boolean isTrusted;
            synchronized (this) {
                connection = idle.pollLast();
                isTrusted = connection != null && connection.idleNanos() <= exchange.timeouts.maxIdleNanos();
                if (!isTrusted) {
                    waiting.add(exchange);
                }
            }
            if (connection != null) {
                if (isTrusted && !connection.isRetired() && connection.send(exchange)) {
                    return;
                }
                connection.close();
            }
            if (!isTrusted) {
                exchange.answer.thenRun(() -> stopWaiting(exchange));
                dialAsNeeded();
                return;
            }
        }
    }

    private synchronized void stopWaiting(Exchange exchange) {
        waiting.remove(exchange);
    }

    /** Gives a connection to the request that has waited longest, or keeps it. */
    void release(Connection connection) {
        if (connection.isRetired()) {
            connection.close();
            return;
        }
        Exchange next;
        do {
            synchronized (this) {
                recentDials.remove(connection);
                next = waiting.poll();
                if (next == null) {
                    idle.addLast(connection);
                    return;
                }
            }
            if (connection.send(next)) {
                return;
            }
        } while (next.hasEnded());
        connection.close();
        send(next);
    }

    private void dialAsNeeded() {
        try {
            startDials();
        } catch (IOException | RuntimeException e) {
            List<Exchange> refused;
            synchronized (this) {
                refused = List.copyOf(waiting);
            }
            refused.forEach(exchange -> exchange.fail(e));
        }
    }

    private synchronized void startDials() throws IOException {
        if (isClosed) {
            throw new IOException(HttpTransport.CLOSED);
        }
        usedNanos = System.nanoTime();
        while (recentDials.size() < Math.min(waiting.size(), MAX_RECENT_DIALS) && dials < MAX_DIALS) {
            Exchange latest = waiting.getLast();
            Connection connection = new Connection(this, loop);
            all.add(connection);
            threads.execute(() -> dial(connection, latest.head, latest.timeouts));
            recentDials.add(connection);
            dials++;
        }
    }

    private void dial(Connection connection, RequestHead head, Timeouts timeouts) {
        EventLoop.Timer overdue = loop.schedule(Math.min(timeouts.nanos(), OVERDUE_NANOS), () -> {
            addresses.failed(connection.address());
            synchronized (this) {
                recentDials.remove(connection);
            }
            dialAsNeeded();
        });
        EventLoop.Timer limit = loop.schedule(Math.max(timeouts.limitNanos(), MIN_DIAL_NANOS), connection::close);
        try {
            connection.open(dialer, head);
            release(connection);
            listen(connection);
        } catch (IOException | NoSuchAlgorithmException | RuntimeException | Error e) {
            dialFailed(connection, e);
        } finally {
            overdue.cancel();
            limit.cancel();
            synchronized (this) {
                dials--;
                planLookup();
            }
            dialAsNeeded();
        }
    }

    private static void listen(Connection connection) {
        try {
            connection.listen();
        } catch (IOException | RuntimeException e) {
            connection.close(e);
        }
    }

    private void dialFailed(Connection connection, Throwable cause) {
        addresses.failed(connection.address());
        Exchange unserved;
        synchronized (this) {
            recentDials.remove(connection);
            unserved = waiting.size() > recentDials.size() ? waiting.poll() : null;
        }
        connection.close(cause);
        if (unserved != null) {
            unserved.fail(cause);
        }
    }

    /** Follows the host's name while there are connections. The JVM's cache decides how often DNS is asked. */
    private synchronized void planLookup() {
        if (nextLookup == null && !isClosed && !all.isEmpty() && addresses.mayChange()) {
            nextLookup = loop.schedule(SECOND, this::startLookup);
        }
    }

    private synchronized void startLookup() {
        if (!isClosed) {
            threads.execute(this::lookUp);
        }
    }

    private void lookUp() {
        try {
            addresses.lookUp();
        } catch (UnknownHostException outage) {
            // Connections that work should outlast a failure of DNS.
        } finally {
            synchronized (this) {
                nextLookup = null;
                planLookup();
            }
        }
    }

    void closeIdle(Predicate<Connection> condition) {
        List<Connection> closing;
        synchronized (this) {
            closing = idle.stream().filter(condition).toList();
            idle.removeAll(closing);
        }
        closing.forEach(Connection::close);
    }

    synchronized void forget(Connection connection) {
        all.remove(connection);
        recentDials.remove(connection);
        idle.remove(connection);
    }

    synchronized boolean isAbandoned() {
        return all.isEmpty() && System.nanoTime() - usedNanos > TimeUnit.HOURS.toNanos(1);
    }

    void close() {
        List<Connection> open;
        List<Exchange> unsent;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(all);
            unsent = List.copyOf(waiting);
            threads.shutdown();
            if (nextLookup != null) {
                nextLookup.cancel();
            }
        }
        unsent.forEach(exchange -> exchange.fail(new IOException(HttpTransport.CLOSED)));
        open.forEach(Connection::close);
    }
}
