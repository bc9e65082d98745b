package dev.gramme.http.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import dev.gramme.client.OutcomeUnknownException;
import dev.gramme.client.RequestFailedException;
import dev.gramme.tls.CertificateAuthority;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tls.ClientTls;
import dev.gramme.tls.Credentials;
import io.vertx.core.buffer.Buffer;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client's HTTP, against a socket that sends exactly the bytes that a test wants. */
@Timeout(120)
class TransportTest {
    private static final String REFUSED = "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n";

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final String address = "127.0.0.1:" + server.getLocalPort();
    private final Queue<String> heads = new ConcurrentLinkedQueue<>();
    private Gramme gramme;

    @TempDir
    Path directory;

    private interface Script {
        void run(Socket socket) throws IOException;
    }

    TransportTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        gramme.close();
        server.close();
    }

    /** Accepts one connection for each script, and closes it after the script. */
    private void serve(Script... scripts) {
        Thread.ofPlatform().daemon().start(() -> {
            for (Script script : scripts) {
                try (Socket socket = server.accept()) {
                    socket.setTcpNoDelay(true);
                    script.run(socket);
                } catch (IOException closedByClient) {
                    // The test checks what the client reports.
                }
            }
        });
    }

    private Bucket<String> bucket(Gramme.Builder builder) {
        gramme = builder.timeout(Duration.ofMinutes(1)).connect();
        return gramme.bucket("b", String.class);
    }

    private Gramme.Builder plain() {
        return Gramme.builder("http://" + address);
    }

    /** Reads the head of a request, and returns the length of its body. */
    private int readHead(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
        }
        heads.add(head.toString());
        String[] parts = head.toString().split("Content-Length: ");
        return parts.length == 1 ? 0 : Integer.parseInt(parts[1].split("\r")[0]);
    }

    /** Answers the next request, and returns its body. */
    private String answer(Socket socket, String response) throws IOException {
        byte[] body = socket.getInputStream().readNBytes(readHead(socket));
        socket.getOutputStream().write(response.getBytes(ISO_8859_1));
        return new String(body, ISO_8859_1);
    }

    private static String ok(String body) {
        return "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** Returns a context that has a certificate for this host, and trusts it. */
    private SSLContext tlsFor(String host) throws IOException {
        CertificateAuthority authority = CertificateAuthority.create("c", Duration.ofDays(2));
        CertificateAuthority.Issued issued = authority.issue("c", List.of(host), Duration.ofDays(1));
        String ca = authority.text().certificate();
        return ClientTls.context(
                Files.writeString(directory.resolve("ca.crt"), ca),
                Credentials.of(new CertificateFiles(
                        directory,
                        Buffer.buffer(issued.certificate()),
                        Buffer.buffer(issued.key()),
                        Buffer.buffer(ca))));
    }

    private static SSLSocket secured(Socket socket, SSLContext tls, String protocol) throws IOException {
        SSLSocket secured = (SSLSocket) tls.getSocketFactory().createSocket(socket, null, true);
        secured.setEnabledProtocols(new String[] {protocol});
        secured.setNeedClientAuth(true);
        return secured;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200\r\nCONTENT-LENGTH:5 \r\n\r\nvalue",
                "HTTP/1.0 200 OK\n\nvalue",
                "HTTP/1.1 103 Early Hints\r\nLink: a\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nvalue",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;a=b\r\nva\r\n3\r\nlue\r\n0\r\nTrailer: t\r\n\r\n"
            })
    void a_response_may_have_any_framing_and_arrive_byte_by_byte(String response) throws IOException {
        SSLContext tls = tlsFor("127.0.0.1");
        serve(socket -> {
            // Unlike packets, TLS records are never joined.
            try (Socket records = secured(socket, tls, "TLSv1.3")) {
                readHead(records);
                for (byte each : response.getBytes(ISO_8859_1)) {
                    records.getOutputStream().write(each);
                }
            }
        });

        assertThat(bucket(Gramme.builder("https://" + address).sslContext(tls)).get("k"))
                .contains("value");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SSH-2.0-OpenSSH\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 2000000000\r\n\r\nhalf",
                "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\nwrong",
                "HTTP/1.1 200 OK\r\nContent-Length: 5\r\nContent-Length: 2\r\n\r\nwrong",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nwrong\r\n0\r\n\r\n"
            })
    void a_damaged_response_is_never_a_value(String response) {
        serve(socket -> answer(socket, response), socket -> answer(socket, ok("value")));

        assertThat(bucket(plain()).get("k")).contains("value");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK\r\nConnection: Close\r\nContent-Length: 1\r\n\r\n1",
                "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n1 and more"
            })
    void a_connection_is_not_reused_after_a_last_or_overlong_response(String response) {
        serve(
                socket -> {
                    answer(socket, response);
                    answer(socket, ok("reused"));
                },
                socket -> answer(socket, ok("2")));
        Bucket<String> bucket = bucket(plain());

        assertThat(bucket.get("k")).contains("1");
        assertThat(bucket.get("k")).contains("2");
    }

    @Test
    void a_stale_connection_costs_a_read_nothing_but_a_write_on_it_may_have_arrived() {
        Script answersOnce = socket -> {
            answer(socket, ok("v"));
            answer(socket, "");
        };
        serve(answersOnce, answersOnce, socket -> answer(socket, REFUSED));
        AtomicInteger attempts = new AtomicInteger();
        Bucket<String> bucket = bucket(plain().token(() -> "t" + attempts.incrementAndGet()));
        bucket.get("k");

        assertThat(bucket.get("k")).contains("v");
        assertThat(attempts).hasValue(2);
        assertThatThrownBy(() -> bucket.put("k", "v")).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void a_write_avoids_a_connection_that_the_node_has_closed() {
        CompletableFuture<Integer> noticed = new CompletableFuture<>();
        serve(
                socket -> {
                    answer(socket, ok("v"));
                    socket.shutdownOutput();
                    noticed.complete(socket.getInputStream().read());
                },
                socket -> answer(socket, REFUSED));
        Bucket<String> bucket = bucket(plain());
        bucket.get("k");

        assertThat(noticed.join()).isEqualTo(-1);
        assertThatThrownBy(() -> bucket.put("k", "v")).isInstanceOf(RequestFailedException.class);
    }

    @ParameterizedTest
    @CsvSource({"'',500000", "TLSv1.2,10000", "TLSv1.3,500000"})
    void bodies_may_exceed_the_buffers_of_the_socket_and_keys_may_change(String protocol, int repeats)
            throws IOException {
        SSLContext tls = tlsFor("127.0.0.1");
        String value = "0123456789".repeat(repeats);
        serve(raw -> {
            Socket socket = protocol.isEmpty() ? raw : secured(raw, tls, protocol);
            answer(socket, ok("connected"));
            if (protocol.equals("TLSv1.3")) {
                ((SSLSocket) socket).startHandshake();
            }
            boolean isIntact = answer(socket, ok("[{\"status\":204}]")).contains(value);
            answer(socket, ok(isIntact ? value.substring(0, 100_000) : "damaged"));
            readHead(socket);
        });
        Bucket<String> bucket = bucket(
                protocol.isEmpty()
                        ? plain()
                        : Gramme.builder("https://" + address).sslContext(tls));
        bucket.get("k");

        // Unlike a put, a transaction may take longer than ten seconds.
        gramme.transaction().put(bucket, "k", value).commit();

        assertThat(bucket.get("k")).contains(value.substring(0, 100_000));
    }

    @Test
    void a_certificate_for_another_host_gets_no_request() throws IOException {
        SSLContext tls = tlsFor("other.example");
        serve(socket -> answer(secured(socket, tls, "TLSv1.3"), ok("v")));
        Bucket<String> bucket = bucket(Gramme.builder("https://" + address).sslContext(tls));

        assertThatThrownBy(() -> bucket.get("k"))
                .isInstanceOfSatisfying(
                        RequestFailedException.class,
                        e -> assertThat(e.isTransient()).isFalse());
        assertThat(heads).isEmpty();
    }

    /** Returns a bucket whose client takes the test's socket for the JVM's proxy. */
    private Bucket<String> proxied(Gramme.Builder builder) {
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of((InetSocketAddress) server.getLocalSocketAddress()));
        try {
            return bucket(builder.key("sesame").headers(() -> Map.of("Proxy-Authorization", "ticket")));
        } finally {
            ProxySelector.setDefault(before);
        }
    }

    @Test
    void a_proxy_gets_the_whole_url() {
        serve(socket -> answer(socket, ok("v")));

        assertThat(proxied(plain()).get("k")).contains("v");
        assertThat(heads.remove())
                .startsWith("GET http://" + address + "/v1/kv/b/k?")
                .contains("ticket", "sesame");
    }

    @Test
    void a_tunnel_keeps_the_credentials_of_proxy_and_node_apart() throws IOException {
        SSLContext tls = tlsFor("127.0.0.1");
        serve(socket -> {
            answer(socket, "HTTP/1.1 200 Connection established\r\n\r\n");
            answer(secured(socket, tls, "TLSv1.3"), ok("v"));
        });

        assertThat(proxied(Gramme.builder("https://" + address).sslContext(tls)).get("k"))
                .contains("v");
        assertThat(heads.remove())
                .startsWith("CONNECT " + address)
                .contains("ticket")
                .doesNotContain("sesame");
        assertThat(heads.remove())
                .startsWith("GET /v1/kv/b/k?")
                .contains("sesame")
                .doesNotContain("ticket");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=b\r\nc: d", "a: b=c", "Content-Length=0"})
    void a_header_that_would_change_the_request_is_not_sent(String header) {
        String[] parts = header.split("=");
        gramme = plain().headers(() -> Map.of(parts[0], parts[1]))
                .timeout(Duration.ofMillis(200))
                .connect();

        // The socket doesn't answer, so the outcome of a write that was sent would be unknown.
        assertThatThrownBy(() -> gramme.bucket("b", String.class).put("k", "v"))
                .isInstanceOf(RequestFailedException.class);
    }

    @Test
    void a_callback_may_block_even_if_its_executor_has_no_thread() {
        CompletableFuture<Void> isChained = new CompletableFuture<>();
        serve(socket -> {
            isChained.join();
            answer(socket, ok("1"));
            answer(socket, ok("2"));
        });
        Bucket<String> bucket = bucket(plain().executor(Runnable::run));

        var second = bucket.async().get("a").thenApply(first -> bucket.get("b"));
        isChained.complete(null);

        assertThat(second.toCompletableFuture().join()).contains("2");
    }

    @Test
    void a_blocking_get_allocates_ten_kilobytes_and_involves_one_other_thread() {
        String response = ok("v".repeat(1_024));
        serve(socket -> {
            while (true) {
                answer(socket, response);
            }
        });
        Set<Thread> others = Thread.getAllStackTraces().keySet();
        Bucket<String> bucket = bucket(plain().hedging(false));
        IntStream.range(0, 200).forEach(i -> bucket.get("k"));
        long[] own = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread == Thread.currentThread()
                        || (!others.contains(thread) && thread.getName().startsWith("gramme-client")))
                .mapToLong(Thread::threadId)
                .toArray();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long caller = Thread.currentThread().threadId();
        int calls = 500;

        long waits = threads.getThreadInfo(caller).getWaitedCount();
        long[] before = threads.getThreadAllocatedBytes(own);
        IntStream.range(0, calls).forEach(i -> bucket.get("k"));
        long[] after = threads.getThreadAllocatedBytes(own);

        long[] bytes = IntStream.range(0, own.length)
                .mapToLong(i -> (after[i] - before[i]) / calls)
                .filter(each -> each > 500)
                .toArray();
        assertThat(bytes).as("threads at work").hasSize(2);
        assertThat(LongStream.of(bytes).sum()).isLessThan(12_000);
        assertThat(threads.getThreadInfo(caller).getWaitedCount() - waits).isLessThan(3 * calls / 2);
    }
}
