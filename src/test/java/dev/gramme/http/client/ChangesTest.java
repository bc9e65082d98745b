package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.client.Bucket;
import dev.gramme.client.ConditionFailedException;
import dev.gramme.client.Feed;
import dev.gramme.client.Gramme;
import dev.gramme.http.RestServer;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The streams of changes of a real node, read over HTTP, with the Java client and with {@code gramme watch}. */
@Timeout(60)
class ChangesTest {
    private static RestServer server;
    private static Gramme gramme;
    private static HttpClient http;

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = new RestServer(directory);
        gramme = Gramme.connect(server.url());
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        gramme.configure("sharded", Map.of("changes", "keys", "shards", 2));
    }

    @AfterAll
    static void stop() {
        http.shutdownNow();
        gramme.close();
        server.close();
    }

    private static Bucket<String> history(String name) {
        gramme.configure(name, Map.of("consistency", "strong", "changes", "history"));
        return gramme.bucket(name, String.class);
    }

    private static HttpRequest.Builder request(String query) {
        return HttpRequest.newBuilder(URI.create(server.url() + "/v1/changes/" + query));
    }

    @Test
    void a_copy_that_follows_all_shards_becomes_equal_to_the_bucket() {
        Bucket<String> bucket = gramme.bucket("copied", String.class);
        bucket.putAll(Map.of("old", "1", "gone", "1", "changed", "1"));
        gramme.configure("copied", Map.of("changes", "keys", "shards", 3));
        Iterator<Feed.Event<String>> events = bucket.changes().copyAndFollow().iterator();
        Map<String, String> copy = new HashMap<>();
        Runnable applyNext = () -> {
            Feed.Event<String> event = events.next();
            copy.compute(event.key(), (key, before) -> event.value().orElse(null));
        };
        IntStream.range(0, 3).forEach(listed -> applyNext.run());

        bucket.delete("gone");
        bucket.putAll(Map.of("changed", "2", "new", "2"));

        while (!copy.equals(Map.of("old", "1", "changed", "2", "new", "2"))) {
            applyNext.run();
        }
    }

    @Test
    void a_history_has_each_change_once_and_resumes_behind_any_event() {
        Bucket<String> bucket = history("ledger");
        String start = bucket.changes().now();
        bucket.put("k", "a");
        bucket.put("k", "b");
        bucket.delete("k");
        bucket.delete("k");
        bucket.put("k", "c");

        List<Feed.Event<String>> events = bucket.changes().after(start).limit(4).toList();

        assertThat(events)
                .extracting(
                        event -> event.old().orElse("-"), event -> event.value().orElse("-"))
                .containsExactly(tuple("-", "a"), tuple("a", "b"), tuple("b", "-"), tuple("-", "c"));
        assertThat(bucket.changes().after(events.get(1).position()).limit(2))
                .containsExactlyElementsOf(events.subList(2, 4));
    }

    @Test
    void a_transaction_is_an_event_for_each_key_that_it_has_written() {
        Bucket<String> bucket = history("accounts");
        String start = bucket.changes().now();
        gramme.transaction()
                .create(bucket, "ann", "1")
                .create(bucket, "bob", "1")
                .commit();
        assertThatThrownBy(gramme.transaction().create(bucket, "ann", "2").create(bucket, "eve", "2")::commit)
                .isInstanceOf(ConditionFailedException.class);
        gramme.transaction().delete(bucket, "ann").create(bucket, "eve", "3").commit();

        assertThat(bucket.changes().after(start).limit(4))
                .extracting(event -> event.key() + "=" + event.value().orElse("-"))
                .containsExactlyInAnyOrder("ann=1", "bob=1", "ann=-", "eve=3");
    }

    @Test
    void an_expiry_is_an_event_although_nobody_reads_the_key() throws Exception {
        Bucket<String> bucket = history("leases");
        String start = bucket.changes().now();
        bucket.expiringAfter(Duration.ofSeconds(1)).putBlind("k", "holder");
        String written = bucket.changes().after(start).findFirst().orElseThrow().position();

        String body = http.send(
                        request("leases?wait=50&after=" + written).build(), HttpResponse.BodyHandlers.ofString())
                .body();

        JsonObject event = new JsonObject(body).getJsonArray("changes").getJsonObject(0);
        assertThat(event.getMap()).containsEntry("deleted", true).containsEntry("expired", true);
        assertThat(event.getJsonObject("old").getString("text")).isEqualTo("holder");
    }

    @Test
    void server_sent_events_go_on_behind_the_last_event_id() throws Exception {
        Bucket<String> bucket = history("pushed");
        String start = bucket.changes().now();
        bucket.put("before", "1");
        HttpResponse<Stream<String>> response = http.send(
                request("pushed?after=now")
                        .header("Accept", "text/event-stream")
                        .header("Last-Event-ID", start)
                        .build(),
                HttpResponse.BodyHandlers.ofLines());

        try (Stream<String> lines = response.body()) {
            Iterator<String> data =
                    lines.filter(line -> line.startsWith("data: {\"key\"")).iterator();
            assertThat(data.next()).contains("\"key\":\"before\"");
            bucket.put("later", "2");
            assertThat(data.next()).contains("\"key\":\"later\"");
        }
        assertThat(response.headers().firstValue("Content-Type")).isEqualTo(Optional.of("text/event-stream"));
    }

    @Test
    void no_acknowledged_write_comes_after_now() {
        Bucket<String> bucket = history("latest");
        bucket.put("earlier", "1");
        String now = bucket.changes().now();
        bucket.put("later", "1");

        assertThat(bucket.changes().after(now).findFirst().orElseThrow().key()).isEqualTo("later");
    }

    @ParameterizedTest
    @CsvSource({"history,none", "history,keys", "keys,none", "keys,history"})
    @Tag("slow")
    void all_shards_of_an_ended_stream_are_read_to_their_ends(String kind, String next) {
        String name = kind + "-to-" + next;
        gramme.configure(name, Map.of("consistency", "strong", "changes", kind, "shards", 3));
        Bucket<String> bucket = gramme.bucket(name, String.class);
        String start = bucket.changes().now();
        gramme.configure(name, Map.of("changes", kind, "ttlSeconds", 600));
        bucket.putAll(Map.of("a", "1", "b", "1"));
        gramme.configure(name, Map.of("changes", next));
        bucket.put("late", "1");

        List<String> keys = new ArrayList<>();
        assertThatThrownBy(() -> bucket.changes().after(start).forEach(event -> keys.add(event.key())))
                .hasMessageContaining("has ended")
                .hasFieldOrPropertyWithValue("type", "urn:gramme:problem:position-gone");
        assertThat(keys).containsExactlyInAnyOrder("a", "b");
        var watched = Terminal.run("watch", name, "--url", server.url(), "--after", start);
        assertThat(watched.out()).hasLineCount(2);
        assertThat(watched.err()).contains("has ended");
    }

    @Test
    void watch_prints_any_value() {
        Bucket<String> bucket = history("odd");
        String deep = "[".repeat(999) + "]".repeat(999);
        bucket.put("k", "{\"n\": 1e9999999999}");
        bucket.put("k", deep);

        assertThat(Terminal.run("watch", "odd", "--url", server.url(), "--after", "start", "--count", "2")
                        .out())
                .contains("\"json\":{\"n\":1e9999999999}", deep);
    }

    @ParameterizedTest
    @CsvSource({
        "plain,404,has no stream",
        "sharded,400,read each of them",
        "sharded?shard=2,400,from 0 to 1",
        "sharded?after=yesterday,400,after must be",
        "sharded?after=1-0-1-0&shard=1,400,is of shard 0",
        "sharded?after=1-0-1-0,410,not of the present stream",
        "plain?after=1-0-1-0,410,not of the present stream",
        "sharded?shard=0&wait=61,400,from 0 to 60",
        "sharded?since=now,400,unknown or repeated"
    })
    void a_wrong_request_is_refused_with_its_reason(String query, int status, String reason) throws Exception {
        HttpResponse<String> answer = http.send(request(query).build(), HttpResponse.BodyHandlers.ofString());

        assertThat(answer.body()).contains(reason);
        assertThat(answer.statusCode()).isEqualTo(status);
    }

    @Test
    void a_wrong_stream_is_refused() {
        assertThatThrownBy(() -> gramme.configure("plain", Map.of("changes", "history")))
                .hasMessageContaining("only a strong bucket");
        assertThatThrownBy(() -> gramme.configure("plain", Map.of("changes", "keys", "shards", 65)))
                .hasMessageContaining("1 to 64");
        assertThatThrownBy(() -> gramme.configure("sharded", Map.of("changes", "history")))
                .hasMessageContaining("only a strong bucket");
        assertThatThrownBy(() -> gramme.configure("sharded", Map.of("shards", 3)))
                .hasMessageContaining("are fixed");
    }

    @Test
    void watch_prints_json_lines_and_resumes_where_it_has_stopped(@TempDir Path directory) {
        Bucket<String> bucket = history("watched");
        bucket.put("k", "1.10");
        bucket.put("k", "2");
        String[] watch = {
            "watch",
            "watched",
            "--url",
            server.url(),
            "--after",
            "start",
            "--count",
            "1",
            "--resume",
            directory.resolve("position").toString()
        };

        assertThat(Terminal.run(watch).out()).hasLineCount(1).contains("\"json\":1.1");
        assertThat(Terminal.run(watch).out()).hasLineCount(1).contains("\"json\":2");
        assertThat(Terminal.run("watch", "plain", "--url", server.url()).err()).contains("has no stream");
    }

    @Test
    void now_and_start_stand_for_all_shards_and_a_part_of_a_position_is_refused() {
        Bucket<String> bucket = gramme.bucket("sharded", String.class);
        Stream<Feed.Event<String>> events = bucket.changes().after("now");
        List<String> keys = List.of("a", "b", "c", "d", "e");
        keys.forEach(key -> bucket.put(key, "1"));
        String ofFirstShard = bucket.changes().now().split(",")[0];
        keys.forEach(key -> bucket.put(key, "2"));

        assertThat(events.map(Feed.Event::key).distinct().limit(5)).hasSameElementsAs(keys);
        assertThat(bucket.changes()
                        .after("start")
                        .map(Feed.Event::key)
                        .distinct()
                        .limit(5))
                .hasSameElementsAs(keys);
        assertThatThrownBy(() -> bucket.changes().after(ofFirstShard).findFirst())
                .hasMessageContaining("1 of the 2 shards");
        assertThatThrownBy(() -> bucket.changes().after("").findFirst()).hasMessageContaining("copyAndFollow");
    }

    @Test
    void an_unreadable_value_does_not_block_a_follower() {
        record Order(int sum) {}
        Bucket<String> texts = history("mixed");
        Bucket<Order> orders = gramme.bucket("mixed", Order.class);
        Stream<Feed.Event<Order>> fromNow = orders.changes().after("now");
        texts.lease("lock", "worker-1", Duration.ofMinutes(5)).orElseThrow().close();

        List<Feed.Event<Order>> events =
                fromNow.filter(event -> event.key().equals("lock")).limit(2).toList();

        assertThat(events)
                .extracting(Feed.Event::key, Feed.Event::isDeleted)
                .containsExactly(tuple("lock", false), tuple("lock", true));
        assertThatThrownBy(events.get(0)::value).hasMessageContaining("mixed/lock");
        assertThat(events.get(1).value()).isEmpty();
        orders.put("17", new Order(1));
        assertThat(orders.changes()
                        .after(events.get(1).position())
                        .findFirst()
                        .orElseThrow()
                        .value())
                .contains(new Order(1));
    }

    @Test
    void a_copy_ends_with_a_position_and_its_events_have_the_expiry_also_after_a_renewal() {
        gramme.ensure("sessions", Map.of("changes", "keys"));
        Bucket<String> bucket = gramme.bucket("sessions", String.class);
        bucket.expiringAfter(Duration.ofHours(1)).putAll(Map.of("a", "1", "b", "1"));

        List<Feed.Event<String>> copied =
                bucket.changes().copyAndFollow().limit(2).toList();
        bucket.expiringAfter(Duration.ofHours(2)).renew("a");

        assertThat(copied)
                .extracting(
                        event -> event.position().isEmpty(),
                        event -> event.expires().isPresent())
                .containsExactly(tuple(true, true), tuple(false, true));
        Optional<Instant> renewed = bucket.read("a").orElseThrow().expires();
        assertThat(bucket.changes()
                        .after(copied.get(1).position())
                        .anyMatch(event -> event.expires().equals(renewed)))
                .isTrue();
    }

    @Test
    void server_sent_events_begin_with_the_position_as_data() throws Exception {
        String now = history("quiet").changes().now();
        HttpRequest events =
                request("quiet").header("Accept", "text/event-stream").build();

        try (Stream<String> lines =
                http.send(events, HttpResponse.BodyHandlers.ofLines()).body()) {
            assertThat(lines.limit(3))
                    .containsExactly("event: position", "id: " + now, "data: {\"position\":\"" + now + "\"}");
        }
    }

    private static Run watch(String bucket, Path resume, String... flags) {
        return Terminal.run(Stream.concat(
                        Stream.of(
                                "watch", bucket, "-u", server.url(), "--after", "start", "--resume", resume.toString()),
                        Stream.of(flags))
                .toArray(String[]::new));
    }

    @Test
    void watch_repeats_the_event_at_which_its_command_has_failed(@TempDir Path directory) throws IOException {
        Bucket<String> bucket = history("handled");
        IntStream.rangeClosed(1, 5).forEach(i -> bucket.put("k", "" + i));
        Path position = directory.resolve("position");
        Path handled = directory.resolve("handled");

        Run failed = watch("handled", position, "--exec", "test ! -e '%1$s' && cat > '%1$s'".formatted(handled));
        Run resumed = watch("handled", position, "--count", "4", "--exec", "cat >> '" + handled + "'");

        assertThat(List.of(failed.status(), resumed.status())).containsExactly(4, 0);
        assertThat(Files.readAllLines(handled))
                .map(line -> new JsonObject(line).getInteger("json"))
                .containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void watch_names_a_file_whose_position_is_unusable(@TempDir Path directory) throws IOException {
        String ofOneShard =
                gramme.bucket("sharded", String.class).changes().now().split(",")[0];
        for (String content : List.of("", "{\"key\":1}", ofOneShard, "1-0-1-0,1-1-1-0")) {
            Path file = Files.writeString(directory.resolve("position"), content);

            assertThat(watch("sharded", file).err()).contains("the --resume file " + file);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("slow")
    @Timeout(300) // It starts two JVMs.
    void watch_ends_when_its_reader_leaves_and_fails_when_its_disk_is_full() throws Exception {
        history("piped").put("k", "1");
        ProcessBuilder watch = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.util.logging.manager=org.jboss.logmanager.LogManager",
                "-cp",
                System.getProperty("java.class.path"),
                "dev.gramme.cli.Main",
                "watch",
                "piped",
                "-u",
                server.url(),
                "--after",
                "start");
        watch.environment().put("LC_ALL", "C");
        Process piped = watch.start();
        Process full = watch.redirectOutput(new File("/dev/full")).start();
        try {
            assertThat(piped.inputReader().readLine()).contains("\"key\":\"k\"");
            piped.getInputStream().close();

            assertThat(piped.waitFor()).isZero();
            assertThat(full.waitFor()).isEqualTo(4);
            assertThat(full.getErrorStream().readAllBytes()).asString().contains("No space left");
        } finally {
            piped.destroy();
            full.destroy();
        }
    }
}
