package dev.gramme.it.measurements;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares requests for documents that merge themselves with those for plain values, in {@link RequestBlocks}.
 *
 * <p>Start it by hand, after {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=DocumentMeasurement failsafe:integration-test</pre>
 *
 * <p>The table is printed and written to {@code target/figures/documents.md}. System properties: {@code
 * gramme.documents.requests}, the requests in each block (2,000), {@code gramme.documents.pairs}, the number of
 * pairs (5), and {@code gramme.documents.only}, the beginning of the name of a comparison.
 */
class DocumentMeasurement {
    private static final int REQUESTS = Integer.getInteger("gramme.documents.requests", 2_000);
    private static final int PAIRS = Integer.getInteger("gramme.documents.pairs", 5);
    private static final String ONLY = System.getProperty("gramme.documents.only", "");

    private static final int ELEMENTS = 1_000;
    /**
     * So many documents and values take turns, unless a measurement is about one key. A document remembers the changes
     * of the last hour, so few of them would soon be larger than the values.
     */
    private static final int KEYS = 1_000;

    private static final String JSON = "application/json";

    @TempDir
    private Path directory;

    /** A comparison. The functions return the request with a number to a node. */
    private record Comparison(
            String name, IntFunction<HttpRequest.Builder> document, IntFunction<HttpRequest.Builder> plain) {}

    @Test
    void compare_documents_with_plain_values() throws Exception {
        String large = IntStream.range(0, ELEMENTS)
                .mapToObj(i -> "\"element-" + i + '"')
                .collect(Collectors.joining(",", "{\"items\":[", "]}"));
        List<Comparison> comparisons = List.of(
                new Comparison(
                        "increment one counter, put one key",
                        i -> patch("documents/counter", "{\"increment\":{\"/visits\":1}}"),
                        i -> put("values/counter", String.valueOf(i))),
                new Comparison(
                        "read " + ELEMENTS + " elements",
                        i -> request("documents/large-" + i % KEYS).GET(),
                        i -> request("values/large-" + i % KEYS).GET()),
                new Comparison(
                        "add one to " + ELEMENTS + " elements, put as many bytes",
                        i -> patch("documents/large-" + i % KEYS, "{\"add\":{\"/items\":[\"new-" + i + "\"]}}"),
                        i -> put("values/large-" + i % KEYS, large)));
        StringBuilder table =
                new StringBuilder("| requests | documents/s | plain values/s | ratio |\n|---|---|---|---|\n");
        try (TestCluster cluster = TestCluster.start(Program.own(), directory, id -> Place.onLoopback(), 3);
                RequestBlocks blocks = new RequestBlocks(cluster, REQUESTS, PAIRS, () -> {})) {
            Members.awaitAllUp(cluster);
            blocks.prepare(RequestBlocks.putJson("/v1/buckets/documents", "{\"conflictPolicy\":\"merge\"}"));
            blocks.prepare(RequestBlocks.putJson("/v1/buckets/values", "{\"conflictPolicy\":\"last-write-wins\"}"));
            for (int i = 0; i < KEYS; i++) {
                blocks.prepare(put("documents/large-" + i, large));
                blocks.prepare(put("values/large-" + i, large));
            }
            for (Comparison comparison : comparisons) {
                if (comparison.name().startsWith(ONLY)) {
                    table.append(blocks.compare(comparison.name(), comparison.document(), comparison.plain()));
                }
            }
        }
        Figures.show("documents", table.toString());
    }

    private static HttpRequest.Builder request(String key) {
        return RequestBlocks.to("/v1/kv/" + key);
    }

    private static HttpRequest.Builder put(String key, String value) {
        return RequestBlocks.putJson("/v1/kv/" + key, value);
    }

    private static HttpRequest.Builder patch(String key, String change) {
        return request(key).header("Content-Type", JSON).method("PATCH", BodyPublishers.ofString(change));
    }
}
