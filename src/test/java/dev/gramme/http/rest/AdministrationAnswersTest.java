package dev.gramme.http.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.http.Growth;
import dev.gramme.http.RawHttp;
import dev.gramme.http.RestNode;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.report.PurgeReport;
import dev.gramme.protocol.message.cluster.StagedChange;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Programs of users read the JSON about the cluster, its buckets and keys. Its fields, their types and their order stay
 * as the file {@code answers.txt} has them.
 */
@QuarkusTest
class AdministrationAnswersTest {
    private static final Path EXPECTED = Path.of("src/test/resources/rest/answers.txt");

    @Inject
    RestNode node;

    @TestHTTPResource
    URL server;

    private final StringBuilder answers = new StringBuilder();

    @BeforeEach
    void reset() {
        node.resetWithReplicas(3);
        node.setFences(PurgeFence.of(7), PurgeFence.NONE);
        node.ring().plan(Growth.plan(node.ring()));
    }

    @Test
    void every_answer_has_the_released_fields_in_their_order() throws IOException {
        askAboutKeysAndBuckets();
        askAboutRepairs();
        askAboutAChangeOfTheRing();
        Path actual = Path.of("target/answers.txt");
        Files.writeString(actual, answers);
        assertEquals(Files.readString(EXPECTED), answers.toString(), () -> EXPECTED + " differs from " + actual);
    }

    private void askAboutKeysAndBuckets() throws IOException {
        ask("GET", "/v1/buckets/b");
        ask("PUT", "/v1/buckets/b", "{\"w\":3,\"resolve\":\"latest\",\"conflictPolicy\":\"last-write-wins\"}");
        ask("PUT", "/v1/buckets/b", "{\"bucket\":\"other\",\"n\":9,\"ttlSeconds\":60}");
        ask("GET", "/v1/backup");
        RawHttp.ask(
                server, "PUT", "/v1/kv/carts/%FF?w=1", "Gramme-Ttl: 60", "Gramme-Meta-Shelf: 7", "Content-Encoding: x");
        RawHttp.ask(server, "PUT", "/v1/kv/carts/%FF?w=1", "Content-Type: text/plain");
        ask("GET", "/v1/kv/carts/%FF?r=1");
        node.liveness("n2", Liveness.DOWN);
        node.requests().explainAsDown("n2");
        ask("GET", "/v1/explain/carts/%FF");
        ask("GET", "/v1/explain/carts/none");
    }

    private void askAboutRepairs() throws IOException {
        ask("GET", "/v1/cluster/repair");
        ask("POST", "/v1/cluster/repair?bucket=b");
        node.purges().add(new PurgeReport(3, true, 12, List.of(), 1_700_000_000_000L));
        node.purges().add(new PurgeReport(4, false, 2, List.of(new NodeId("n3")), 1_700_000_000_000L));
        ask("GET", "/v1/cluster/repair");
        ask("GET", "/v1/cluster/scrub");
        ask("POST", "/v1/cluster/scrub");
        ask("DELETE", "/v1/cluster/scrub");
    }

    private void askAboutAChangeOfTheRing() throws IOException {
        ask("GET", "/v1/cluster/members");
        ask("GET", "/v1/cluster/status");
        ask("GET", "/v1/cluster/ring");
        ask("POST", "/v1/cluster/join", "{\"seeds\":[\"10.0.0.1:7800\"]}");
        ask("POST", "/v1/cluster/leave");
        ask("GET", "/v1/cluster/plan");
        ask("POST", "/v1/cluster/commit", "{\"plan\":\"abc\"}");
        node.ring()
                .stage(
                        new StagedChange(new NodeId("n1"), 1, 1, StagedChange.Kind.WEIGHT, 200, null),
                        new StagedChange(new NodeId("n2"), 2, 1, StagedChange.Kind.REPLACE, 0, new NodeId("n6")));
        Growth.start(node.ring());
        ask("GET", "/v1/cluster/status");
        ask("GET", "/v1/cluster/ring");
        ask("POST", "/v1/cluster/cancel");
    }

    private void ask(String method, String target) throws IOException {
        ask(method, target, "");
    }

    private void ask(String method, String target, String body) throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            RawHttp.Answer answer = http.send(method, target, body);
            answers.append((method + ' ' + target + ' ' + body).strip())
                    .append("\n" + answer.status() + ' ' + answer.header("Content-Type") + '\n')
                    .append(withoutTimes(answer.text()))
                    .append("\n\n");
        }
    }

    /** Replaces the parts that differ each time. */
    private static String withoutTimes(String json) {
        return json.replaceAll("\"2[0-9]{3}-[0-9]{2}-[0-9T:.-]+Z\"", "\"TIME\"")
                .replaceAll("\"context\":\"[^\"]+\"", "\"context\":\"CONTEXT\"")
                .replaceAll("\"format\":[0-9]+", "\"format\":NUMBER")
                .replaceAll("\"timeMillis\":[0-9]+,\"keyBytes", "\"timeMillis\":NUMBER,\"keyBytes")
                .replaceAll("\"[0-9a-f]{10,16}(\":|:)[0-9]+", "\"ACTOR$1COUNTER");
    }
}
