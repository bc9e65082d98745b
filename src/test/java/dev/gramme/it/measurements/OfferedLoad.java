package dev.gramme.it.measurements;

import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Sends requests at a fixed rate, whatever the answers are, on one thread that leaves most of the CPU to the nodes. A
 * request is dropped if it finds no free connection, like one that a load balancer sheds.
 */
final class OfferedLoad implements AutoCloseable {
    private static final String LENGTH = "content-length: ";

    /** The requests that ended in one period. */
    static final class Period {
        /** Of the successful requests, in microseconds. */
        final Histogram latency = new Histogram(2);

        final int seconds;
        long failed;
        long dropped;

        Period(int seconds) {
            this.seconds = seconds;
        }

        long succeededPerSecond() {
            return latency.getTotalCount() / seconds;
        }
    }

    private static final class Connection {
        final SocketChannel channel;
        final ByteBuffer answer = ByteBuffer.allocate(4 << 10);
        long sentNanos;

        Connection(SocketChannel channel) {
            this.channel = channel;
        }
    }

    private final Selector selector = Selector.open();
    private final ArrayDeque<Connection> free = new ArrayDeque<>();
    private final Supplier<String> requests;
    private int inFlight;

    /** @param requests makes whole HTTP/1.1 requests */
    OfferedLoad(List<TestNode> nodes, int connections, Supplier<String> requests) throws IOException {
        this.requests = requests;
        for (int i = 0; i < connections; i++) {
            URI node = URI.create(nodes.get(i % nodes.size()).url());
            SocketChannel channel = SocketChannel.open(new InetSocketAddress(node.getHost(), node.getPort()));
            free.add(new Connection(channel));
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, free.getLast());
        }
    }

    /** Keeps so many requests in flight. */
    Period saturate(int clients, int seconds) throws IOException {
        Period period = new Period(seconds);
        for (long began = System.nanoTime(); System.nanoTime() - began < seconds * 1_000_000_000L; receive(period)) {
            while (inFlight < clients) {
                send();
            }
        }
        return period;
    }

    Period offer(long perSecond, int seconds) throws IOException {
        Period period = new Period(seconds);
        long began = System.nanoTime();
        for (long offered = 0; offered < perSecond * seconds; receive(period)) {
            for (long due = (System.nanoTime() - began) * perSecond / 1_000_000_000L; offered < due; offered++) {
                if (free.isEmpty()) {
                    period.dropped++;
                } else {
                    send();
                }
            }
        }
        return period;
    }

    private void send() throws IOException {
        Connection connection = free.remove();
        ByteBuffer request = ByteBuffer.wrap(requests.get().getBytes(StandardCharsets.US_ASCII));
        connection.sentNanos = System.nanoTime();
        while (request.hasRemaining()) {
            connection.channel.write(request);
        }
        inFlight++;
    }

    private void receive(Period period) throws IOException {
        selector.select(1);
        for (SelectionKey ready : selector.selectedKeys()) {
            read((Connection) ready.attachment(), period);
        }
        selector.selectedKeys().clear();
    }

    private void read(Connection connection, Period period) throws IOException {
        if (connection.channel.read(connection.answer) < 0) {
            throw new IOException("a node has closed a connection");
        }
        String answer = new String(
                        connection.answer.array(), 0, connection.answer.position(), StandardCharsets.ISO_8859_1)
                .toLowerCase(Locale.ROOT);
        if (!isWhole(answer)) {
            return;
        }
        if (answer.startsWith("http/1.1 2")) {
            period.latency.recordValue((System.nanoTime() - connection.sentNanos) / 1_000);
        } else {
            period.failed++;
        }
        connection.answer.clear();
        free.add(connection);
        inFlight--;
    }

    private static boolean isWhole(String answer) {
        int endOfHead = answer.indexOf("\r\n\r\n");
        int length = answer.indexOf(LENGTH);
        if (endOfHead < 0) {
            return false;
        }
        if (length < 0) {
            return !answer.contains("transfer-encoding: chunked") || answer.endsWith("\r\n0\r\n\r\n");
        }
        return answer.length()
                >= endOfHead + 4 + Integer.parseInt(answer, length + LENGTH.length(), answer.indexOf('\r', length), 10);
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }
}
