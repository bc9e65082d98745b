package dev.gramme.http.rest.kv;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.http.RestNode;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports a bucket with everything that it can hold, and imports it again. */
@QuarkusTest
class ExportAndImportTest {
    private static final Bytes BINARY = Bytes.of(new byte[] {0, (byte) 0xFF, '\n', '"'});

    @Inject
    RestNode node;

    @TestHTTPResource
    String url;

    @TempDir
    Path directory;

    private int writes;

    @BeforeEach
    void a_bucket_with_siblings_binary_keys_and_expiring_values() {
        node.reset();
        long soon = System.currentTimeMillis() + 100_123;
        put("b", Bytes.utf8("plain"), content("tea", "text/plain", Map.of()));
        put("b", Bytes.utf8("line\nend \u2028"), content("\ufeff\u0000 ü\n", "text/plain", Map.of()));
        put("b", BINARY, content("{}", "application/json", Map.of("owner", "ann é", Content.ENCODING, "gzip")));
        put(
                "b",
                Bytes.utf8("expiring"),
                content("bread", "text/plain", Map.of()).withExpiry(soon));
        put("b", Bytes.utf8("siblings"), content("one", "text/plain", Map.of("n", "1")));
        put("b", Bytes.utf8("siblings"), content("two", "text/html", Map.of()).withExpiry(soon + 7));
        put("b", Bytes.utf8("siblings"), content("one", "text/plain", Map.of()));
        put("b", Bytes.utf8("expired"), content("old", "text/plain", Map.of()).withExpiry(1));
        put("b", Bytes.utf8("deleted"), Content.delete());
    }

    private static Content content(String value, String type, Map<String, String> metadata) {
        return new Content(false, Bytes.utf8(value), type, new TreeMap<>(metadata), Bytes.EMPTY);
    }

    private void put(String bucket, Bytes key, Content content) {
        Content named = content.withIdempotencyKey(Bytes.utf8("w" + writes++));
        node.requests()
                .put(new PutCommand(new Key(bucket, key), CausalContext.EMPTY, 0, named, RequestOptions.DEFAULT))
                .await()
                .indefinitely();
    }

    /** Returns the values that readers see, without the names of the writes. */
    private List<Content> values(String bucket, Bytes key) {
        return node.stored(new Key(bucket, key)).unexpired(System.currentTimeMillis()).values().stream()
                .map(version -> version.content().withIdempotencyKey(Bytes.EMPTY))
                .sorted()
                .toList();
    }

    private Run gramme(String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "-u";
        all[arguments.length + 1] = url;
        return Terminal.run(all);
    }

    private Path export() {
        Path file = directory.resolve("b.jsonl.gz");
        Run run = gramme("export", "b", file.toString());
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).isEqualTo("5 keys of bucket b in " + file + "\n");
        assertThat(directory.toFile().list()).containsExactly("b.jsonl.gz");
        return file;
    }

    private static Stream<Bytes> keys() {
        return Stream.concat(
                Stream.of(BINARY),
                Stream.of("plain", "line\nend \u2028", "expiring", "siblings", "expired", "deleted")
                        .map(Bytes::utf8));
    }

    private void assertCopied() {
        keys().forEach(key -> assertThat(values("copy", key)).as(key.text()).isEqualTo(values("b", key)));
    }

    @Test
    void an_imported_export_is_the_same_bucket_and_importing_it_again_changes_nothing() {
        Path file = export();

        Run run = gramme("import", file.toString(), "--bucket", "copy");

        assertThat(run.out()).as(run.err()).isEqualTo("5 records are in bucket copy\n");
        assertCopied();
        assertThat(node.stored(Key.of("copy", "deleted")).isEmpty()).isTrue();
        List<VersionSet> before =
                keys().map(key -> node.stored(new Key("copy", key))).toList();

        Run again = gramme("import", file.toString(), "--bucket", "copy");

        assertThat(again.err()).contains("5 records were already up to date");
        assertThat(keys().map(key -> node.stored(new Key("copy", key)))).isEqualTo(before);
    }

    @Test
    void an_import_adds_the_siblings_that_an_interrupted_one_has_not_written() {
        Path file = export();
        put("copy", Bytes.utf8("siblings"), content("one", "text/plain", Map.of("n", "1")));

        gramme("import", file.toString(), "--bucket", "copy");

        assertCopied();
    }

    @Test
    void a_newer_value_is_kept_unless_the_user_wants_to_overwrite_it() {
        Path file = export();
        put("copy", Bytes.utf8("siblings"), content("merged", "text/plain", Map.of()));

        Run run = gramme("import", file.toString(), "--bucket", "copy");

        assertThat(run.err())
                .contains("1 key has other values now, which were kept")
                .contains("--overwrite");
        assertThat(run.out()).isEqualTo("4 records are in bucket copy\n");
        assertThat(values("copy", Bytes.utf8("siblings"))).hasSize(1);

        gramme("import", file.toString(), "--bucket", "copy", "--overwrite");

        assertCopied();
    }

    @Test
    void imported_documents_can_be_changed_and_importing_them_again_changes_nothing() {
        for (String bucket : List.of("carts", "copy")) {
            gramme("bucket", "set", bucket, "--conflict-policy", "merge");
        }
        gramme("update", "carts", "ann", "--add", "/items=tea", "--increment", "/visits=2", "--ttl", "100");
        String file = directory.resolve("carts.jsonl").toString();
        gramme("export", "carts", file);

        assertThat(gramme("import", file, "--bucket", "copy").out()).isEqualTo("1 record is in bucket copy\n");
        assertThat(gramme("import", file, "--bucket", "copy").err()).contains("already up to date");

        gramme("update", "copy", "ann", "--add", "/items=milk", "--increment", "/visits");
        assertThat(gramme("get", "copy", "ann").out()).startsWith("{\"items\":[\"tea\",\"milk\"],\"visits\":3}");
        assertThat(values("copy", Bytes.utf8("ann")).getFirst().expiresMillis())
                .isEqualTo(values("carts", Bytes.utf8("ann")).getFirst().expiresMillis());
    }

    @Test
    void an_import_sets_only_the_quorums_that_were_chosen() {
        gramme("bucket", "set", "b", "--r", "1", "--ttl", "60");
        gramme("bucket", "set", "copy", "--index", "city=/city");

        gramme("import", export().toString(), "--bucket", "copy");

        assertThat(gramme("bucket", "get", "copy").out()).contains("chosenQuorums=[\"r\"]", "ttlSeconds=60", "/city");
    }

    @Test
    void an_import_warns_of_a_quorum_below_the_default() {
        gramme("bucket", "set", "b", "--w", "1");
        Path file = export();
        node.resetWithReplicas(3);

        assertThat(gramme("import", file.toString(), "--bucket", "copy").err())
                .contains("w=1, which is below the default");
    }

    @Test
    void the_lines_of_an_export_are_a_batch() {
        gramme("bucket", "set", "b", "--ttl", "60");

        Run run = gramme("export", "b");

        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out())
                .containsOnlyOnce("\"bucketProperties\":{\"ttlSeconds\":60}")
                .hasLineCount(7);
        String batch = run.out().replace("\"bucket\":\"b\"", "\"bucket\":\"copy\"");
        given().contentType("application/x-ndjson")
                .body(batch.getBytes(StandardCharsets.UTF_8))
                .post("/v1/batch")
                .then()
                .statusCode(200);
        assertCopied();
    }

    @Test
    void an_export_that_fails_leaves_no_file() throws IOException {
        Path file = Files.writeString(directory.resolve("b.jsonl"), "of yesterday");

        Run run = gramme("export", "b?", file.toString());

        assertThat(run.status()).isEqualTo(4);
        assertThat(file).hasContent("of yesterday");
        assertThat(directory.toFile().list()).containsExactly("b.jsonl");
    }
}
