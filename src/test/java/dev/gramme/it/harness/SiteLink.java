package dev.gramme.it.harness;

import dev.gramme.testing.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The network between the bridges of nodes in the sites rome and oslo, whose ids begin with these names. All their
 * connections pass through it, and it delays or drops the bytes of those between the sites. Not all kernels have netem.
 */
public final class SiteLink implements AutoCloseable {
    private static final String BODY = "\"body\":\"";
    /** Enough base64 for the beginning of a batch, which names its sender and its receiver. */
    private static final int HEAD_CHARS = 20;

    private record Chunk(byte[] bytes, long dueNanos) {}

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Closeable> open = new CopyOnWriteArrayList<>();
    private final List<Socket> broken = new CopyOnWriteArrayList<>();
    private final AtomicLong bytes = new AtomicLong();
    private volatile long oneWayNanos;
    private volatile boolean isCut;

    /** Returns the port at which others reach a node whose bridge listens on {@code port}. */
    int expose(int port, String otherSite) throws IOException {
        ServerSocket listening = new ServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress());
        open.add(listening);
        threads.execute(() -> {
            while (!listening.isClosed()) {
                try {
                    join(listening.accept(), port, otherSite);
                } catch (IOException closed) {
                    return;
                }
            }
        });
        return listening.getLocalPort();
    }

    private void join(Socket from, int port, String otherSite) throws IOException {
        try {
            Socket to = new Socket(InetAddress.getLoopbackAddress(), port);
            open.addAll(List.of(from, to));
            from.setTcpNoDelay(true);
            to.setTcpNoDelay(true);
            Connection connection = new Connection(otherSite);
            threads.execute(() -> connection.copy(from, to));
            threads.execute(() -> connection.copy(to, from));
        } catch (IOException nodeIsDown) {
            from.close();
        }
    }

    private final class Connection {
        private final String otherSite;
        private volatile boolean isKnown;
        private volatile boolean isFar;
        private volatile boolean hasLost;

        Connection(String otherSite) {
            this.otherSite = otherSite;
        }

        void copy(Socket from, Socket to) {
            BlockingQueue<Chunk> delayed = new LinkedBlockingQueue<>();
            Future<?> delivery = threads.submit(() -> deliver(delayed, to));
            try (from;
                    to) {
                byte[] buffer = new byte[1 << 16];
                for (int read = from.getInputStream().read(buffer);
                        read >= 0;
                        read = from.getInputStream().read(buffer)) {
                    recognise(buffer, read);
                    if (!isFar) {
                        to.getOutputStream().write(buffer, 0, read);
                    } else if (isCut || hasLost) {
                        hasLost = true;
                        broken.add(from);
                    } else {
                        bytes.addAndGet(read);
                        delayed.add(new Chunk(Arrays.copyOf(buffer, read), System.nanoTime() + oneWayNanos));
                    }
                }
            } catch (IOException closed) {
                // That is the normal end of a connection.
            } finally {
                delivery.cancel(true);
            }
        }

        private void recognise(byte[] buffer, int length) {
            String text = isKnown ? "" : new String(buffer, 0, length, StandardCharsets.ISO_8859_1);
            int at = text.indexOf(BODY) + BODY.length();
            if (at >= BODY.length() && at + HEAD_CHARS <= length) {
                byte[] head = Base64.getDecoder().decode(text.substring(at, at + HEAD_CHARS));
                isFar = new String(head, StandardCharsets.ISO_8859_1).contains(otherSite);
                isKnown = true;
            }
        }

        private void deliver(BlockingQueue<Chunk> delayed, Socket to) {
            try {
                while (!to.isClosed()) {
                    Chunk chunk = delayed.take();
                    TimeUnit.NANOSECONDS.sleep(chunk.dueNanos - System.nanoTime());
                    to.getOutputStream().write(chunk.bytes);
                }
            } catch (IOException | InterruptedException closed) {
                // The other thread closes both sockets.
            }
        }
    }

    public void roundTrip(Duration time) {
        oneWayNanos = time.toNanos() / 2;
    }

    /** Drops all bytes between the sites, without a word to their senders. */
    public void cut() {
        isCut = true;
    }

    /** Ends the cut, and resets the connections that have lost bytes. */
    public void mend() throws IOException {
        isCut = false;
        for (Socket socket : broken) {
            socket.close();
        }
    }

    /** Returns how many bytes have crossed the link, in both directions and without the headers of TCP. */
    public long bytes() {
        return bytes.get();
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
        threads.shutdownNow();
    }
}
