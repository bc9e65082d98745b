package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.ConsoleTab;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** People browse and edit each kind of data in Chromium, on one node that requires access keys. */
@Tag("native-in-ci")
class DataBrowserIT {
    /** A JavaScript number has neither all these digits nor the last zero. */
    private static final String DIGITS = "12345678901234567890.10";

    private static final String MARKUP = "<img src=x>";
    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private static Path directory;

    private static TestCluster cluster;
    private static TestNode node;
    private static ConsoleTab tab;

    /** Matches the HTTP statuses of the failed requests that a test expects. The page retries after a 503. */
    private String refusals = "503";

    @BeforeAll
    static void start() throws IOException {
        ConsoleTab.requireChromium();
        String key =
                Files.writeString(directory.resolve("key"), TestNode.SECRET).toString();
        cluster = TestCluster.start(
                directory, 1, "--replicas", "1", "--partitions", "4", "--dynamodb", "--first-key-file", key);
        node = cluster.node(1);
        tab = ConsoleTab.start(Files.createDirectory(directory.resolve("downloads")));
        open();
        tab.signIn(TestNode.SECRET);
        tab.see("#new-bucket", "");
        assertThat(tab.problems()).allMatch(problem -> problem.contains("401"));
    }

    @AfterAll
    static void stop() {
        if (tab != null) {
            tab.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void users_text_has_stayed_text_and_the_browser_reports_no_other_error() {
        assertThat(tab.count("img[src=x]")).isZero();
        tab.leave();
        assertThat(tab.problems()).allMatch(problem -> problem.matches(".*status of (" + refusals + ").*"));
    }

    @Test
    void each_kind_of_bucket_is_created_with_its_badge_and_only_its_own_settings() {
        Map<String, String> badges = Map.of(
                "siblings", "Siblings", "last-write-wins", "Last write wins", "merge", "Documents", "strong", "Strong");
        badges.forEach((kind, badge) -> {
            create(kind, "new-" + kind);
            tab.click("#tab-settings");
            tab.see("#ttlSeconds", "");
            assertThat(properties("new-" + kind).path("conflictPolicy").asText())
                    .isEqualTo(kind);
            assertThat(tab.count("#r, #w, #quorum, #conflictPolicy")).isEqualTo(kind.equals("strong") ? 0 : 4);
            assertThat(tab.count("#resolve")).isEqualTo(kind.equals("siblings") ? 1 : 0);
            assertThat(tab.count("option[value=history]")).isEqualTo(kind.equals("strong") ? 1 : 0);
        });
        open("prefix", "new-");
        badges.forEach((kind, badge) -> tab.see("#buckets tr:has(a[href$=new-" + kind + "]) .badge", badge));

        node.put("/v1/kv/in-use/k", "v");
        create("last-write-wins", "in-use");
        tab.see("#note-action", "already exists");
        assertThat(properties("in-use").path("conflictPolicy").asText()).isEqualTo("siblings");

        configure("prepared", "{'ttlSeconds':60}");
        create("strong", "prepared");
        tab.see("#note-action", "bucket prepared already exists");
        assertThat(properties("prepared").path("consistency").asText()).isEqualTo("eventual");

        createTable("taken");
        create("strong", "taken");
        tab.see("#note-action", "table taken already exists");
    }

    @Test
    void the_list_previews_each_value_and_bytes_pass_through_unchanged() throws IOException {
        node.put("/v1/kv/mixed/json", "{\"n\":" + DIGITS + "}");
        node.put("/v1/kv/mixed/text", MARKUP + "x".repeat(10_000));
        node.put("/v1/kv/mixed/twice", "one");
        node.put("/v1/kv/mixed/twice", "two");
        open("bucket", "mixed");
        tab.choose("#file", Files.write(directory.resolve("blob"), new byte[] {-1, 0, 13, 10}));
        tab.click("#upload button");

        tab.see("#keys .preview", "ff 00 0d 0a");
        assertThat(tab.text("#keys"))
                .contains("{\"n\":" + DIGITS + "}", MARKUP, "2 siblings")
                .hasSizeLessThan(1_000);
        assertThat(node.get("/v1/kv/mixed?prefix=blob&values=true").body()).contains("\"/wANCg==\"");
    }

    @Test
    void lists_follow_the_data_and_keep_what_is_being_typed() {
        open("prefix", "followed");
        tab.see("main", "No matching buckets");
        node.put("/v1/kv/followed/first", "v");
        tab.click("#buckets a", "followed");
        tab.type("#key", "half a na");
        node.put("/v1/kv/followed/second", "v");
        tab.see("#keys", "second");
        assertThat(tab.valueOf("#key")).isEqualTo("half a na");

        // A link to the current page loads it anew.
        open();
        tab.type("#bucket", "half a na");
        tab.click("#view-data");
        tab.see("#bucket", "");
        assertThat(tab.valueOf("#bucket")).isEmpty();
    }

    @Test
    void keys_are_counted_and_sorted_across_pages_and_none_can_reverse_its_name() {
        node.post(
                "/v1/batch",
                IntStream.range(100, 160)
                        .mapToObj(json("{'op':'put','bucket':'sorted','key':'k%1$d','text':'v%1$d'}")::formatted)
                        .collect(Collectors.joining(",", "[", "]")));
        node.put("/v1/kv/sorted/z%E2%80%AEfdp.exe", "v");
        open("bucket", "sorted");
        tab.see("#key-order", "61 keys, sorted");
        assertThat(keys()).hasSize(50).isSorted().endsWith("k149");
        tab.click("#next-page");
        tab.see("#keys tr:first-child", "v150");
        tab.click("#keys tr:last-child a", "z\\u202efdp.exe");
        tab.see("h1", "z\\u202efdp.exe");
    }

    @Test
    void the_console_shows_a_stopped_schedule_an_expiring_key_and_the_settings() {
        node.post("/v1/backups/reports?overdueAfter=1", "");
        node.post(
                "/v1/keys",
                json("{'name':'brief','rights':['read'],'buckets':['b'],'ends':'%s'}")
                        .formatted(Instant.now().plus(Duration.ofDays(3))));
        tab.open(node.url() + "/console/", "cluster");
        tab.see("#tile-keys .warn", "3 days left");
        tab.see("#health", "The last complete backup is");
        tab.click("#view-settings");
        tab.see("#settings tr:not(.quiet)", "--partitions 4");
        tab.click("#view-cluster");
        tab.see("#tile-backup", "overdue");
    }

    @Test
    void the_records_of_a_key_are_shown_in_order_by_range_and_newest_first() {
        configure("sensors", "{'records':true}");
        node.post(
                "/v1/batch",
                IntStream.range(100, 220)
                        .mapToObj(
                                json("{'op':'put','bucket':'sensors','key':'boiler','sort':'t%1$d','text':'v%1$d'}")
                                        ::formatted)
                        .collect(Collectors.joining(",", "[", "]")));
        open("bucket", "sensors");
        tab.click("#keys a", "All records");
        tab.see("#records .preview", "v100");
        assertThat(keys()).hasSize(50).isSorted();
        assertThat(tab.text("main")).doesNotContain("no value", "No replica");
        tab.click("#next-page");
        tab.see("#records tr:first-child", "t150");

        tab.type("#from", "t117");
        tab.type("#to", "t120");
        tab.click("#reverse option", "newest first");
        tab.click("#find-records button");
        tab.see("#records tr:first-child", "t119");
        assertThat(keys()).containsExactly("t119", "t118", "t117");
    }

    @Test
    void an_index_is_added_queried_and_dropped_without_touching_others() {
        // The page may repeat its query just after the index is dropped.
        refusals = "400|503";
        List<String> cities = List.of("Rome", "Oslo", "Rome", "Rome");
        for (int i = 0; i < cities.size(); i++) {
            node.put("/v1/kv/sales/s" + i, json("{'city':'%s','total':%d}").formatted(cities.get(i), 11 - i));
        }
        open("bucket", "sales", "tab", "indexes");
        tab.see("#indexes", "No indexes");
        configure("sales", "{'indexes':{'other':['/other']}}");
        tab.see("#index-other", "Ready");
        tab.type("#index-name", "city");
        tab.type("#field", "/city");
        tab.type("#sort-field", "/total");
        tab.click("#add-index button");
        tab.see("#index-city", "Ready");

        tab.type("#equals", "Rome");
        tab.type("#from", "9");
        tab.click("#query button");
        tab.see("#keys .preview", "Rome");
        assertThat(keys()).containsExactly("s2", "s0");

        tab.click("#index-city button");
        tab.click("#agree");
        tab.see("#note-action", "Dropped");
        assertThat(properties("sales").path("indexes")).hasToString(json("{'other':['/other']}"));
    }

    @Test
    void the_conflicts_of_a_document_are_shown_and_each_is_resolved_by_a_click() {
        configure("profiles", "{'conflictPolicy':'merge'}");
        String path = "/v1/kv/profiles/ann";
        node.put(path, json("{'a/b':[0,0],'name':'-'}"));
        String context = node.get(path).headers().firstValue("Gramme-Context").orElseThrow();
        node.put(path, json("{'a/b':[0," + DIGITS + "],'name':'Eve'}"), "Gramme-Context", context);
        node.put(path, json("{'a/b':[1,1],'name':'" + MARKUP + "'}"), "Gramme-Context", context);

        open("bucket", "profiles", "key", "ann");
        tab.see("#conflicts", "2 fields");
        assertThat(tab.text("#conflicts")).contains("/a~1b", DIGITS, "[1,1]", "Eve", MARKUP);
        tab.click("#conflicts article:nth-child(2) button");
        tab.see("#conflicts", "1 field");
        tab.click("#conflicts article:nth-child(1) button");
        tab.seeNo("#conflicts");

        assertThat(node.get(path + "?conflicts=true").body())
                .isEqualTo(json("{'value':{'a/b':[0," + DIGITS + "],'name':'" + MARKUP + "'},'conflicts':{}}"));
    }

    @Test
    void an_edit_replaces_nothing_that_its_user_has_not_seen() {
        configure("quiet", "{'resolve':'latest'}");
        node.put("/v1/kv/quiet/k", "earlier");
        node.put("/v1/kv/quiet/k", "later");
        open("bucket", "quiet", "key", "k");
        tab.see("main", "earlier");

        configure("latest", "{'conflictPolicy':'last-write-wins'}");
        node.put("/v1/kv/latest/k", "seen");
        open("bucket", "latest", "key", "k");
        tab.see("#text", "seen");
        tab.click("#change summary");
        tab.type("#new-text", "first edit");
        tab.click("#save");
        tab.see("#text", "first edit");
        node.put("/v1/kv/latest/k", "unseen");
        tab.run("document.querySelector('#change').open = true");
        tab.type("#new-text", "second edit");
        tab.click("#save");
        tab.see("#question .theirs", "unseen");
        tab.click("#question button", "Cancel");
        assertThat(node.get("/v1/kv/latest/k").body()).isEqualTo("unseen");
        assertThat(tab.valueOf("#new-text")).isEqualTo("second edit");
        tab.click("#save:enabled");
        tab.click("#agree");
        tab.see("#text", "second edit");
    }

    @Test
    void an_edit_outlasts_a_network_error_and_a_refused_key() {
        refusals = "401|503";
        node.put("/v1/kv/drafts/k", "old", "Gramme-Ttl", "3600");
        open("bucket", "drafts", "key", "k");
        tab.click("#change summary");
        tab.type("#new-text", "my text");
        tab.type("#new-ttl", "0");

        tab.run("window.online = fetch; window.fetch = () => Promise.reject(new TypeError('offline'))");
        tab.click("#save");
        tab.see("#note-action", "the outcome is unknown");
        tab.see("#note-node", "not responding");
        tab.run("window.fetch = online; sessionStorage.setItem('gramme-key', 'revoked')");
        tab.seeNo("body.stale");
        tab.click("#save");
        tab.signIn(TestNode.SECRET);
        tab.seeNo("#sign-in");
        tab.click("#save");

        tab.see("#text", "my text");
        tab.see(".facts", "never");
    }

    @Test
    void a_delete_says_that_a_newer_write_was_kept() {
        node.put("/v1/kv/busy/k", "seen");
        open("bucket", "busy", "key", "k");
        tab.see("#text", "seen");
        node.put("/v1/kv/busy/k", "newer");
        tab.click("#delete");
        tab.click("#agree");

        tab.see("#note-action", "A newer write to the key was kept");
        tab.see("#text", "newer");
    }

    @Test
    void the_tail_shows_writes_and_deletes_of_all_shards_as_they_happen() {
        open("bucket", "feed", "tab", "changes");
        tab.click("#enable-stream");
        tab.see("#tail-state", "Live");
        node.put("/v1/kv/feed/first", DIGITS + MARKUP);
        tab.see("#tail tr", DIGITS + MARKUP);
        node.send("/v1/kv/feed/first", request -> request.DELETE());
        tab.see("#tail tr:first-child", "delete");
        refusals = "404|410|503";
        configure("feed", "{'changes':'none'}");
        tab.see("#no-stream", "is off");

        configure("ledger", "{'consistency':'strong'}");
        configure("ledger", "{'changes':'history','shards':8}");
        open("bucket", "ledger", "tab", "changes");
        tab.see("h1", "ledger");
        tab.see("#tail-state", "Live");
        IntStream.range(0, 12).forEach(i -> node.put("/v1/kv/ledger/k" + i % 11, "v" + i));
        tab.see("#tail tr:nth-child(12)", "");
        tab.see("#tail tr", "was v0");
    }

    @Test
    void a_table_is_found_by_name_and_its_items_are_scanned_and_queried() {
        String name = "visits-with-a-name-longer-than-that-of-its-bucket";
        createTable(name);
        for (int seq : List.of(1, 2, 10)) {
            putItem(name, "'id':{'S':'ann'},'seq':{'N':'" + seq + "'},'page':{'S':'p" + seq + "'}");
        }
        putItem(name, "'id':{'S':'bob'},'seq':{'N':'1'},'geo':{'M':{'x':{'N':'" + DIGITS + "1'}}}");
        open("prefix", "visits");
        tab.click("#buckets a", name);
        tab.see("#items", "{\"x\":" + DIGITS + "1}");
        assertThat(tab.count("#items tbody tr")).isEqualTo(4);

        tab.click("#is option", "between");
        tab.type("#and", "10");
        tab.click("#query button");
        tab.see("#refused", "needs a value for id");
        tab.type("#equals", "ann");
        tab.click("#query button");
        tab.see("#refused", "needs both bounds");
        tab.type("#sort", "2");
        tab.click("#reverse option", "Descending");
        tab.click("#query button");
        tab.see("#operation", "Query");
        assertThat(tab.texts("#items td:nth-child(2)")).containsExactly("10", "2");

        // The page queries only once, and the index is updated asynchronously.
        Awaitility.await("the index has all pages").atMost(SOON).untilAsserted(() -> {
            JsonNode indexed = call("Scan", name, "'IndexName':'by-page'");
            assertThat(indexed.path("Items")).hasSize(3);
        });
        tab.click("#index option", "by-page");
        tab.see("#query", "page equals");
        tab.type("#equals", "p1");
        tab.click("#query button");
        tab.see("#operation", "Query");
        assertThat(tab.texts("#items td:nth-child(2)")).containsExactly("1");
    }

    @Test
    void an_edit_of_an_item_changes_nothing_else_and_overwrites_no_other_write() {
        refusals = "400|503";
        createTable("edits");
        String key = "'id':{'S':'ann'},'seq':{'N':'1'}";
        String kept = key + ",'bytes':{'B':'/wANCg=='},'n':{'N':'" + DIGITS + "1'},'tag':{'S':'" + MARKUP + "'}";
        putItem("edits", kept + ",'note':{'S':'a\\r\\nb'},'old':{'NULL':true}");
        open("table", "edits");
        tab.click("#items a", "ann");
        tab.type("[data-name=note] textarea", "a\nb\nc");
        tab.click("[data-name=old] button");
        putItem("edits", kept + ",'note':{'S':'a\\r\\nb'},'old':{'NULL':true},'theirs':{'BOOL':true}");
        tab.click("#save");
        tab.see("[data-name=theirs]", "");
        assertThat(item("edits", key))
                .isEqualTo(Values.json(json("{" + kept + ",'note':{'S':'a\\r\\nb\\r\\nc'},'theirs':{'BOOL':true}}")));

        tab.type("[data-name=n] textarea", "1e999");
        tab.click("#save");
        tab.see("#note-action", "The attribute n is invalid");
        tab.type("[data-name=n] textarea", DIGITS + "1");

        tab.type("[data-name=note] textarea", "mine");
        putItem("edits", key + ",'note':{'S':'theirs'}");
        tab.click("#save");
        tab.see("#note-action", "Another client has changed this item");
        assertThat(item("edits", key).at("/note/S").asText()).isEqualTo("theirs");

        tab.click("#delete");
        tab.click("#agree");
        tab.see("main", "No items");
    }

    @Test
    void a_table_is_created_and_gets_an_item_and_a_tail() {
        open("tab", "new");
        tab.click("#kind-table");
        tab.type("#name", "stock");
        tab.type("#HASH", "sku");
        tab.click("#create button");
        tab.click("#new-item");
        tab.type("[data-name=sku] textarea", "tea");
        tab.click("#add-attribute");
        tab.type(".attribute:last-child input", "left");
        tab.click("[data-name=left] option[value=N]");
        tab.type("[data-name=left] textarea", "7");
        tab.click("#save");
        tab.see("h1", "tea");

        open("table", "stock", "tab", "changes");
        tab.click("#enable-stream");
        tab.see("#tail-state", "Live");
        putItem("stock", "'sku':{'S':'tea'},'left':{'N':'6'}");
        tab.see("#tail tr", "\"left\":6");
        tab.see("#tail small", "\"left\":7");

        open("prefix", "");
        tab.type("#bucket", "stock");
        tab.click("#open-bucket button");
        tab.click("#tab-partiql");
        tab.type("#statement", "UPDATE stock SET left = left + 36 WHERE sku = 'tea' RETURNING ALL NEW *");
        tab.click("#execute");
        tab.see("#items", "42");
    }

    @Test
    void a_key_with_few_permissions_sees_and_changes_only_what_it_may() {
        refusals = "400|403|503";
        for (String table : List.of("ours", "theirs")) {
            createTable(table);
            putItem(table, "'id':{'S':'ann'},'seq':{'N':'1'},'page':{'S':'home'}");
        }
        node.put("/v1/kv/carts/ann-1", "tea");
        String grant = json("{'name':'ann','rights':['read'],'buckets':['ours','carts/ann-*','team-*']}");
        node.put("/v1/kv/team-red/k", "v");
        useSecret(
                Values.json(node.post("/v1/keys", grant).body()).path("secret").asText());
        try {
            tab.see("#buckets a", "ours");
            assertThat(tab.texts("#buckets a")).containsExactly("carts", "ours", "team-red");
            assertThat(tab.texts("#head nav a")).containsExactly("Data");
            tab.see("#user", "ann");
            tab.click("#buckets a", "carts");
            tab.click("#keys a", "ann-1");
            tab.see("#text", "tea");
            tab.open(node.url() + "/console/", "cluster");
            tab.see("#own-access", "team-*");
            assertThat(node.get("/v1/audit").body()).as("refused requests").doesNotContain("\"why\"");
            tab.click("#buckets a", "ours");
            tab.click("#items a", "ann");
            tab.type("[data-name=page] textarea", "mine");
            tab.click("#save");
            tab.see("#note-action.bad", "write");
            open("table", "theirs");
            tab.see("#note-view.bad", "read");

            open();
            tab.type("#bucket", "carts");
            tab.click("#open-bucket button");
            tab.see("#refused", "ann-");
            tab.type("#prefix", "ann-");
            tab.click("#find-keys button");
            tab.click("#keys a", "ann-1");
            tab.see("#text", "tea");
        } finally {
            useSecret(TestNode.SECRET);
        }
        assertThat(node.send(
                                "/console/dynamodb",
                                request -> request.setHeader("Authorization", "Bearer wrong")
                                        .POST(BodyPublishers.ofString("{}")))
                        .statusCode())
                .isEqualTo(401);
    }

    @Test
    void long_names_do_not_widen_any_page_on_a_phone() {
        String bucket = "w".repeat(64);
        String key = "W".repeat(500);
        String table = "W".repeat(255);
        configure(bucket, "{'records':true,'indexes':{'" + bucket + "':['/" + key.substring(400) + "']}}");
        node.put("/v1/kv/" + bucket + "/" + key, key, "Gramme-Meta-" + bucket, bucket);
        node.put("/v1/kv/" + bucket + "/" + key + "/" + key, key);
        createTable(table);
        putItem(table, "'id':{'S':'" + key + "'},'seq':{'N':'1'},'" + key + "':{'S':'" + key + "'}");
        tab.setWidth(360);
        try {
            open();
            assertFits("#buckets", table);
            open("bucket", bucket);
            assertFits("#keys", "WWW");
            tab.click("#tab-indexes");
            assertFits("#indexes", bucket);
            tab.click("#tab-settings");
            assertFits("#ttlSeconds", "");
            open("bucket", bucket, "tab", "changes");
            tab.click("#enable-stream");
            tab.see("#tail-state", "Live");
            node.put("/v1/kv/" + bucket + "/" + key + "2", key);
            assertFits("#tail", "WWW");
            open("bucket", bucket, "key", key);
            assertFits("#records", "WWW");
            open("table", table);
            assertFits("#items", "WWW");
            tab.click("#items a");
            assertFits("#item", "Save");
        } finally {
            tab.setWidth(0);
        }
    }

    private static void assertFits(String css, String text) {
        tab.see(css, text);
        assertThat(tab.run("return innerWidth")).isEqualTo(360L);
        assertThat(tab.run("return [...document.querySelectorAll('html, nav, .panel')]"
                        + ".filter(e => e.scrollWidth > e.clientWidth).map(e => e.tagName + '#' + e.id)"))
                .as(css)
                .isEqualTo(List.of());
    }

    private static void open(String... query) {
        tab.open(node.url() + "/console/", "data", query);
    }

    /** Loads the console's start page with this secret. */
    private static void useSecret(String secret) {
        open();
        tab.see("#find-bucket", "");
        tab.run("sessionStorage.setItem('gramme-key', arguments[0]); history.replaceState(null, '', '.')", secret);
        tab.reload();
    }

    private static void create(String kind, String name) {
        open("tab", "new");
        tab.type("#name", name);
        tab.click("#kind-" + kind);
        tab.click("#create button");
    }

    private static List<String> keys() {
        return tab.texts("#keys .key");
    }

    private static String json(String withSingleQuotes) {
        return withSingleQuotes.replace('\'', '"');
    }

    private static JsonNode ok(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return Values.json(answer.body());
    }

    private static JsonNode properties(String bucket) {
        return ok(node.get("/v1/buckets/" + bucket));
    }

    private static void configure(String bucket, String properties) {
        ok(node.put("/v1/buckets/" + bucket, json(properties), "Content-Type", "application/json"));
    }

    private static JsonNode call(String operation, String table, String parameters) {
        String body = json("{'TableName':'" + table + "'," + parameters + "}");
        return ok(node.send(
                "/console/dynamodb",
                request -> request.header("X-Amz-Target", "DynamoDB_20120810." + operation)
                        .POST(BodyPublishers.ofString(body))));
    }

    private static void createTable(String name) {
        call("CreateTable", name, """
                'BillingMode':'PAY_PER_REQUEST',
                'KeySchema':[{'AttributeName':'id','KeyType':'HASH'},{'AttributeName':'seq','KeyType':'RANGE'}],
                'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'},
                  {'AttributeName':'seq','AttributeType':'N'},{'AttributeName':'page','AttributeType':'S'}],
                'GlobalSecondaryIndexes':[{'IndexName':'by-page','Projection':{'ProjectionType':'ALL'},
                  'KeySchema':[{'AttributeName':'page','KeyType':'HASH'}]}]
                """);
    }

    private static void putItem(String table, String attributes) {
        call("PutItem", table, "'Item':{" + attributes + "}");
    }

    private static JsonNode item(String table, String key) {
        return call("GetItem", table, "'Key':{" + key + "}").path("Item");
    }
}
