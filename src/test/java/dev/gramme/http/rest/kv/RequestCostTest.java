package dev.gramme.http.rest.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.RawHttp;
import dev.gramme.http.RestServer;
import dev.gramme.testing.Allocations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts what the loops of one node allocate for a single get or put of 1 KiB, from the socket to the socket. */
class RequestCostTest {
    private static final int REQUESTS = 100;

    @Test
    @Tag("slow")
    void a_request_allocates_a_small_multiple_of_its_value(@TempDir Path directory) throws IOException {
        Set<Thread> others = Thread.getAllStackTraces().keySet();
        try (RestServer server = new RestServer(directory);
                RawHttp http = new RawHttp(URI.create(server.url()).toURL())) {
            send(http, "PUT", "/v1/kv/b/k", 204);
            List<Thread> loops = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread ->
                            !others.contains(thread) && thread.getName().contains("loop"))
                    .toList();

            long ofPut = typicalBytes(loops, http, "PUT", 204);
            long ofGet = typicalBytes(loops, http, "GET", 200);

            assertThat(ofGet).isBetween(1_000L, 14_800L);
            assertThat(ofPut).isBetween(1_000L, 25_000L);
        }
    }

    /** Takes the lower quartile: class loading and background work add to some requests, and others end late. */
    private static long typicalBytes(List<Thread> loops, RawHttp http, String method, int status) {
        return IntStream.range(0, REQUESTS)
                .mapToLong(i -> Allocations.bytesOf(loops, () -> send(http, method, "/v1/kv/b/k" + i, status)))
                .sorted()
                .skip(REQUESTS / 4)
                .findFirst()
                .orElseThrow();
    }

    private static void send(RawHttp http, String method, String path, int status) {
        try {
            String body = method.equals("PUT") ? "v".repeat(1_024) : "";
            assertThat(http.send(method, path + "?timeout=60000", body).status())
                    .isEqualTo(status);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
