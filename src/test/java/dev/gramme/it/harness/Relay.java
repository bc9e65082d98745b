package dev.gramme.it.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A TCP proxy on loopback that can delay, throttle and cut connections, because not all kernels have netem. A fault
 * applies to all ports that the relay forwards.
 *
 * <p>Two relays also connect this machine's loopback with that of a network namespace, which then needs no address
 * outside. All namespaces share the file system, so a socket in it joins the test's relay with {@linkplain #main one
 * inside}.
 */
public final class Relay implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int DAMAGED_BYTES = 4_000;
    private static final int BACKLOG = 500;

    /** Chooses the connections that the faults apply to. */
    interface Filter {
        Filter ALL = chunk -> Optional.of(true);

        /** Returns nothing if these bytes don't tell. The connection then has no faults until later bytes do. */
        Optional<Boolean> matches(byte[] chunk);
    }

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<ServerSocketChannel> listeners = new CopyOnWriteArrayList<>();
    private final Set<SocketChannel> broken = ConcurrentHashMap.newKeySet();
    private final AtomicLong bytes = new AtomicLong();
    private volatile long inboundNanos;
    private volatile long outboundNanos;
    private volatile long nanosPerByte;
    private volatile boolean isCut;
    private volatile int largestInbound = CHUNK_BYTES;
    private volatile int largestOutbound = CHUNK_BYTES;
    private final AtomicBoolean damagesNext = new AtomicBoolean();

    /** Forwards connections from one loopback port to another. */
    public Relay forward(int port, int target) throws IOException {
        return forward(loopback(port), loopback(target), Filter.ALL);
    }

    Relay forward(SocketAddress from, SocketAddress to, Filter filter) throws IOException {
        ServerSocketChannel listener = from instanceof UnixDomainSocketAddress
                ? ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                : ServerSocketChannel.open();
        listeners.add(listener);
        listener.bind(from, BACKLOG);
        threads.execute(() -> accept(listener, to, filter));
        return this;
    }

    static SocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /**
     * Forwards connections from a socket in the file system to a loopback port, until standard input ends. Arguments:
     * {@code socket port}.
     */
    public static void main(String[] arguments) throws IOException {
        try (Relay inside = new Relay()) {
            inside.forward(
                    UnixDomainSocketAddress.of(arguments[0]), loopback(Integer.parseInt(arguments[1])), Filter.ALL);
            System.out.println("listening");
            while (System.in.read() >= 0) {
                // The test keeps the input open as long as it needs this process.
            }
        }
    }

    /** Delays the bytes towards the target, and those that it sends back. */
    public void delay(Duration inbound, Duration outbound) {
        inboundNanos = inbound.toNanos();
        outboundNanos = outbound.toNanos();
    }

    /** Delays both directions equally. */
    public void roundTrip(Duration time) {
        delay(time.dividedBy(2), time.dividedBy(2));
    }

    /** Limits the bandwidth of each connection; 0 lifts the limit. */
    public void throttle(long bitsPerSecond) {
        nanosPerByte = bitsPerSecond == 0 ? 0 : 8_000_000_000L / bitsPerSecond;
    }

    /** Silently drops all bytes. */
    public void cut() {
        isCut = true;
    }

    /** Stalls a connection at its first larger write towards the target or back, as a path with a small MTU does. */
    public void dropLargerThan(int inboundBytes, int outboundBytes) {
        largestInbound = inboundBytes;
        largestOutbound = outboundBytes;
    }

    /** Changes the case of a letter in the middle of the next large write towards the target, which is one bit. */
    public void damageNext() {
        damagesNext.set(true);
    }

    private void damageIfAsked(byte[] chunk) {
        if (chunk.length > DAMAGED_BYTES && damagesNext.getAndSet(false)) {
            int at = chunk.length / 2;
            while (!Character.isLetter(chunk[at])) {
                at++;
            }
            chunk[at] ^= 'a' - 'A';
        }
    }

    /** Ends the cut, and closes the connections that have lost bytes. */
    public void mend() throws IOException {
        isCut = false;
        dropLargerThan(CHUNK_BYTES, CHUNK_BYTES);
        for (SocketChannel channel : broken) {
            channel.close();
        }
    }

    /** Returns how many bytes the chosen connections have carried, in both directions and without TCP's headers. */
    public long bytes() {
        return bytes.get();
    }

    private void accept(ServerSocketChannel listener, SocketAddress to, Filter filter) {
        while (listener.isOpen()) {
            try {
                SocketChannel client = listener.accept();
                threads.execute(() -> new Connection(filter).join(client, to));
            } catch (IOException e) {
                // The channel was closed, which ends the loop.
                continue;
            }
        }
    }

    private final class Connection {
        private final Filter filter;
        private volatile Optional<Boolean> isChosen = Optional.empty();
        private volatile boolean hasLost;

        Connection(Filter filter) {
            this.filter = filter;
        }

        void join(SocketChannel client, SocketAddress address) {
            try (client;
                    SocketChannel target = SocketChannel.open(address)) {
                for (SocketChannel each : List.of(client, target)) {
                    if (each.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
                        each.setOption(StandardSocketOptions.TCP_NODELAY, true);
                    }
                }
                threads.execute(() -> copy(target, client, /* isInbound= */ false));
                copy(client, target, /* isInbound= */ true);
            } catch (IOException e) {
                // Nothing listens there. The client finds its connection closed.
                return;
            }
        }

        /** Copies until one end closes, and then closes both. Bytes that are still delayed are lost. */
        private void copy(SocketChannel from, SocketChannel to, boolean isInbound) {
            LongSupplier delayNanos = () -> isInbound ? inboundNanos : outboundNanos;
            ExecutorService inOrder =
                    Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
            Future<?> lastDelayed = CompletableFuture.completedFuture(null);
            try (from;
                    to) {
                InputStream in = Channels.newInputStream(from);
                OutputStream out = Channels.newOutputStream(to);
                byte[] buffer = new byte[CHUNK_BYTES];
                for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                    byte[] chunk = Arrays.copyOf(buffer, read);
                    if (isInbound) {
                        damageIfAsked(chunk);
                    }
                    if (!isChosen(chunk)) {
                        out.write(chunk);
                    } else if (isCut || hasLost || read > (isInbound ? largestInbound : largestOutbound)) {
                        hasLost = true;
                        broken.add(from);
                    } else {
                        bytes.addAndGet(read);
                        TimeUnit.NANOSECONDS.sleep(read * nanosPerByte);
                        if (delayNanos.getAsLong() == 0 && lastDelayed.isDone()) {
                            // Without a queue, a slow receiver holds the sender back.
                            out.write(chunk);
                        } else {
                            long dueNanos = System.nanoTime() + delayNanos.getAsLong();
                            lastDelayed = inOrder.submit(() -> writeAt(dueNanos, chunk, out));
                        }
                    }
                }
            } catch (IOException | InterruptedException e) {
                // One end was closed, which is the normal end of a connection.
                return;
            } finally {
                inOrder.shutdownNow();
            }
        }

        private boolean isChosen(byte[] chunk) {
            if (isChosen.isEmpty()) {
                filter.matches(chunk).ifPresent(matches -> isChosen = Optional.of(matches));
            }
            return isChosen.orElse(false);
        }
    }

    private static Void writeAt(long dueNanos, byte[] chunk, OutputStream out)
            throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
        out.write(chunk);
        return null;
    }

    /** Ends all connections, because an interrupt closes the channel on which a thread waits. */
    @Override
    public void close() throws IOException {
        for (ServerSocketChannel listener : listeners) {
            listener.close();
        }
        threads.shutdownNow();
    }
}
