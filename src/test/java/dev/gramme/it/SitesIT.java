package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.client.Gramme;
import dev.gramme.it.harness.DynamoDb;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.TwoSites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Real processes in two data centres serve while their link is cut, and when one of them is lost. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class SitesIT {
    @TempDir
    private Path directory;

    @Test
    void each_site_serves_alone_and_both_converge() throws Exception {
        try (TwoSites sites = new TwoSites()) {
            sites.start(directory, "--dynamodb");
            TestNode rome = sites.rome.getFirst();
            TestNode oslo = sites.oslo.getFirst();
            assertThat(rome.put("/v1/buckets/carts", "{\"quorum\":\"local\"}", "Content-Type", "application/json")
                            .body())
                    .contains("\"quorum\":\"local\"");
            assertThat(rome.put("/v1/kv/carts/gone?w=6&quorum=strict", "old").statusCode())
                    .isEqualTo(204);
            DynamoDbClient tables = DynamoDb.at(rome, "any", "any");
            tables.createTable(DynamoDb.simpleTable("visits", true));
            Awaitility.await()
                    .untilAsserted(() -> assertThat(TwoSites.site(rome, "oslo").getDouble("roundTripMillis"))
                            .isGreaterThanOrEqualTo(120));

            sites.link.cut();
            List<String> keys = writeInBothSites(sites);
            assertThat(oslo.send("/v1/kv/carts/gone", request -> request.DELETE())
                            .statusCode())
                    .isEqualTo(204);
            writeAndReadItem(tables);
            sites.awaitUp(3, 0);
            assertThat(rome.put("/v1/kv/carts/far?w=4&quorum=strict", "x").statusCode())
                    .isEqualTo(503);
            assertThat(rome.get("/v1/kv/carts?quorum=local").body())
                    .contains("\"rome0\"")
                    .doesNotContain("\"oslo0\"");
            Awaitility.await().until(() -> TwoSites.site(rome, "oslo").getLong("lagMillis") > 0);
            assertThat(rome.get("/q/metrics").body()).contains("gramme_zone_members_up{zone=\"oslo\"} 0.0");
            assertThat(Program.run(directory, "status", "--url", rome.url()).out())
                    .containsPattern("oslo +0 of 3 +3 ")
                    .containsPattern("rome +3 of 3 +3 ");

            TestNode restarted = sites.oslo.getLast();
            restarted.kill9();
            restarted.start();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> restarted
                                    .send("/v1/kv/plain/missing", request -> request.DELETE())
                                    .statusCode()
                            == 204);

            sites.link.mend();
            sites.awaitEqual(keys);
            assertThat(rome.get("/v1/kv/carts/gone").statusCode()).isEqualTo(404);
            assertThat(rome.get("/v1/kv/carts/both").statusCode()).isEqualTo(300);

            loseOslo(sites);
        }
    }

    /** Begins before any node has noticed the cut. */
    private static List<String> writeInBothSites(TwoSites sites) {
        List<String> keys = new ArrayList<>(List.of("carts/gone", "carts/both"));
        for (List<TestNode> site : List.of(sites.rome, sites.oslo)) {
            String name = site == sites.rome ? "rome" : "oslo";
            assertThat(site.getFirst().put("/v1/kv/carts/both", name).statusCode())
                    .isEqualTo(204);
            for (int i = 0; i < 6; i++) {
                String key = "carts/" + name + i;
                assertThat(site.get(i % 3)
                                .put("/v1/kv/" + key + "?quorum=local", key)
                                .statusCode())
                        .isEqualTo(204);
                assertThat(site.get((i + 1) % 3)
                                .get("/v1/kv/" + key + "?quorum=local")
                                .body())
                        .isEqualTo(key);
                keys.add(key);
            }
        }
        return keys;
    }

    private static void writeAndReadItem(DynamoDbClient tables) {
        try (tables) {
            Map<String, AttributeValue> item = Map.of("id", DynamoDb.s("ann"));
            tables.putItem(put -> put.tableName("visits").item(item));
            assertThat(tables.getItem(get -> get.tableName("visits").key(item).consistentRead(true))
                            .item())
                    .isEqualTo(item);
            assertThat(tables.scan(scan -> scan.tableName("visits").consistentRead(true))
                            .items())
                    .containsExactly(item);
        }
    }

    private static void loseOslo(TwoSites sites) throws InterruptedException {
        String[] far = sites.rome.stream().map(TestNode::url).toArray(String[]::new);
        try (Gramme client = Gramme.builder(sites.oslo.getFirst().url())
                .remote(far)
                .local(true)
                .connect()) {
            for (TestNode node : sites.oslo) {
                node.kill9();
            }
            client.bucket("carts", String.class).put("after", "tea");
            assertThat(sites.rome.getLast().get("/v1/kv/carts/after").body()).contains("tea");
        }
        sites.rome.get(1).kill9();
        sites.rome.get(2).kill9();
        // The bucket's default is local, and one owner is too few for that.
        assertThat(sites.rome.getFirst().get("/v1/kv/carts/after?timeout=500").statusCode())
                .isEqualTo(503);
        assertThat(sites.rome.getFirst().get("/v1/kv/carts/rome0?r=1").statusCode())
                .isEqualTo(200);
    }
}
