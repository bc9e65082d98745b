package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.Markers;
import dev.gramme.testing.Prerequisites;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes a unique marker through every feature of real nodes, deletes each in another way, and searches all their
 * files. The second half runs a week later by the nodes' clocks, when streams and retries need nothing any more.
 */
@Tag("native-in-ci")
@Tag("mostly-waits")
class ErasureIT {
    private static final String JSON = "application/json";
    private static final String ITEM = "'Item':{'id':{'S':'%s'},'mail':{'S':'%s'},'note':{'S':'%s'}}";

    private final Markers markers = new Markers(1);

    @TempDir
    private Path directory;

    private TestCluster cluster;

    @Test
    void no_file_has_what_was_deleted_before_the_watermark() throws Exception {
        Prerequisites.requirePrograms("faketime");
        try (TestCluster started =
                TestCluster.start(directory, 4, "--partitions", "8", "--collect-after", "2", "--dynamodb")) {
            cluster = started;
            Members.awaitComplete(cluster);
            createBuckets();
            writeValues();
            cluster.node(4).kill9();
            send("PUT", "/v1/kv/plain/hinted", markers.of("value written while a member is down"));
            deleteValues();
            Instant deleted = Instant.now();
            Set<String> withoutRetention = Set.copyOf(markers.labels());
            assertThat(found()).containsOnlyKeys(withoutRetention);
            await("the member is named", () -> status().toString().contains("n4 does not answer"));
            cluster.node(4).start().awaitReady();

            eraseUpTo(deleted);
            assertThat(found()).isEmpty();

            Instant retained = Instant.now();
            writeAndDeleteWithRetention();
            writeAndDeleteItems();
            writeAndDeleteTable();
            writeAndDropBucket();
            Instant end = Instant.now();
            assertThat(found().keySet())
                    .containsAll(markers.labels().stream()
                            .filter(label -> !withoutRetention.contains(label))
                            .toList());
            Program.Run run =
                    Program.run(directory, "erase", "--url", cluster.node(2).url());
            assertThat(run.status()).as(run.out() + run.err()).isZero();
            assertThat(run.out())
                    .contains("everything deleted before", "change streams retain events", "erase again after");
            assertThat(watermark()).isAfter(deleted).isBefore(retained);
            assertThat(found()).containsKeys("name in a stream", "value in a history", "item in a stream");

            restartAWeekLater();
            await(
                    "a round has run by itself",
                    () -> Instant.parse(status().getString("lastRound")).isAfter(end));
            eraseUpTo(end);
            assertThat(found()).isEmpty();
            assertThat(cluster.node(3).get("/v1/kv/documents/ann").body()).isEqualTo("{\"kept\":1}");
            assertThat(cluster.node(3).get("/v1/kv/plain/replaced").body()).isEqualTo("new");
            assertThat(cluster.nodes()).noneMatch(node -> node.log().contains("Damage found"));
        }
    }

    private void createBuckets() {
        send("PUT", "/v1/buckets/plain", "{\"conflictPolicy\":\"last-write-wins\"}");
        send("PUT", "/v1/buckets/orders", "{\"records\":true}");
        send("PUT", "/v1/buckets/documents", "{\"conflictPolicy\":\"merge\"}");
        send("PUT", "/v1/buckets/strong", "{\"consistency\":\"strong\"}");
        send(
                "PUT",
                "/v1/buckets/indexed",
                "{\"conflictPolicy\":\"last-write-wins\",\"indexes\":{\"mail\":[\"/mail\"]}}");
        send("PUT", "/v1/buckets/keys", "{\"changes\":\"keys\"}");
        send("PUT", "/v1/buckets/history", "{\"consistency\":\"strong\",\"changes\":\"history\"}");
    }

    private void writeValues() {
        send("PUT", "/v1/kv/plain/replaced", markers.of("replaced value"));
        send("PUT", "/v1/kv/plain/large", "0".repeat(40_000) + markers.of("large value"));
        send(
                "PUT",
                "/v1/kv/siblings/" + markers.of("name"),
                markers.of("deleted value"),
                "Gramme-Meta-Note",
                markers.of("metadata"));
        send("PUT", "/v1/kv/siblings/short-lived", markers.of("expired value"), "Gramme-Ttl", "1");
        send("PUT", "/v1/kv/siblings/mixed", "stays");
        send("PUT", "/v1/kv/siblings/mixed", markers.of("expired sibling"), "Gramme-Ttl", "1");
        send("PUT", "/v1/kv/orders/ann/" + markers.of("sort key"), markers.of("record"));
        send("PUT", "/v1/kv/strong/ann", markers.of("strong value"));
        send("PUT", "/v1/kv/indexed/ann", json("{'mail':'%s'}", "index entry"));
        send("PUT", "/v1/kv/documents/ann", json("{'kept':1,'%s':'%s'}", "field name", "removed field"));
        send("PATCH", "/v1/kv/documents/ann", json("{'increment':{'/%s':5}}", "counter"));
        send("PUT", "/v1/kv/documents/bob", json("{'passport':'%s'}", "deleted document"));
    }

    private void deleteValues() {
        send("PUT", "/v1/kv/plain/replaced", "new");
        send("PUT", "/v1/kv/indexed/ann", "{\"mail\":\"other\"}");
        send("PATCH", "/v1/kv/documents/ann", json("{'remove':['/%s','/%s']}", "field name", "counter"));
        for (String key : List.of(
                "plain/large",
                "plain/hinted",
                "siblings/" + markers.of("name"),
                "orders/ann/" + markers.of("sort key"),
                "strong/ann",
                "documents/bob")) {
            send("DELETE", "/v1/kv/" + key, "");
        }
        await("the values have expired", () -> cluster.node(1).status("/v1/kv/siblings/mixed") == 200);
    }

    private void writeAndDeleteWithRetention() {
        send("PUT", "/v1/kv/keys/" + markers.of("name in a stream"), "value");
        send("DELETE", "/v1/kv/keys/" + markers.of("name in a stream"), "");
        send("PUT", "/v1/kv/history/ann", markers.of("value in a history"));
        send("PUT", "/v1/kv/history/ann", "new");
        send(
                "PATCH",
                "/v1/kv/strong/bob",
                json("{'set':{'/mail':'%s'}}", "returned value"),
                "Prefer",
                "return=representation");
        send("PUT", "/v1/kv/strong/bob", "new");
        send(
                "POST",
                "/v1/transactions",
                json("[{'op':'put','bucket':'strong','key':'cy','text':'%s'}]", "value of a transaction"));
        send(
                "POST",
                "/v1/transactions",
                "[{'op':'get','bucket':'strong','key':'cy'},{'op':'put','bucket':'strong','key':'dee','text':'x'}]"
                        .replace('\'', '"'));
        send("DELETE", "/v1/kv/strong/cy", "");
        send("PUT", "/v1/kv/plain/" + markers.of("prefix of a bulk delete") + "-1", "value");
        send("DELETE", "/v1/kv/plain?prefix=" + markers.of("prefix of a bulk delete"), "");
        await(
                "the bulk delete is done",
                () -> cluster.node(1).get("/v1/deletes/plain").body().contains("done"));
    }

    private void writeAndDeleteItems() {
        createTable("people", "");
        call("PutItem", "people", json(ITEM, "key of an item", "index key of an item", "projected attribute"));
        awaitIndexed("people", "projected attribute");
        call("DeleteItem", "people", json("'Key':{'id':{'S':'%s'}}", "key of an item"));

        createTable("visits", ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}");
        call("PutItem", "visits", json("'Item':{'id':{'S':'ann'},'note':{'S':'%s'}}", "item in a stream"));
        call("PutItem", "visits", "'Item':{'id':{'S':'ann'}}");
    }

    private void writeAndDeleteTable() {
        createTable("former", "");
        call(
                "PutItem",
                "former",
                json(ITEM, "key in a deleted table", "index key in a deleted table", "item in a deleted table"));
        awaitIndexed("former", "item in a deleted table");
        String buckets = cluster.node(1).get("/v1/buckets").body();
        Matcher bucket = Pattern.compile("dynamodb\\.former\\.[\\w.-]+").matcher(buckets);
        assertThat(bucket.find()).as(buckets).isTrue();
        call("DeleteTable", "former", "");
        await(
                "the table is emptied",
                () -> cluster.node(1)
                        .get("/v1/deletes/" + bucket.group())
                        .body()
                        .contains("done"));
    }

    private void writeAndDropBucket() {
        send(
                "PUT",
                "/v1/buckets/dropped",
                json("{'consistency':'strong','changes':'history','indexes':{'mail':['/mail']}}"));
        send(
                "PUT",
                "/v1/kv/dropped/" + markers.of("name in a dropped bucket"),
                json("{'mail':'%s','note':'%s'}", "entry of a dropped bucket", "value in a dropped bucket"));
        send("DELETE", "/v1/buckets/dropped", "");
        await(
                "the name of the dropped bucket is free",
                () -> !cluster.node(1).get("/v1/buckets/dropped").body().contains("dropping"));
    }

    private void createTable(String name, String options) {
        call("CreateTable", name, """
                'BillingMode':'PAY_PER_REQUEST',
                'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],
                'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'},
                  {'AttributeName':'mail','AttributeType':'S'}],
                'GlobalSecondaryIndexes':[{'IndexName':'by-mail','Projection':{'ProjectionType':'ALL'},
                  'KeySchema':[{'AttributeName':'mail','KeyType':'HASH'}]}]
                """ + options);
    }

    private void awaitIndexed(String table, String label) {
        await(
                "the index has the item",
                () -> call("Scan", table, "'IndexName':'by-mail'").contains(markers.of(label)));
    }

    private String call(String operation, String table, String parameters) {
        String body = "{'TableName':'" + table + "'" + (parameters.isEmpty() ? "" : "," + parameters) + "}";
        HttpResponse<String> response = Awaitility.await(operation)
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> cluster.node(1)
                                .send(
                                        "/console/dynamodb",
                                        request -> request.header("X-Amz-Target", "DynamoDB_20120810." + operation)
                                                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))),
                        answer -> answer.statusCode() < 500);
        assertThat(response.statusCode()).as(operation + ": " + response.body()).isEqualTo(200);
        return response.body();
    }

    private void restartAWeekLater() throws InterruptedException {
        cluster.nodes().forEach(TestNode::terminate);
        for (TestNode node : cluster.nodes()) {
            node.awaitEnd();
        }
        cluster.nodes().forEach(node -> node.withClock(Duration.ofDays(7)).start());
        cluster.awaitReady();
    }

    private String json(String format, String... labels) {
        return String.format(
                Locale.ROOT,
                format.replace('\'', '"'),
                Stream.of(labels).map(markers::of).toArray());
    }

    private void send(String method, String path, String body, String... headers) {
        String idempotencyKey = UUID.randomUUID().toString();
        HttpResponse<String> response = Awaitility.await(method + " " + path)
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> cluster.node(1).send(path, request -> {
                            request.method(method, HttpRequest.BodyPublishers.ofString(body))
                                    .header("Idempotency-Key", idempotencyKey);
                            if (!body.isEmpty()) {
                                request.header(
                                        "Content-Type",
                                        body.startsWith("{") || body.startsWith("[") ? JSON : "text/plain");
                            }
                            return headers.length == 0 ? request : request.headers(headers);
                        }),
                        answer -> answer.statusCode() < 500);
        assertThat(response.statusCode())
                .as(method + " " + path + ": " + response.body())
                .isBetween(200, 299);
    }

    /** Tombstones hold the watermark back until they are purged, so this may take several rounds. */
    private void eraseUpTo(Instant time) {
        await("the watermark has passed " + time, () -> {
            if (status().getJsonObject("round") == null && !watermark().isAfter(time)) {
                send("POST", "/v1/cluster/erasure", "");
            }
            return watermark().isAfter(time);
        });
    }

    private void await(String what, Callable<Boolean> condition) {
        try {
            Awaitility.await(what)
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(500))
                    .until(condition);
        } catch (ConditionTimeoutException timeout) {
            throw new AssertionError(what + ": " + status(), timeout);
        }
    }

    private JsonObject status() {
        return new JsonObject(cluster.node(1).get("/v1/cluster/erasure").body());
    }

    private Instant watermark() {
        return Instant.parse(status().getString("erasedBefore", Instant.EPOCH.toString()));
    }

    private SortedMap<String, List<String>> found() throws IOException {
        SortedMap<String, List<String>> found = new TreeMap<>();
        for (TestNode node : cluster.nodes()) {
            markers.findIn(node.data())
                    .forEach((label, files) -> found.computeIfAbsent(label, first -> new ArrayList<>())
                            .add(node.id() + " " + files));
        }
        return found;
    }
}
