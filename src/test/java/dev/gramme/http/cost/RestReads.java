package dev.gramme.http.cost;

import static dev.gramme.http.cost.Read.PAGE;
import static dev.gramme.http.cost.Read.each;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** The reads of the REST API, and their data. */
final class RestReads {
    private static final String VALUE = "json:{city:'Oslo', nr:#, padding:'" + Read.PADDING + "'}";

    private RestReads() {}

    static void create(MeteredCluster cluster) {
        cluster.rest("PUT", "/v1/buckets/plain", "{indexes:{city:['/city']}}");
        cluster.rest("PUT", "/v1/buckets/strong", "{consistency:'strong'}");
        cluster.rest("PUT", "/v1/buckets/records", "{records:true, changes:'keys'}");
        cluster.rest("PUT", "/v1/buckets/strong-records", "{records:true, consistency:'strong'}");
    }

    /** Writes the values with these numbers. */
    static void fill(MeteredCluster cluster, int from, int to) {
        for (String name : List.of(
                "bucket:'plain', key:'k#.'",
                "bucket:'strong', key:'k#.'",
                "bucket:'records', key:'ann', sort:'r#'",
                "bucket:'strong-records', key:'ann', sort:'r#'")) {
            JsonNode results =
                    cluster.rest("POST", "/v1/batch", operations(from, to, "op:'put', " + name + ", " + VALUE));
            assertThat(results.findValuesAsText("status")).as("%s", results).containsOnly("204");
        }
    }

    static List<Read> rows() {
        return List.of(
                get("/v1/kv/plain/k1.", "/nr", 1, 1),
                get("/v1/kv/strong/k1.", "/nr", 1, 1),
                get("/v1/kv/records/ann/r1", "/nr", 1, 1),
                get("/v1/kv/strong-records/ann/r1", "/nr", 1, 1),
                get("/v1/explain/plain/k1.", "/partition", 1, 2).ofEveryNode(),
                page("records/ann/?", 1),
                page("records/ann/?values=true&", 1),
                page("strong-records/ann/?", 1),
                page("strong-records/ann/?values=true&", 1),
                page("strong-records/ann/?values=true&from=r2&", 1),
                page("plain?", PAGE).ofEveryNode(),
                page("plain?values=true&", 3 * PAGE).ofEveryNode(),
                page("strong?", 2 * PAGE).ofEveryNode(),
                get("/v1/kv/strong?prefix=k7.", "/keys", 1, 2).ofEveryNode(),
                page("strong?values=true&", 2 * PAGE).ofEveryNode(),
                page("strong-records?values=true&", 2).ofEveryNode(),
                page("plain?index=city&equals=Oslo&", 1),
                page("plain?index=city&equals=Oslo&values=true&", 1 + PAGE),
                get("/v1/kv/empty", "/keys", 0, 1).ofEveryNode(),
                get("/v1/kv/plain?prefix=k7.", "/keys", 1, 1).ofEveryNode(),
                get("/v1/kv/strong?prefix=k7.&values=true", "/keys", 1, 2).ofEveryNode(),
                get("/v1/buckets?after=strong", "/buckets/0", 1, 1).ofEveryNode(),
                get("/v1/changes/records?after=start&limit=" + PAGE, "/changes", PAGE, 2 * PAGE),
                gets("/v1/batch", "plain", PAGE),
                gets("/v1/batch", "strong", PAGE),
                gets("/v1/transactions", "strong", 4 * PAGE));
    }

    private static Read page(String query, int lookups) {
        return get("/v1/kv/" + query + "limit=" + PAGE, "/keys", PAGE, lookups);
    }

    private static Read get(String path, String pointer, int items, int lookups) {
        return new Read(
                "GET " + path,
                items,
                lookups,
                cluster -> cluster.rest("GET", path, "").at(pointer));
    }

    private static Read gets(String path, String bucket, int lookups) {
        String body = operations(0, PAGE, "op:'get', bucket:'" + bucket + "', key:'k#.'");
        return new Read("POST " + path + " of " + bucket, PAGE, lookups, cluster -> cluster.rest("POST", path, body));
    }

    private static String operations(int from, int to, String members) {
        return each(from, to, "{" + members + "}");
    }
}
