package dev.gramme.client.transport;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A kept-alive HTTP/1.1 connection, which carries one {@link Exchange} at a time. The thread that sends a request
 * writes as much as the socket takes, and the {@link EventLoop} does the rest. Once it is open, the socket never
 * blocks, so an interrupt doesn't close it. Thread-safe; no exchange ends while the lock is held.
 */
final class Connection {
    /** Nodes close an idle connection after 75 seconds, and many load balancers after 60. */
    private static final long MAX_IDLE_NANOS = 30_000_000_000L;
    /** Spreads a busy client over the new nodes behind a load balancer. */
    private static final long MAX_AGE_NANOS = 60_000_000_000L;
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
    private volatile long idleSinceNanos;
    private volatile long retireNanos;
    /** Null before the lookup, and with a proxy. */
    private volatile @Nullable InetAddress address;

    Connection(ConnectionPool pool, EventLoop loop) throws IOException {
        this.pool = pool;
        this.loop = loop;
        this.socket = SocketChannel.open();
    }

    /** Blocks until the connection is established. A proxy gets its credentials from {@code head}. */
    void open(Dialer dialer, RequestHead head) throws IOException, NoSuchAlgorithmException {
        Dialer.Route dialled = dialer.dial(socket, pool.origin, this::chooseAddress, head);
        synchronized (this) {
            route = dialled;
            socket.configureBlocking(false);
            idleCheck = loop.schedule(MAX_IDLE_NANOS, this::closeIfIdle);
            idleSinceNanos = System.nanoTime();
            // Connections that were opened together should not all end together.
            retireNanos = idleSinceNanos + ThreadLocalRandom.current().nextLong(MAX_AGE_NANOS * 3 / 4, MAX_AGE_NANOS);
        }
    }

    private InetAddress chooseAddress() throws IOException {
        InetAddress chosen = pool.addresses.lookUp();
        address = chosen;
        return chosen;
    }

    /** Begins to read. A first request is sent before that, so that it learns why a peer hangs up at once. */
    synchronized void listen() throws IOException {
        key = loop.register(socket, this);
        flush();
    }

    @Nullable
    InetAddress address() {
        return address;
    }

    long idleNanos() {
        return System.nanoTime() - idleSinceNanos;
    }

    /** Whether it must take no further request. The idle check is late after the process was suspended. */
    boolean isRetired() {
        return idleNanos() > MAX_IDLE_NANOS || System.nanoTime() - retireNanos > 0 || pool.addresses.isGone(address);
    }

    /** This connection is silent or broken, so those that have been idle for this long probably are too. */
    void suspect(long idleNanos) {
        pool.addresses.failed(address);
        pool.closeIdle(other -> other.idleNanos() >= idleNanos);
    }

    /** Returns false if nothing was sent, because the connection or the exchange has ended. */
    synchronized boolean send(Exchange next) {
        if (!isUsable || !next.sendOn(this)) {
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
            answered.complete(answer);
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
        if (broken == null || broken.hasEnded()) {
            return;
        }
        suspect(0);
        // The peer may have closed an idle connection just as the request left. Only Attempts may repeat a write.
        if (mayHaveBeenStale && broken.request.method().equals("GET")) {
            pool.send(broken);
        } else {
            broken.fail(cause);
        }
    }
}
