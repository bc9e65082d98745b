package dev.gramme.http.rest.cluster;

import static dev.gramme.http.JsonField.field;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.greaterThan;
import static org.hamcrest.Matchers.hasItem;

import dev.gramme.http.RestNode;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Failure;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.BundledAnswer;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.catalogue.StoredBuckets;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@QuarkusTest
class BackupResourceTest {
    private static final PurgeFence FENCE = PurgeFence.of(7);
    private static final PurgeFence PURGED_FENCE = PurgeFence.of(6);

    @Inject
    RestNode node;

    @BeforeEach
    void reset() {
        node.reset(() -> node.setFences(FENCE, PurgeFence.NONE));
        // Emptying a partition keeps its promise, but forgets its purge.
        node.setFences(FENCE, PURGED_FENCE);
        node.disown(foreign());
    }

    @Test
    void the_overview_shows_what_the_node_holds() {
        given().contentType("application/json").body("{\"ttlSeconds\":3}").put("/v1/buckets/b");
        given().get("/v1/backup")
                .then()
                .statusCode(200)
                .body(field("cluster", equalTo("test")))
                .body(field("node", equalTo("n1")))
                .body(field("partitions", equalTo(16)))
                .body(field("replicas", equalTo(1)))
                .body(field("format", equalTo(BackupPage.FORMAT)))
                .body(field("hints", equalTo(0)))
                .body("stamps.'" + owned() + "'", equalTo((int) FENCE.value()))
                .body(field("owns", hasItem(owned())))
                .body(field("buckets[0].bucket", equalTo("b")))
                .body(field("buckets[0].ttlSeconds", equalTo(3)));
    }

    @Test
    void the_overview_has_the_roots_of_all_partitions_on_request() {
        String root = given().get("/v1/backup/" + owned() + "?part=root").header("Gramme-Root");
        given().get("/v1/backup?roots=true")
                .then()
                .statusCode(200)
                .body(field(
                        "partitionRoots.partition",
                        equalTo(given().get("/v1/backup").path("owns"))))
                .body(field("partitionRoots[0].root", equalTo(root)))
                .body(field("partitionRoots[0].stamp", equalTo((int) FENCE.value())))
                .body(field("partitionRoots[0].epoch", equalTo((int) PURGED_FENCE.value())))
                .body(field(
                        "partitionRoots[0].dated",
                        greaterThan(PurgeFence.ofBackup(System.currentTimeMillis() - 60_000)
                                .value())));
    }

    @Test
    void all_pages_together_restore_every_key() {
        write();
        List<byte[]> pages = pages("states");
        assertThat(pages.size()).isGreaterThan(1);
        Key key = BackupPage.decode(pages.getFirst()).keyStates().getFirst().key();
        VersionSet state = node.stored(key);
        List<Message.KeyState> digests =
                BackupPage.decode(pages("digests").getFirst()).keyStates();
        assertThat(digests.getFirst().digest()).isEqualTo(StateDigest.of(state));
        reset();
        for (byte[] page : pages) {
            restore(page).then().statusCode(200);
        }
        assertThat(node.stored(key)).isEqualTo(state);
    }

    @Test
    void a_filter_is_checked() {
        given().get("/v1/backup/" + owned() + "?only=records").then().statusCode(200);
        for (String query : List.of("only=xyz", "only=1,", "only=plain&leaves=3", "only=plain&part=root")) {
            assertThat(given().get("/v1/backup/" + owned() + "?" + query)
                            .then()
                            .statusCode(400)
                            .extract()
                            .asString())
                    .contains("only ");
        }
    }

    @Test
    void the_catalogue_continues_after_a_name() {
        given().contentType("application/json")
                .body("{\"ttlSeconds\":9}")
                .put("/v1/buckets/zz")
                .then()
                .statusCode(200);
        assertThat(catalogueAfter("z")).extracting(BucketProperties::ttlSeconds).containsExactly(9);
        assertThat(catalogueAfter("zz")).isEmpty();
    }

    /** The backup commands of other versions decode these bytes. Only the time of the change varies. */
    @Test
    void the_catalogue_has_the_bytes_of_version_0_8() {
        given().contentType("application/json")
                .body("{\"ttlSeconds\":9}")
                .put("/v1/buckets/zz")
                .then()
                .statusCode(200);

        assertThat(catalogueHexAfter("z")).matches("0e0801027a7a0001010910(?<time>.{16})0{48}\\k<time>0{64}00");
        assertThat(catalogueHexAfter("zz")).isEqualTo("010800");
    }

    private static String catalogueHexAfter(String name) {
        return HexFormat.of()
                .formatHex(given().get("/v1/backup/catalogue?after=" + name).asByteArray());
    }

    private static List<BucketProperties> catalogueAfter(String name) {
        Bytes page = Bytes.of(given().get("/v1/backup/catalogue?after=" + name).asByteArray());
        return StoredBuckets.decode(page);
    }

    @Test
    void several_pages_come_in_one_answer_each_as_it_would_come_alone() {
        write();
        int own = owned();
        Response first = given().get("/v1/backup/" + own);
        String next = first.header("Gramme-Next");
        List<BundledAnswer> answers = BundledAnswer.decode(given().urlEncodingEnabled(false)
                .get("/v1/backup/pages?page=" + own + "/states&page=" + own + "/states//" + next + "&page=" + foreign()
                        + "/root&page=" + own + "/root//")
                .then()
                .statusCode(200)
                .extract()
                .asByteArray());
        assertThat(answers.stream().map(BundledAnswer::status)).containsExactly(200, 200, 409, 200);
        assertThat(answers.getFirst().body().array()).isEqualTo(first.asByteArray());
        assertThat(answers.getFirst().headers())
                .containsEntry("Gramme-Copy", "intact")
                .containsKey("Gramme-Source")
                .containsEntry("Gramme-Next", next)
                .containsEntry("Gramme-Stamp", Long.toString(FENCE.value()));
        assertThat(BackupPage.decode(answers.get(1).body().array()).keyStates()).isNotEmpty();
        assertThat(answers.get(2).body().text()).contains("does not own partition " + foreign());
        assertThat(answers.get(3).headers())
                .containsEntry(
                        "Gramme-Root",
                        given().get("/v1/backup/" + own + "?part=root").header("Gramme-Root"));
    }

    @Test
    void a_page_older_than_a_purge_is_refused_unless_the_client_accepts_any_age() {
        write();
        Response page = given().get("/v1/backup/" + owned());
        assertThat(page.header("Gramme-Stamp")).isEqualTo(Long.toString(FENCE.value()));
        assertThat(page.header("Gramme-Epoch")).isEqualTo(Long.toString(PURGED_FENCE.value()));
        assertThat(Long.parseLong(page.header("Gramme-Dated"))).isGreaterThan(FENCE.value());
        byte[] body = page.asByteArray();
        Key key = BackupPage.decode(body).keyStates().getFirst().key();
        reset();
        for (String old : List.of("", "?stamp=0", "?stamp=" + (FENCE.value() - 1))) {
            restore(body, old)
                    .then()
                    .statusCode(409)
                    .contentType("application/problem+json")
                    .body(field("type", equalTo("urn:gramme:problem:deletes-forgotten")))
                    .body(field("detail", containsString("were purged")))
                    .body(field("hint", containsString("--return-deleted")));
        }
        assertThat(node.stored(key).isEmpty()).isTrue();
        restore(body, "?stamp=any").then().statusCode(200);
        assertThat(node.stored(key).isEmpty()).isFalse();
    }

    @Test
    void a_check_answers_404_until_the_page_is_restored() {
        write();
        byte[] page = pages("states").getFirst();
        reset();
        restore(page, "?stamp=any&check=true")
                .then()
                .statusCode(404)
                .body(field("detail", containsString("finds neither")));
        restore(page, "?stamp=any&foreign=true").then().statusCode(200);
        restore(page, "?stamp=any&check=true").then().statusCode(200);
        restore(page, "?stamp=any&check=yes").then().statusCode(400);
    }

    @Test
    void an_invalid_stamp_is_a_400() {
        byte[] page = new BackupPage(true, List.of(), true).encode();
        for (String wrong : List.of("?stamp=", "?stamp=-1", "?stamp=old", "?stamp=1234567890123456789", "?age=1")) {
            restore(page, wrong)
                    .then()
                    .statusCode(400)
                    .contentType("application/problem+json")
                    .body(field("outcome", equalTo("failed")))
                    .body(field("detail", containsString("stamp")));
        }
    }

    @Test
    void the_answer_to_an_invalid_request_says_what_is_wrong() {
        get("/v1/backup/16", 400, "from 0 to 15");
        get("/v1/backup/x", 400, "from 0 to 15");
        get("/v1/backup/9999999999", 400, "from 0 to 15");
        get("/v1/backup/" + owned() + "?part=all", 400, "states, snapshot, digests, root or hints");
        get("/v1/backup/" + owned() + "?after=!", 400, "Gramme-Next");
        get("/v1/backup/" + owned() + "?befor=x", 400, "befor");
        get("/v1/backup/pages", 400, "page must be given 1 to 64 times, not 0");
        get("/v1/backup/pages?" + "&page=1/root".repeat(65).substring(1), 400, "not 65");
        get("/v1/backup/pages?page=" + owned() + "/states/1/2/3/4", 400, "PARTITION/PART/LEAVES/AFTER");
        get("/v1/backup/pages?page=16/root", 400, "from 0 to 15");
        get("/v1/backup/pages?part=root", 400, "unknown parameter 'part'");
        get("/v1/backup/" + foreign(), 409, "does not own partition " + foreign());
    }

    @Test
    @Tag("slow")
    void a_damaged_or_invalid_page_is_refused_as_a_whole() {
        write();
        byte[] page = pages("states").getFirst();
        byte[] damaged = page.clone();
        damaged[page.length / 2] ^= 1;
        refused(damaged, "checksum");
        refused(new byte[0], "cut short");
        refused(pages("digests").getFirst(), "digests only");
        List<Message.KeyState> records = new ArrayList<>(BackupPage.decode(page).keyStates());
        Message.KeyState good = records.getFirst();
        Key none = new Key("no bucket", good.key().name());
        refused(
                new BackupPage(true, List.of(new Message.KeyState(none, 1, good.state())), true).encode(),
                "record 1 of 1: 'no bucket'");
        Key long2000 = Key.of("b", "x".repeat(2_000));
        refused(
                new BackupPage(true, List.of(new Message.KeyState(long2000, 1, good.state())), true).encode(),
                "record 1 of 1: the key has 2000 bytes");
        restore(new byte[RestoreResource.MAX_PAGE_BYTES + 1]).then().statusCode(413);
    }

    @Test
    @Tag("slow")
    void a_node_with_too_many_hints_asks_the_client_to_retry() {
        node.restoresEndAs(new RestoreOutcome(Failure.OVERLOADED, "50001 hints wait"));
        restore(new BackupPage(true, List.of(), true).encode())
                .then()
                .statusCode(503)
                .header("Retry-After", "1")
                .body(field("outcome", equalTo("failed")))
                .body(field("detail", containsString("50001 hints wait")));
    }

    /** Gives one partition more than fits on a page. */
    private void write() {
        Stream.iterate(0, i -> i + 1)
                .map(i -> "k" + i)
                .filter(key -> Key.of("b", key).token().partition(RestNode.PARTITIONS) == owned())
                .limit(3)
                .forEach(key -> given().body(new byte[200_000])
                        .put("/v1/kv/b/" + key)
                        .then()
                        .statusCode(204));
    }

    private List<byte[]> pages(String part) {
        List<byte[]> pages = new ArrayList<>();
        String path = "/v1/backup/" + owned() + "?part=" + part;
        for (String next = ""; next != null; ) {
            Response answer = given().get(next.isEmpty() ? path : path + "&after=" + next);
            assertThat(answer.statusCode()).isEqualTo(200);
            pages.add(answer.asByteArray());
            next = answer.header("Gramme-Next");
        }
        return pages;
    }

    private boolean owns(int partition) {
        return node.view().topology().settled().owns(node.id(), partition);
    }

    private int owned() {
        int partition = 0;
        while (!owns(partition)) {
            partition++;
        }
        return partition;
    }

    private int foreign() {
        int partition = 0;
        while (owns(partition)) {
            partition++;
        }
        return partition;
    }

    private static Response restore(byte[] page) {
        return restore(page, "?stamp=" + FENCE);
    }

    private static Response restore(byte[] page, String query) {
        return given().contentType("application/octet-stream").body(page).post("/v1/restore" + query);
    }

    private static void refused(byte[] page, String why) {
        restore(page)
                .then()
                .statusCode(400)
                .contentType("application/problem+json")
                .body(field("outcome", equalTo("failed")))
                .body(field("detail", containsString(why)));
    }

    private static void get(String path, int status, String why) {
        given().urlEncodingEnabled(false)
                .get(path)
                .then()
                .statusCode(status)
                .contentType("application/problem+json")
                .body(field("detail", containsString(why)));
    }
}
