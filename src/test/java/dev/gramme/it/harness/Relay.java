package dev.gramme.it.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Connects this machine's loopback with the loopback inside a network namespace, which then needs no address outside.
 * All namespaces share the file system, so a socket in it joins the two ends: {@linkplain #outside one in the test} and
 * {@linkplain #main a process} inside.
 */
public final class Relay implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 16;

    private final ServerSocketChannel listening;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile long nanosPerByte;

    /** Forwards connections from a loopback port to a socket in the file system. */
    static Relay outside(int port, Path socket) throws IOException {
        ServerSocketChannel listening =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return new Relay(listening, UnixDomainSocketAddress.of(socket));
    }

    /** Forwards connections from one loopback port to another. Closing the relay ends them. */
    public static Relay between(int port, int target) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        return new Relay(
                ServerSocketChannel.open().bind(new InetSocketAddress(loopback, port)),
                new InetSocketAddress(loopback, target));
    }

    private Relay(ServerSocketChannel listening, java.net.SocketAddress to) {
        this.listening = listening;
        threads.execute(() -> accept(to));
    }

    /** Limits the bandwidth of each connection; 0 lifts the limit. */
    public void throttle(long bitsPerSecond) {
        nanosPerByte = bitsPerSecond == 0 ? 0 : 8_000_000_000L / bitsPerSecond;
    }

    int port() throws IOException {
        return ((InetSocketAddress) listening.getLocalAddress()).getPort();
    }

    /**
     * Forwards connections from a socket in the file system to a loopback port, until standard input ends. Arguments:
     * {@code socket port}.
     */
    public static void main(String[] arguments) throws IOException {
        UnixDomainSocketAddress socket = UnixDomainSocketAddress.of(arguments[0]);
        ServerSocketChannel listening =
                ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(socket);
        InetSocketAddress to = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[1]));
        try (Relay inside = new Relay(listening, to)) {
            System.out.println("listening");
            while (System.in.read() >= 0) {
                // The test keeps the input open as long as it needs this process.
            }
        }
    }

    private void accept(java.net.SocketAddress to) {
        while (listening.isOpen()) {
            try {
                SocketChannel from = listening.accept();
                threads.execute(() -> join(from, to));
            } catch (IOException e) {
                // The channel was closed, which ends the loop.
                continue;
            }
        }
    }

    private void join(SocketChannel from, java.net.SocketAddress address) {
        try (from;
                SocketChannel to = SocketChannel.open(address)) {
            threads.execute(() -> copy(to, from));
            copy(from, to);
        } catch (IOException e) {
            // Nothing listens there. The client finds its connection closed.
            return;
        }
    }

    /** Copies until one end closes, and then closes both. */
    private void copy(SocketChannel from, SocketChannel to) {
        try (from;
                to) {
            InputStream in = Channels.newInputStream(from);
            OutputStream out = Channels.newOutputStream(to);
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
                if (nanosPerByte > 0) {
                    Thread.sleep(Duration.ofNanos(read * nanosPerByte));
                }
                out.write(chunk, 0, read);
            }
        } catch (IOException | InterruptedException e) {
            // One end was closed, which is the normal end of a connection.
            return;
        }
    }

    @Override
    public void close() throws IOException {
        listening.close();
        threads.shutdownNow();
    }
}
