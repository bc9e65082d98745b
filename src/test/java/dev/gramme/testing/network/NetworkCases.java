package dev.gramme.testing.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gramme.tls.CertificateAuthority;
import dev.gramme.tls.ClientTls;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.net.BindException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;

/**
 * Runs the part {@code network} of clients/cases.json. Each case has its own client and {@link FaultyProxy}, and all
 * run at once, because they mostly wait. No timeout is long enough for a busy machine, since clients limit a write to
 * ten seconds. So a case that times out starts over alone, which does not help a client that mishandles its fault.
 */
public final class NetworkCases {
    /** The host of the cases about DNS. The client's test program resolves it, and never asks a name server. */
    public static final String NAME = "store.test";

    private static final String FIRST = "127.0.0.1";
    private static final String SECOND = "127.0.0.2";
    private static final Duration LIFE = Duration.ofDays(1);
    private static final int TIMEOUT_MILLIS = 8_000;
    private static final int MAX_REPEATS = 3;

    /** A client without discovery, whose only URL is the proxy. */
    public interface Client extends AutoCloseable {
        /**
         * Runs a command. A call that fails gives {@code unknown}, {@code transient} or {@code failed}.
         *
         * <ul>
         *   <li>{@code get N} reads N keys as text, concurrently and in a request each, and gives the distinct results,
         *       separated by spaces.
         *   <li>{@code put} writes a key, and gives {@code ok}.
         *   <li>{@code resolve ADDRESS...} sets the addresses of {@link #NAME}, and gives {@code ok}.
         * </ul>
         */
        String ask(String command) throws Exception;

        @Override
        void close();
    }

    public interface Language {
        Client connect(String url, int timeoutMillis, @Nullable Path ca) throws Exception;
    }

    private final Language language;
    private final Path directory;
    private final SSLContext tls;
    private final SSLContext expiredTls;

    private NetworkCases(Language language, Path directory) throws Exception {
        this.language = language;
        this.directory = directory;
        authority("another");
        CertificateAuthority own = authority("own");
        tls = serverTls(own, LIFE);
        expiredTls = serverTls(own, Duration.ofSeconds(-10));
        warmUp();
    }

    private static SSLContext serverTls(CertificateAuthority authority, Duration life) throws Exception {
        CertificateAuthority.Issued issued = authority.issue("own", List.of(FIRST, NAME), life);
        SSLContext tls = SSLContext.getInstance("TLS");
        PemKeyCertOptions keys = new PemKeyCertOptions()
                .setCertValue(Buffer.buffer(issued.certificate()))
                .setKeyValue(Buffer.buffer(issued.key()));
        tls.init(keys.getKeyManagerFactory(null).getKeyManagers(), null, null);
        return tls;
    }

    /** On a busy machine, a JVM's first handshakes take seconds, which must not count against a client's timeout. */
    private void warmUp() throws IOException {
        try (FaultyProxy proxy = new FaultyProxy(FIRST, 0, tls)) {
            for (int i = 0; i < 3; i++) {
                SSLContext client = ClientTls.context(directory.resolve("own.crt"), null);
                try (Socket socket = client.getSocketFactory().createSocket(FIRST, proxy.port())) {
                    socket.getOutputStream().write("GET /v1/kv/a/b HTTP/1.1\r\n\r\n".getBytes(UTF_8));
                    assertThat(socket.getInputStream().read()).isPositive();
                }
            }
        }
    }

    /** Starts all cases, and returns a test for the result of each. The directory is for certificates. */
    public static List<DynamicTest> run(Language language, Path directory) throws Exception {
        NetworkCases cases = new NetworkCases(language, directory);
        List<DynamicTest> tests = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        JsonNode file =
                new ObjectMapper().readTree(Path.of("clients/cases.json").toFile());
        file.required("network").forEachEntry((name, script) -> {
            FutureTask<String> result = new FutureTask<>(() -> {
                cases.play(name, script);
                return name;
            });
            threads.add(Thread.ofPlatform().daemon().start(result));
            tests.add(DynamicTest.dynamicTest(name, () -> {
                try {
                    result.get(2, TimeUnit.MINUTES);
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof TimeoutException)) {
                        throw e.getCause();
                    }
                    for (Thread other : threads) {
                        other.join(Duration.ofMinutes(2));
                    }
                    cases.repeat(name, script, MAX_REPEATS);
                }
            }));
        });
        return tests;
    }

    /** Adapts a program that takes {@code URL TIMEOUT_MILLIS [CA_FILE]}, and prints a line for each line of input. */
    public static Language program(Supplier<ProcessBuilder> program) {
        return (url, timeoutMillis, ca) -> {
            ProcessBuilder builder = program.get().redirectError(ProcessBuilder.Redirect.INHERIT);
            builder.command().addAll(List.of(url, String.valueOf(timeoutMillis)));
            if (ca != null) {
                builder.command().add(ca.toString());
            }
            return new ClientProcess(builder.start());
        };
    }

    private record ClientProcess(Process process) implements Client {
        @Override
        public String ask(String command) throws IOException {
            process.outputWriter(UTF_8).append(command).append('\n').flush();
            return String.valueOf(process.inputReader(UTF_8).readLine());
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }

    private CertificateAuthority authority(String name) throws IOException {
        CertificateAuthority authority = CertificateAuthority.create(name, LIFE);
        Files.writeString(directory.resolve(name + ".crt"), authority.text().certificate());
        return authority;
    }

    private void repeat(String name, JsonNode script, int times) throws Exception {
        try {
            play(name, script);
        } catch (TimeoutException e) {
            if (times == 1) {
                throw e;
            }
            repeat(name, script, times - 1);
        }
    }

    @SuppressWarnings("try") // The second proxy only has to be there.
    private void play(String name, JsonNode script) throws Exception {
        Path ca = script.has("ca") ? directory.resolve(script.get("ca").asText() + ".crt") : null;
        boolean usesName = script.path("dns").asBoolean();
        String origin = (ca == null ? "http://" : "https://") + (usesName ? NAME : FIRST);
        SSLContext served = script.has("expired") ? expiredTls : tls;
        try (FaultyProxy proxy = new FaultyProxy(FIRST, 0, ca == null ? null : served);
                FaultyProxy second = usesName ? secondProxy(proxy.port()) : null;
                Client client = language.connect(origin + ":" + proxy.port(), TIMEOUT_MILLIS, ca)) {
            for (JsonNode step : script.required("steps")) {
                take(step, proxy, client, name + ": " + step);
            }
        }
    }

    private static FaultyProxy secondProxy(int port) throws IOException {
        try {
            return new FaultyProxy(SECOND, port, null);
        } catch (BindException e) {
            return abort("needs the loopback address " + SECOND + ": " + e);
        }
    }

    private static String ask(Client client, String command, String description) throws Exception {
        long began = System.nanoTime();
        String result = client.ask(command);
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        if (result.matches(".*(transient|unknown).*") && millis > TIMEOUT_MILLIS * 3 / 4) {
            throw new TimeoutException(description + " gave " + result + " after " + millis + " ms");
        }
        return result;
    }

    private static void take(JsonNode step, FaultyProxy proxy, Client client, String description) throws Exception {
        if (step.has("fault")) {
            proxy.inject(
                    step.get("fault").asText(), (int) (step.path("ofTimeout").asDouble() * TIMEOUT_MILLIS));
        } else if (step.has("open")) {
            proxy.gather(step.get("open").asInt());
            assertThat(ask(client, "get " + step.get("open"), description))
                    .as(description)
                    .isEqualTo(FIRST);
        } else if (step.has("mostConnections")) {
            assertThat(proxy.acceptedConnections())
                    .as(description)
                    .isLessThanOrEqualTo(step.get("mostConnections").asInt());
        } else {
            String command = step.required("ask").asText();
            String expected = step.required("gives").asText();
            long end = System.nanoTime() + (step.has("eventually") ? TimeUnit.SECONDS.toNanos(75) : 0);
            String result = expected.equals("transient") ? client.ask(command) : ask(client, command, description);
            while (!result.equals(expected) && System.nanoTime() < end) {
                Thread.sleep(100);
                result = ask(client, command, description);
            }
            assertThat(result).as(description).isEqualTo(expected);
        }
    }
}
