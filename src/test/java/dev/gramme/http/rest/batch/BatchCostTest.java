package dev.gramme.http.rest.batch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.Json;
import dev.gramme.http.RawHttp;
import dev.gramme.http.RestServer;
import dev.gramme.testing.Allocations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts what a node's loops allocate for the batches of the Java client, with values of 1 KiB. */
class BatchCostTest {
    private static final int OPERATIONS = 50;
    private static final String GET = "'op':'get','resolve':'siblings'";
    private static final String PUT = "'op':'put','ifNoneMatch':'\\'none\\'','base64':'" + "/".repeat(1_368) + "'";

    @Test
    @Tag("slow")
    void an_operation_allocates_a_small_multiple_of_its_value(@TempDir Path directory) throws IOException {
        Set<Thread> others = Thread.getAllStackTraces().keySet();
        try (RestServer server = new RestServer(directory);
                RawHttp http = new RawHttp(URI.create(server.url()).toURL())) {
            send(http, PUT, "204");
            List<Thread> loops = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread ->
                            !others.contains(thread) && thread.getName().contains("loop"))
                    .toList();

            assertThat(bytesPerOperation(loops, () -> send(http, GET, "200"))).isBetween(1_000L, 18_000L);
            assertThat(bytesPerOperation(loops, () -> send(http, PUT, "204"))).isBetween(1_000L, 50_000L);
        }
    }

    /** Takes the least of several rounds, because class loading and background work only add to it. */
    private static long bytesPerOperation(List<Thread> loops, Runnable batch) {
        return IntStream.range(0, 8)
                .mapToLong(round -> Allocations.bytesOf(loops, batch) / OPERATIONS)
                .min()
                .orElseThrow();
    }

    private static void send(RawHttp http, String fields, String status) {
        IntFunction<String> operation = i -> "{'bucket':'b','key':'k" + i + "'," + fields + "}";
        String batch = IntStream.range(0, OPERATIONS).mapToObj(operation).collect(Collectors.joining(",", "[", "]"));
        try {
            RawHttp.Answer answer = http.send("POST", "/v1/batch?timeout=60000", batch.replace('\'', '"'));
            assertThat(Json.tree(answer.body()).findValuesAsText("status"))
                    .as("%s", answer.body())
                    .containsOnly(status);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
