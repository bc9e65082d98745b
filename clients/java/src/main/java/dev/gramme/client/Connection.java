package dev.gramme.client;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/**
 * A kept-alive HTTP/1.1 connection, which carries one {@link Exchange} at a time. The thread that sends a request
 * writes as much as the socket takes, and the {@link EventLoop} does the rest. Once it is open, the socket never
 * blocks, so an interrupt doesn't close it. Thread-safe; no exchange ends while the lock is held.
 */
final class Connection {
    /** Nodes close an idle connection after 75 seconds, and many load balancers after 60. */
    private static final long MAX_IDLE_NANOS = 30_000_000_000L;
    /** Java copies all that it is asked to write into a native buffer, which the thread then keeps. */
    private static final int MAX_WRITE_BYTES = 128 << 10;

    private final ConnectionPool pool;
    private final EventLoop loop;
    private final SocketChannel socket;
    private final ResponseParser response = new ResponseParser();
    private final ByteBuffer[] nothing = {ByteBuffer.allocate(0), ByteBuffer.allocate(0)};
    private Dialer.Route route = new Dialer.Route(null, "");
    private @Nullable SelectionKey key;
    private EventLoop.@Nullable Timer idleCheck;
    private @Nullable Exchange exchange;
    /** The head and the body. */
    private ByteBuffer[] unsent = nothing;

    private boolean isUsable = true;
    private boolean hasServed;
    private long idleSinceNanos;

    Connection(ConnectionPool pool, EventLoop loop) throws IOException {
        this.pool = pool;
        this.loop = loop;
        this.socket = SocketChannel.open();
    }

    /** Blocks until the connection is established, and sends the first request. */
    void open(Dialer dialer, Exchange first) throws IOException, NoSuchAlgorithmException {
        Dialer.Route dialled = dialer.dial(socket, pool.origin, first.head);
        synchronized (this) {
            route = dialled;
            socket.configureBlocking(false);
            idleCheck = loop.schedule(MAX_IDLE_NANOS, this::closeIfIdle);
            key = loop.register(socket, this);
            if (!send(first)) {
                throw new IOException("the connection was closed before the request");
            }
        }
    }

    /** Returns false if nothing was sent. The connection must then be closed. */
    synchronized boolean send(Exchange next) {
        // Timers are late after the process was suspended.
        boolean isStale = hasServed && System.nanoTime() - idleSinceNanos > MAX_IDLE_NANOS;
        if (!isUsable || isStale || !next.sendOn(this)) {
            return false;
        }
        exchange = next;
        unsent = new ByteBuffer[] {next.head.encode(route.proxied()), ByteBuffer.wrap(next.request.body())};
        flush();
        return true;
    }

    private void flush() {
        boolean isFull = false;
        try {
            TlsChannel tls = route.tls();
            isFull = isUsable && !(tls == null ? writePlain() : tls.write(unsent));
        } catch (IOException closedByPeer) {
            // The next read finds either the error or a response that has refused the request early.
            isUsable = false;
        }
        int events = SelectionKey.OP_READ | (isFull ? SelectionKey.OP_WRITE : 0);
        if (key != null && key.interestOps() != events) {
            key.interestOps(events);
            loop.wake();
        }
    }

    private boolean writePlain() throws IOException {
        ByteBuffer body = unsent[1];
        boolean hasRoom = true;
        while (hasRoom && hasRemaining(unsent)) {
            body.limit(body.position() + Math.min(body.remaining(), MAX_WRITE_BYTES));
            hasRoom = (body.hasRemaining() ? socket.write(unsent) : socket.write(unsent[0])) > 0;
            body.limit(body.capacity());
        }
        return hasRoom;
    }

    static boolean hasRemaining(ByteBuffer[] buffers) {
        return buffers[0].hasRemaining() || buffers[buffers.length - 1].hasRemaining();
    }

    /** Continues when the socket can be read or written. {@code buffer} is the loop's. */
    void ready(ByteBuffer buffer) {
        Exchange answered;
        Answer answer;
        boolean isKept;
        try {
            synchronized (this) {
                read(buffer);
                flush();
                answered = exchange;
                if (answered == null || !response.isDone()) {
                    return;
                }
                isKept = isUsable && response.keepsAlive() && !hasRemaining(unsent);
                answer = response.take(pool.origin.url());
                exchange = null;
                unsent = nothing;
                hasServed = true;
                idleSinceNanos = System.nanoTime();
            }
        } catch (IOException | RuntimeException | Error e) {
            close(e);
            return;
        }
        if (answered.end()) {
            // The caller's next request should find this connection.
            if (isKept) {
                pool.release(this);
            } else {
                close();
            }
            answered.answer.complete(answer);
        }
    }

    private void read(ByteBuffer buffer) throws IOException {
        TlsChannel tls = route.tls();
        int count;
        do {
            count = tls == null ? socket.read(buffer.clear()) : tls.read(buffer.clear());
            if (count != 0 && exchange == null) {
                isUsable = false;
                throw new EOFException("the peer has ended an idle connection");
            }
            response.parse(buffer.flip());
            isUsable &= count >= 0 && !buffer.hasRemaining();
            if (count < 0) {
                response.endOfInput();
            }
        } while (count > 0 && tls != null && tls.hasBuffered());
    }

    private void closeIfIdle() {
        synchronized (this) {
            long leftNanos = MAX_IDLE_NANOS - (exchange == null ? System.nanoTime() - idleSinceNanos : 0);
            if (leftNanos > 0 && socket.isOpen()) {
                idleCheck = loop.schedule(leftNanos, this::closeIfIdle);
                return;
            }
            isUsable = false;
        }
        close();
    }

    void close() {
        close(new IOException("the client has closed the connection"));
    }

    void close(Throwable cause) {
        Exchange broken;
        boolean mayHaveBeenStale;
        synchronized (this) {
            isUsable = false;
            broken = exchange;
            exchange = null;
            mayHaveBeenStale = hasServed && !response.hasBegun();
            if (idleCheck != null) {
                idleCheck.cancel();
            }
            try {
                socket.close();
            } catch (IOException e) {
                cause.addSuppressed(e);
            }
        }
        loop.wake();
        pool.forget(this);
        // The peer may have closed an idle connection just as the request left. Only Attempts may repeat a write.
        if (broken != null && mayHaveBeenStale && broken.request.method().equals("GET")) {
            pool.sendOnNewConnection(broken);
        } else if (broken != null) {
            broken.fail(cause);
        }
    }
}
