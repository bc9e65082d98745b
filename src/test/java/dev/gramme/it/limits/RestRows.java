package dev.gramme.it.limits;

import static dev.gramme.it.limits.Request.get;
import static dev.gramme.it.limits.Request.joined;
import static dev.gramme.it.limits.Row.CLIENTS;
import static dev.gramme.it.limits.Row.same;

import dev.gramme.model.ring.Key;
import java.util.List;
import java.util.stream.Stream;

/** The data operations of the REST API. Rows that delete come after those that need the values. */
final class RestRows {
    /** Operations that read and write no values. */
    static final List<String> WITHOUT_VALUES = List.of("""
        backupCatalogue history settings upkeep whoami
        clientRing nodeRun
        listDeletes getDelete cancelDelete listBuckets getBucket putBucket clusterStatus members ring load repair
        repairNow scrub scrubNow cancelScrub plan join leave replace remove weight commit cancel backup accessKeys
        losses acceptLosses erasure eraseNow evict holdVersion raiseVersion editAccessKey dropBucket
        addAccessKey removeAccessKey rotateAccessKey audit echo doctor probes supportBundle top zone replicas
        snapshotStep reportBackup backUpKeys restoreKeys""".split("\\s+"));

    private static final byte[] VALUE = Fixture.controlCharacters(Fixture.MAX_VALUE_BYTES);
    private static final String LONG_NAME = "n".repeat(1_022);
    private static final String INCREMENT = "{'increment':{'/n':1}}";
    private static final String READ = "\"status\":200";
    private static final String WRITTEN = "\"status\":204";

    private final Fixture data;

    RestRows(Fixture data) {
        this.data = data;
    }

    Stream<Row> all() {
        return Stream.of(reads(), pages(), batches(), writes(), deletes()).flatMap(List::stream);
    }

    private List<Row> reads() {
        return List.of(
                Row.of("get", "siblings", 300, i -> get(kv(data.siblings(), i))),
                Row.of("get", "multipart", 300, i -> get(kv(data.siblings(), i)).header("Accept", "multipart/mixed")),
                Row.of("get", "strong", 200, i -> get(kv(data.strong(), i))),
                Row.of("get", "conflicts", 200, i -> get(kv(data.documents(), i) + "?conflicts=true")),
                Row.of("head", "siblings", 300, i -> Request.of("HEAD", kv(data.siblings(), i))),
                Row.of("getRecord", "largest", 200, i -> get(record(i))),
                Row.of("headRecord", "largest", 200, i -> Request.of("HEAD", record(i))),
                Row.of("explain", "siblings", 200, i -> get("/v1/explain/" + data.siblings() + "/" + i)),
                Row.of("explainRecord", "largest", 200, i -> get("/v1/explain/" + data.records() + "/k/" + i)));
    }

    private List<Row> pages() {
        return List.of(
                Row.of("list", "siblings", 200, i -> get("/v1/kv/" + data.siblings() + "?values=true")),
                Row.of("list", "strong", 200, i -> get("/v1/kv/" + data.strong() + "?values=json")),
                Row.of("list", "index", 200, same(this::queryOfBuiltIndex)),
                Row.of("listRecords", "values", 200, i -> get(record("?values=true"))),
                Row.of("readChanges", "keys", 200, i -> get("/v1/changes/" + data.records() + "?after=start")),
                Row.of(
                        "readChanges",
                        "history",
                        200,
                        i -> get("/v1/changes/" + data.history() + "?after=start&wait=1")),
                Row.of("backupPage", "siblings", 200, i -> backup("" + i % 8)),
                Row.of(
                        "backupPages",
                        "siblings",
                        200,
                        i -> backup("pages?"
                                + joined(64, n -> "page=" + (i + n) % 8).replace(',', '&'))));
    }

    /** The node goes on with these when the clients have left, so they come after all others. */
    Stream<Row> last() {
        return Stream.of(
                Row.of(
                        "readChanges",
                        "events",
                        200,
                        i -> get("/v1/changes/" + data.history() + "?after=start")
                                .header("Accept", "text/event-stream")),
                Row.of("deleteRecords", "all", 202, i -> deleteAll(record(""), i % 8)),
                Row.of("deleteMany", "siblings", 202, i -> deleteAll("/v1/kv/" + data.siblings(), 8 + i % 8)));
    }

    /** @param number below 16, because no more deletes may run */
    private static Request deleteAll(String path, int number) {
        return Request.of("DELETE", path + "?all=true").header("Idempotency-Key", "delete-" + number);
    }

    private List<Row> batches() {
        String largest = ",'json':" + Fixture.LARGEST_JSON;
        return List.of(
                Row.of("batch", "gets", 200, i -> batch(operations(1_000, "get", data.strong(), i, "")))
                        .showing(READ),
                Row.of(
                                "batch",
                                "gets of siblings",
                                200,
                                i -> batch(operations(1_000, "get", data.siblings(), i - Fixture.SMALL_KEYS, "")))
                        .showing("\"status\":300"),
                Row.of("batch", "puts", 200, same(() -> batch(operations(15, "put", data.strong(), 0, largest))))
                        .showing(WRITTEN),
                Row.of("batch", "too many operations", 413, same(() -> batch("{},".repeat(5_000_000) + "{}"))),
                Row.of(
                                "batch",
                                "too large a value",
                                200,
                                same(() -> batch(
                                        operations(1, "put", "new", 0, ",'json':[" + "{},".repeat(5_000_000) + "{}]"))))
                        .showing("\"status\":413"),
                Row.of("transact", "gets", 200, i -> transaction(operations(8, "get", data.strong(), i, ""))),
                Row.of(
                        "transact",
                        "puts",
                        200,
                        same(() -> transaction(operations(7, "put", data.strong(), 0, largest)))),
                Row.of(
                        "restore",
                        "largest page",
                        200,
                        same(() ->
                                Fixture.restore(Stream.of("a", "b", "c", "d").map(name -> Key.of("restored", name))))));
    }

    private List<Row> writes() {
        return List.of(
                Row.of("put", "largest", 204, i -> largest("PUT", kv("new", LONG_NAME + i))),
                Row.of(
                        "put",
                        "another sibling",
                        204,
                        i -> Request.of("PUT", kv(data.siblings(), i)).json("1")),
                Row.of("put", "history", 204, i -> largest("PUT", kv(data.history(), i))),
                Row.of(
                        "put",
                        "document",
                        204,
                        i -> Request.of("PUT", kv(data.documents(), i)).json(Fixture.LARGEST_JSON)),
                Row.of("post", "largest", 201, i -> largest("POST", "/v1/kv/new")),
                Row.of(
                        "putRecord",
                        "largest",
                        204,
                        i -> largest("PUT", kv(data.records(), LONG_NAME + "/" + LONG_NAME + i))),
                Row.of(
                        "patch",
                        "document",
                        204,
                        i -> Request.of("PATCH", kv(data.documents(), i)).json(INCREMENT)),
                Row.of(
                        "patch",
                        "strong",
                        200,
                        i -> Request.of("PATCH", kv(data.strong(), i))
                                .header("Prefer", "return=representation")
                                .json(INCREMENT)),
                Row.of("patch", "renewal of siblings", 204, i -> renewal(kv(data.siblings(), i))),
                Row.of("patchRecord", "renewal", 204, i -> renewal(record(i))));
    }

    private List<Row> deletes() {
        return List.of(
                Row.of("delete", "siblings", 204, i -> Request.of("DELETE", kv(data.siblings(), i))),
                Row.of("deleteRecord", "largest", 204, i -> Request.of("DELETE", record(i))),
                Row.of("batch", "deletes", 200, i -> batch(operations(CLIENTS, "delete", data.documents(), i, "")))
                        .showing(WRITTEN),
                Row.of("batch", "strong deletes", 200, i -> batch(operations(CLIENTS, "delete", data.strong(), i, "")))
                        .showing(WRITTEN));
    }

    private static String kv(String bucket, Object key) {
        return "/v1/kv/" + bucket + "/" + key;
    }

    private String record(Object sort) {
        return kv(data.records(), "k/" + sort);
    }

    /** Until the index is built, the node refuses all queries without reading a value. */
    private Request queryOfBuiltIndex() {
        Request query = get("/v1/kv/" + data.records() + "?index=tag&equals=a&values=true");
        data.must(query);
        return query;
    }

    private Request backup(String path) {
        data.siblings();
        return get("/v1/backup/" + path);
    }

    private static Request largest(String method, String path) {
        return Request.of(method, path)
                .header("Gramme-Meta-m", "m".repeat(4_000))
                .body(VALUE);
    }

    private static Request renewal(String path) {
        return Request.of("PATCH", path).header("Gramme-TTL", "86400");
    }

    private static String operations(int count, String op, String bucket, int firstKey, String fields) {
        return joined(
                count,
                i -> "{'op':'" + op + "','bucket':'" + bucket + "','key':'" + (firstKey + i) % CLIENTS + "'" + fields
                        + "}");
    }

    private static Request batch(String operations) {
        return Request.of("POST", "/v1/batch").json("[" + operations + "]");
    }

    private static Request transaction(String operations) {
        return Request.of("POST", "/v1/transactions").json("[" + operations + "]");
    }
}
