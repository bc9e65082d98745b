package dev.gramme.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.amazonaws.services.lambda.runtime.events.DynamodbEvent;
import com.amazonaws.services.lambda.runtime.events.DynamodbEvent.DynamodbStreamRecord;
import com.amazonaws.services.lambda.runtime.events.StreamsEventResponse;
import com.amazonaws.services.lambda.runtime.serialization.events.LambdaEventSerializers;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.http.Client;
import dev.gramme.http.RestServer;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.changes.SequenceNumbers;
import dev.gramme.tls.Issuer;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.TableClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that name a table, and the delivery of changes to handlers, at a real node. */
@Timeout(120)
class TableCommandsTest {
    private static RestServer server;
    private static TableClient tables;

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = new RestServer(directory, Map.of("dynamodb", "true"));
        tables = TableClient.at(
                new ConnectionFlags().newClient().to(server.url()), "", () -> Retries.within(Duration.ofMinutes(1)));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static JsonNode call(String operation, String table, String json) {
        return tables.call(
                operation,
                ((ObjectNode) StoredItems.parse(Bytes.utf8(json.replace('\'', '"')))).put("TableName", table));
    }

    /** Creates a table with the items 1, 2 and 3 under one binary key. */
    private static void create(String table) {
        call("CreateTable", table, """
            {'KeySchema':[{'AttributeName':'id','KeyType':'HASH'},{'AttributeName':'n','KeyType':'RANGE'}],
             'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'B'},{'AttributeName':'n','AttributeType':'N'}],
             'BillingMode':'PAY_PER_REQUEST','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}}""");
        IntStream.rangeClosed(1, 3).forEach(n -> call("PutItem", table, "{'Item':" + item(n) + "}"));
    }

    private static String item(int n) {
        return "{\"id\":{\"B\":\"AP8=\"},\"n\":{\"N\":\"" + n + "\"}}";
    }

    private static Run run(String command, int status) {
        Run run = Terminal.run((command + " -u " + server.url()).split(" "));
        assertThat(run.status()).as("%s: %s", command, run).isEqualTo(status);
        return run;
    }

    private static String out(String command) {
        return run(command, 0).out();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 100})
    void reading_commands_find_a_table_and_speak_dynamodb_json(int nameLength) {
        String name = "t".repeat(nameLength);
        create(name);

        assertThat(out("ls " + name + " --prefix AA==")).isEqualTo("AP8=\t1\nAP8=\t2\nAP8=\t3\n");
        assertThat(out("ls " + name + " AP8= --from 2 --to 10")).isEqualTo("2\n3\n");
        assertThat(out("get " + name + " AP8= --sort 2.0")).isEqualTo(item(2));
        assertThat(out("explain " + name + " AP8= --sort 2")).contains("bytes");
        assertThat(out("bucket get " + name)).contains("strong");
        assertThat(out("watch " + name + " --after start --count 3")).contains(item(2), "\"position\":");
        assertThat(run("get " + name + " AP8=", 2).err()).contains("--sort");
        assertThat(run("get " + name + " AP8= --sort two", 4).err()).contains("must be a number");
    }

    @Test
    void only_the_flag_lets_a_command_change_a_table() {
        create("guarded");
        for (String command : List.of(
                "delete guarded --all -y",
                "delete guarded AP8= --sort 1",
                "put guarded k v",
                "update guarded k --remove /a",
                "bucket set guarded --ttl 1")) {
            assertThat(run(command, 4).err()).contains("Add --table");
        }

        out("put guarded AP8= --sort 4 --table " + item(4));
        out("delete guarded AP8= --sort 1 --table");
        assertThat(call("Scan", "guarded", "{}").path("Items"))
                .map(JsonNode::toString)
                .containsExactly(item(2), item(3), item(4));
        run("put guarded AP8= --sort 5 --table text", 4);
        assertThat(run("delete guarded --all -y --table", 0).err()).contains("3 keys or records of table guarded");
        assertThat(call("Scan", "guarded", "{}").path("Items")).isEmpty();
    }

    @Test
    void a_range_in_a_table_without_a_sort_key_is_refused_instead_of_found_empty() {
        call("CreateTable", "flat", """
            {'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],'BillingMode':'PAY_PER_REQUEST',
             'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]}""");
        call("PutItem", "flat", "{'Item':{'id':{'S':'k'}}}");

        for (String command : List.of("delete flat k --all -y --table", "ls flat k")) {
            assertThat(run(command, 4).err()).contains("has no sort key");
        }
    }

    @Test
    void a_bucket_with_values_or_properties_has_precedence() {
        create("both");
        out("put both k v --no-table");
        assertThat(out("ls both")).isEqualTo("k\n");
        out("bucket set both --changes keys");
        out("delete both k");

        assertThat(out("ls both")).isEmpty();
        assertThat(out("ls both --table")).hasLineCount(3);
        for (String command : List.of("ls both", "watch both --count 0")) {
            assertThat(run(command, 0).err()).contains("a table has this name too", "--table");
            assertThat(run(command + " --no-table", 0).err()).isEmpty();
        }
    }

    @Test
    void commands_for_buckets_say_that_a_name_is_a_table(@TempDir Path directory) throws IOException {
        create("hidden");
        Path keys = Files.writeString(directory.resolve("keys.csv"), "key,value\nk,v\n");
        Path get = Files.writeString(directory.resolve("get"), "{\"op\":\"get\",\"bucket\":\"hidden\",\"key\":\"k\"}");
        for (String command : List.of("import --bucket hidden " + keys, "bench --bucket hidden", "transact " + get)) {
            assertThat(run(command, 4).err()).contains("hidden is a DynamoDB table");
        }

        out("import --bucket hidden --no-table " + keys);
        assertThat(out("ls hidden")).isEqualTo("k\n");
    }

    @Test
    void a_key_for_one_table_finds_that_table_and_learns_of_no_other() {
        create("mine");
        create("theirs");
        out("bucket set gramme-watches --consistency strong");
        try {
            useKey(List.of(Permission.READ, Permission.WRITE), "mine", "gramme-watches");
            assertThat(out("watch mine --name own --after start --count 3")).hasLineCount(3);
            assertThat(out("export mine")).contains("AP8=");
            assertThat(run("ls theirs --table", 4).err()).contains("there is no table");

            useKey(List.of(Permission.WRITE), "mine");
            assertThat(run("delete mine AP8=", 4).err()).contains("Add --table or --no-table");
            out("delete mine AP8= --sort 1 --table");
        } finally {
            server.client = null;
        }
        assertThat(out("ls mine")).hasLineCount(2);
    }

    private static void useKey(List<Permission> permissions, String... buckets) {
        server.client = Client.ofKeys(List.of(new Grant("app", permissions, List.of(buckets))), System.nanoTime());
    }

    @Test
    void a_failed_lookup_does_not_turn_a_table_into_an_empty_bucket() throws IOException {
        for (Reply failure : List.of(Reply.lost(), Reply.of(503, ""))) {
            try (FakeNode node = new FakeNode()) {
                node.tables = name -> failure;
                Run run = Terminal.run("delete", "orders", "k", "--json", "-u", node.url());

                assertThat(run.status()).isEqualTo(4);
                assertThat(run.out()).contains("failed");
                assertThat(node.asked).isEmpty();
            }
        }
    }

    /** Converts events and responses as Lambda's runtime for Java does. */
    private static FakeNode lambda(Function<DynamodbEvent, StreamsEventResponse> handler) throws IOException {
        ClassLoader loader = DynamodbEvent.class.getClassLoader();
        return new FakeNode().answering(asked -> {
            DynamodbEvent event = LambdaEventSerializers.serializerFor(DynamodbEvent.class, loader)
                    .fromJson(asked.body());
            ByteArrayOutputStream json = new ByteArrayOutputStream();
            LambdaEventSerializers.serializerFor(StreamsEventResponse.class, loader)
                    .toJson(handler.apply(event), json);
            return Reply.json(json.toString(StandardCharsets.UTF_8));
        });
    }

    @Test
    void a_lambda_handler_gets_every_change_although_it_fails_within_batches_and_the_command_restarts()
            throws IOException {
        create("orders");
        call("UpdateTimeToLive", "orders", "{'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'until'}}");
        call(
                "PutItem",
                "orders",
                "{'Item':{'id':{'B':'AP8='},'n':{'N':'1'},'until':{'N':'"
                        + (Instant.now().getEpochSecond() - 3_600) + "'}}}");
        server.node().runTableUpkeep().await().indefinitely();
        List<DynamodbStreamRecord> handled = new CopyOnWriteArrayList<>();
        try (FakeNode handler = lambda(event -> {
            handled.add(event.getRecords().getFirst());
            return new StreamsEventResponse(event.getRecords().stream()
                    .skip(1)
                    .limit(1)
                    .map(second -> new StreamsEventResponse.BatchItemFailure(
                            second.getDynamodb().getSequenceNumber()))
                    .toList());
        })) {
            out("watch orders --after start --count 2 --post " + handler.url());
            out("watch orders --after start --count 3 --post " + handler.url());
        }

        String arn = call("DescribeTable", "orders", "{}")
                .at("/Table/LatestStreamArn")
                .asText();
        assertThat(handled).hasSize(5).doesNotHaveDuplicates().allSatisfy(each -> {
            assertThat(each.getEventSourceARN()).isEqualTo(arn);
            assertThat(each.getDynamodb().getKeys().get("id").getB()).isEqualTo(ByteBuffer.wrap(new byte[] {0, -1}));
            assertThat(each.getDynamodb().getApproximateCreationDateTime()).isCloseTo(Instant.now(), 3_600_000);
            assertThat(each.getDynamodb().getOldImage()).isNull();
        });
        handled.removeIf(each -> !each.getDynamodb().getKeys().get("n").getN().equals("1"));
        assertThat(handled).map(DynamodbStreamRecord::getEventName).containsExactly("INSERT", "MODIFY", "REMOVE");
        assertThat(handled.get(1).getDynamodb().getNewImage()).containsKey("until");
        assertThat(handled.getLast().getUserIdentity().getPrincipalId()).isEqualTo("dynamodb.amazonaws.com");
        assertThat(handled.getLast().getUserIdentity().getType()).isEqualTo("Service");
    }

    @Test
    void the_last_changes_of_a_disabled_stream_are_delivered() {
        create("ended");
        out("watch ended --after start --count 1 --name last");
        call("UpdateTable", "ended", "{'StreamSpecification':{'StreamEnabled':false}}");

        Run rest = run("watch ended --name last", 4);

        assertThat(rest.out()).hasLineCount(2);
        assertThat(rest.err()).contains("has ended");
    }

    @Test
    void an_event_that_always_fails_is_skipped_only_on_request() throws IOException {
        out("bucket set jobs --consistency strong --changes history");
        List.of("1", "666", "3").forEach(value -> out("put jobs k -t application/json " + value));
        try (FakeNode handler =
                new FakeNode().answering(asked -> Reply.of(asked.body().contains("\"json\":666") ? 400 : 200, "no"))) {
            String watch = "watch jobs --name billing --batch-size 1 --header Token=t --post " + handler.url();
            run(watch + " --after start --give-up 0", 4);
            String advice = run(watch + " --give-up 0", 4).err();
            out(watch + " --count 1 "
                    + advice.substring(advice.indexOf("--restart")).strip());

            assertThat(handler.asked)
                    .allMatch(asked -> "t".equals(asked.header("Token")))
                    .map(asked -> StoredItems.parse(Bytes.utf8(asked.body()))
                            .at("/changes/0/json")
                            .asInt())
                    .containsExactly(1, 666, 666, 3);
        }
    }

    @Test
    void a_name_without_a_stream_may_be_that_of_a_missing_table() {
        assertThat(run("watch unborn", 4).err()).contains("gramme bucket set", "no table unborn");
        assertThat(run("watch unborn --no-table", 4).err()).doesNotContain("no table");
    }

    @Test
    void following_the_advice_skips_only_the_record_that_fails_its_batch() throws IOException {
        create("strict");
        call("DeleteItem", "strict", "{'Key':" + item(1) + "}");
        call("PutItem", "strict", "{'Item':" + item(4) + "}");
        Set<String> handled = ConcurrentHashMap.newKeySet();
        try (FakeNode handler = new FakeNode().answering(asked -> {
            JsonNode records = StoredItems.parse(Bytes.utf8(asked.body())).path("Records");
            if (asked.body().contains("REMOVE")) {
                return Reply.json("{\"errorType\":\"KeyError\"}");
            }
            records.forEach(
                    each -> handled.add(each.at("/dynamodb/NewImage/n/N").asText()));
            return Reply.json("null");
        })) {
            String watch = "watch strict --after start --give-up 0 --post " + handler.url();
            String advice = run(watch, 4).err();
            out(watch + " --count " + (4 - handled.size()) + " "
                    + advice.substring(advice.indexOf("--restart")).strip());
        }
        assertThat(handled).containsExactlyInAnyOrder("1", "2", "3", "4");
    }

    @Test
    void an_outage_of_the_handler_brings_no_advice_to_skip() throws IOException {
        create("waiting");
        for (Reply outage : List.of(Reply.of(503, ""), Reply.of(401, ""), Reply.lost())) {
            try (FakeNode handler = new FakeNode().answering(outage)) {
                assertThat(run("watch waiting --after start --give-up 0 --post " + handler.url(), 4)
                                .err())
                        .contains("Check the handler")
                        .doesNotContain("--restart");
            }
        }
    }

    @Test
    void a_table_saves_the_position_behind_a_finished_page_and_continues_one_inside_it(@TempDir Path directory)
            throws IOException {
        create("paged");
        Path file = directory.resolve("position");
        String watch = "watch paged --after start --resume " + file;
        JsonNode last = StoredItems.parse(
                Bytes.utf8(out(watch + " --count 3").lines().toList().getLast()));
        Position behind = Position.parse("any", last.path("position").asText());
        Position at = SequenceNumbers.parse(
                behind.shard(), last.at("/dynamodb/SequenceNumber").asText());

        // A position in the record's own page would expire with that page.
        assertThat(behind).isEqualTo(new Position(at.shard(), at.page() + 1, 0, at.stamp()));
        assertThat(file).content().contains(behind.text());

        Position ofVersion08 = new Position(at.shard(), at.page(), at.index() + 1, at.stamp());
        Files.writeString(file, Files.readString(file).replace(behind.text(), ofVersion08.text()));
        call("DeleteItem", "paged", "{'Key':" + item(3) + "}");
        assertThat(out(watch + " --count 1")).contains("REMOVE");
    }

    @Test
    void a_handler_with_a_private_ca_is_trusted_with_the_flag_that_the_error_names(@TempDir Path directory)
            throws IOException {
        create("secure");
        Path ca = directory.resolve("ca.crt");
        HttpsServer handler = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        handler.setHttpsConfigurator(new HttpsConfigurator(new Issuer().server(ca)));
        handler.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(204, -1);
            }
        });
        handler.start();
        try {
            String watch = "watch secure --after start --count 3 --give-up 0 --post https://127.0.0.1:"
                    + handler.getAddress().getPort();
            assertThat(run(watch, 4).err()).contains("--ca").doesNotContain("--restart");
            out(watch + " --ca " + ca);
        } finally {
            handler.stop(0);
        }
    }
}
