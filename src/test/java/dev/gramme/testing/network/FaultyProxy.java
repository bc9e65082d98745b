package dev.gramme.testing.network;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A load balancer with faults. It answers in place of a cluster, so that no node's speed affects a case: every write
 * succeeds, and every key's value is the proxy's IP address.
 */
final class FaultyProxy implements AutoCloseable {
    private enum Treatment {
        SERVED,
        FORGOTTEN,
        RESET
    }

    private enum Framing {
        LENGTH,
        CHUNKS,
        END_OF_CONNECTION
    }

    private final ServerSocket listener;
    private final @Nullable SSLContext tls;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Socket, Treatment> connections = new ConcurrentHashMap<>();
    private final AtomicBoolean cutsNextAnswer = new AtomicBoolean();
    private volatile CountDownLatch gathering = new CountDownLatch(0);
    private volatile Framing framing = Framing.LENGTH;
    private volatile int answerDelayMillis;
    private volatile int handshakeDelayMillis;

    FaultyProxy(String address, int port, @Nullable SSLContext tls) throws IOException {
        this.listener = new ServerSocket(port, 128, InetAddress.getByName(address));
        this.tls = tls;
        threads.execute(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    int acceptedConnections() {
        return connections.size();
    }

    /** Holds back answers until so many requests wait, each on its own connection. */
    void gather(int requests) {
        gathering = new CountDownLatch(requests);
    }

    void inject(String fault, int millis) throws IOException {
        switch (fault) {
            case "forget connections" -> connections.replaceAll((socket, treatment) -> Treatment.FORGOTTEN);
            case "reset connections when used" -> connections.replaceAll((socket, treatment) -> Treatment.RESET);
            case "close connections" -> closeConnections();
            case "delay answers" -> answerDelayMillis = millis;
            case "delay handshakes" -> handshakeDelayMillis = millis;
            case "cut the next answer" -> cutsNextAnswer.set(true);
            case "send early hints and chunks" -> framing = Framing.CHUNKS;
            case "end answers by closing" -> framing = Framing.END_OF_CONNECTION;
            case "stop" -> close();
            default -> throw new IllegalArgumentException("unknown fault: " + fault);
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                connections.put(socket, Treatment.SERVED);
                threads.execute(() -> serve(socket));
            }
        } catch (IOException closed) {
            threads.shutdownNow();
        }
    }

    private void serve(Socket plain) {
        try (plain) {
            Thread.sleep(handshakeDelayMillis);
            Socket socket = tls == null ? plain : tls.getSocketFactory().createSocket(plain, null, true);
            BufferedReader input = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
            for (String request = readRequest(input); request != null; request = readRequest(input)) {
                if (connections.get(plain) == Treatment.RESET) {
                    plain.setSoLinger(true, 0);
                    return;
                }
                if (connections.get(plain) == Treatment.SERVED) {
                    answer(request, socket);
                }
            }
        } catch (IOException | InterruptedException ended) {
            // One side has hung up. The case checks what the client makes of that.
        }
    }

    /** Returns the request line, or null at the end of the connection. */
    private static @Nullable String readRequest(BufferedReader input) throws IOException {
        String request = input.readLine();
        long length = 0;
        for (String line = request; line != null && !line.isEmpty(); line = input.readLine()) {
            if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length = Long.parseLong(line.substring(line.indexOf(':') + 1).strip());
            }
        }
        return input.skip(length) == length ? request : null;
    }

    private void answer(String request, Socket socket) throws IOException, InterruptedException {
        boolean isGet = request.startsWith("GET /v1/kv/");
        if (isGet) {
            gathering.countDown();
            gathering.await();
        }
        Thread.sleep(answerDelayMillis);
        String other = request.startsWith("PUT ") ? "204 No Content" : "404 Not Found\r\nContent-Length: 0";
        byte[] response = (isGet ? value() : "HTTP/1.1 " + other + "\r\n\r\n").getBytes(ISO_8859_1);
        boolean isCut = isGet && cutsNextAnswer.getAndSet(false);
        boolean isLast = isCut || (isGet && framing == Framing.END_OF_CONNECTION);
        socket.getOutputStream().write(response, 0, response.length - (isCut ? 8 : 0));
        if (isLast) {
            socket.close();
        }
    }

    private String value() {
        String value = listener.getInetAddress().getHostAddress();
        String head = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nETag: \"1\"\r\nGramme-Context: AA\r\n";
        return switch (framing) {
            case LENGTH -> head + "Content-Length: " + value.length() + "\r\n\r\n" + value;
            case CHUNKS ->
                "HTTP/1.1 103 Early Hints\r\n\r\n" + head + "Transfer-Encoding: chunked\r\n\r\n"
                        + value.replaceAll(".", "1\r\n$0\r\n") + "0\r\n\r\n";
            case END_OF_CONNECTION -> head + "Connection: close\r\n\r\n" + value;
        };
    }

    private void closeConnections() throws IOException {
        for (Socket socket : connections.keySet()) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        closeConnections();
    }
}
