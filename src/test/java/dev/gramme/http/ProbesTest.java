package dev.gramme.http;

import static dev.gramme.http.JsonField.field;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.greaterThan;
import static org.hamcrest.Matchers.not;

import dev.gramme.model.ring.Liveness;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.runtime.beans.LocalNode.NodeState;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ProbesTest {
    /** The data of Gramme's own check. Quarkus adds another one to the answer. */
    private static final String READY = "checks.find { it.name == 'sloppy quorum' }.data.";

    @Inject
    RestNode node;

    @BeforeEach
    void reset() {
        node.reset();
    }

    private static ValidatableResponse probe(String name) {
        return given().get("/q/health/" + name).then();
    }

    @Test
    void a_healthy_node_in_a_healthy_cluster_passes_all() {
        probe("live").statusCode(200);
        probe("started").statusCode(200);
        probe("ready").statusCode(200).body(READY + "partitionsBelowW", equalTo(0));
        probe("group/cluster").statusCode(200).body(field("checks[0].data.members", equalTo(4)));
    }

    @Test
    void the_death_of_another_node_fails_the_cluster_group_but_leaves_a_node_ready() {
        node.liveness("n2", Liveness.DOWN);
        probe("live").statusCode(200);
        probe("ready").statusCode(200).body(READY + "down", equalTo("n2"));
        probe("group/cluster")
                .statusCode(503)
                .body(field("checks[0].data.down", equalTo("n2")))
                .body(field("checks[0].data.partitionsBelowN", greaterThan(0)));
    }

    @Test
    void an_evicted_member_that_is_down_fails_only_the_cluster_group() {
        node.ring().evict("n4");
        probe("group/cluster").statusCode(200).body(field("checks[0].data.evictedDown", equalTo("")));

        node.liveness("n4", Liveness.DOWN);
        probe("group/cluster").statusCode(503).body(field("checks[0].data.evictedDown", equalTo("n4")));
        for (String other : new String[] {"live", "started", "ready"}) {
            probe(other).statusCode(200);
        }
    }

    @Test
    void a_running_node_stays_ready_when_all_others_die() {
        probe("ready").statusCode(200);
        for (String peer : new String[] {"n2", "n3", "n4"}) {
            node.liveness(peer, Liveness.DOWN);
        }
        probe("ready").statusCode(200).body(READY + "partitionsBelowR", equalTo(16));
        probe("live").statusCode(200);
        probe("started").statusCode(200);
    }

    @Test
    void one_full_disk_fails_the_cluster_group_but_leaves_a_node_ready() {
        node.liveness("n2", new Liveness(Liveness.State.UP, false));
        probe("ready").statusCode(200);
        probe("group/cluster").statusCode(503).body(field("checks[0].data.readOnly", equalTo("n2")));
    }

    @Test
    void the_cluster_group_names_suspects() {
        node.liveness("n4", new Liveness(Liveness.State.SUSPECT, true));
        probe("group/cluster").body(field("checks[0].data.suspects", equalTo("n4")));
    }

    @Test
    void a_node_that_replays_its_log_is_live_but_neither_started_nor_ready() {
        node.state(new NodeState(false, true, false, false, "replaying"));
        probe("live").statusCode(200);
        probe("started").statusCode(503);
        probe("ready").statusCode(503).body(READY + "detail", equalTo("replaying"));
    }

    @Test
    void a_node_whose_loop_is_stuck_is_neither_live_nor_ready() {
        node.state(new NodeState(true, false, false, true, "stuck"));
        probe("live").statusCode(503);
        probe("ready").statusCode(503);
    }

    @Test
    void a_node_that_drains_is_started_but_not_ready() {
        node.state(new NodeState(true, true, true, true, "stopping"));
        probe("started").statusCode(200);
        probe("ready").statusCode(503);
        probe("group/cluster").statusCode(503);
    }

    @Test
    void a_node_that_waits_to_join_is_started_but_not_ready() {
        node.ring().excludeThisNode();
        probe("live").statusCode(200);
        probe("started").statusCode(200);
        probe("ready").statusCode(503).body(READY + "inRing", equalTo(false));
        given().get("/v1/cluster/status")
                .then()
                .body(field("standing", containsString("is not a member and stores nothing")));
    }

    @Test
    void a_node_that_knows_no_ring_yet_is_not_started() {
        node.ring().forgetRing();
        probe("live").statusCode(200);
        probe("started").statusCode(503);
        probe("ready").statusCode(503);
        probe("group/cluster").statusCode(503);
        given().get("/v1/cluster/status").then().body(field("standing", containsString("is looking for its cluster")));
    }

    @Test
    void the_cluster_group_names_restarting_members_separately() {
        node.liveness("n2", Liveness.DOWN);
        node.liveness("n3", Liveness.DOWN);
        node.ring().servingState("n3", MemberDescriptor.ServingState.LEAVING_FOR_RESTART);
        probe("group/cluster")
                .statusCode(503)
                .body(field("checks[0].data.down", equalTo("n2,n3")))
                .body(field("checks[0].data.restarting", equalTo("n3")));
    }

    @Test
    void a_stuck_loop_fails_live() {
        node.state(new NodeState(true, false, false, true, "loop 1 stuck for 31 s"));
        probe("live").statusCode(503).body(field("checks[0].data.detail", equalTo("loop 1 stuck for 31 s")));
    }

    @Test
    void requests_are_measured_by_operation_and_ending() {
        given().body("v").put("/v1/kv/b/k");
        given().get("/v1/kv/b/none");
        given().get("/q/metrics")
                .then()
                .statusCode(200)
                .body(containsString("gramme_request_seconds_bucket{operation=\"put\",le=\"1.0E-4\"}"))
                .body(containsString("gramme_request_seconds_bucket{operation=\"get\",le=\"5.0\"}"))
                .body(containsString("gramme_request_endings_total{ending=\"not_found\",operation=\"get\"}"))
                .body(not(containsString("http_server_requests")));
    }

    @Test
    void every_operation_is_described() {
        JsonObject paths = new JsonObject(
                        given().accept("application/json").get("/q/openapi").asString())
                .getJsonObject("paths");
        String[] operations = {
            "/v1/kv/{bucket}/{key} get head put patch delete",
            "/v1/kv/{bucket}/{key}/{sort} get head put patch delete",
            "/v1/kv/{bucket}/{key}/ get delete",
            "/v1/kv/{bucket} get post delete",
            "/v1/batch post",
            "/v1/transactions post",
            "/v1/changes/{bucket} get",
            "/v1/deletes/{bucket} get",
            "/v1/deletes/{bucket}/{id} get delete",
            "/v1/explain/{bucket}/{key} get",
            "/v1/explain/{bucket}/{key}/{sort} get",
            "/v1/buckets get",
            "/v1/buckets/{bucket} get put delete",
            "/v1/cluster/status get",
            "/v1/cluster/doctor get",
            "/v1/cluster/doctor/bundle get",
            "/v1/cluster/doctor/probes get",
            "/v1/cluster/members get",
            "/v1/cluster/ring get",
            "/v1/ring get",
            "/v1/ring/node get",
            "/v1/cluster/load get",
            "/v1/cluster/history get",
            "/v1/cluster/upkeep get",
            "/v1/cluster/settings get",
            "/v1/whoami get",
            "/v1/cluster/top get",
            "/v1/cluster/repair get post",
            "/v1/cluster/scrub get post delete",
            "/v1/cluster/erasure get post",
            "/v1/cluster/losses get delete",
            "/v1/cluster/plan get",
            "/v1/cluster/join post",
            "/v1/cluster/leave post",
            "/v1/cluster/replace post",
            "/v1/cluster/remove post",
            "/v1/cluster/evict post",
            "/v1/cluster/weight post",
            "/v1/cluster/zone post",
            "/v1/cluster/replicas post",
            "/v1/cluster/commit post",
            "/v1/cluster/cancel post",
            "/v1/cluster/raise-version post",
            "/v1/cluster/hold-version post",
            "/v1/backup get",
            "/v1/backup/{partition} get",
            "/v1/backup/pages get",
            "/v1/backup/catalogue get",
            "/v1/backups/snapshots/{id} post",
            "/v1/backups/keys post put",
            "/v1/backups/reports post",
            "/v1/restore post",
            "/v1/keys get post",
            "/v1/keys/{name} delete",
            "/v1/keys/{name}/rotate post",
            "/v1/audit get",
            "/v1/echo get"
        };
        for (String line : operations) {
            String[] words = line.split(" ");
            for (int i = 1; i < words.length; i++) {
                JsonObject operation = paths.getJsonObject(words[0]).getJsonObject(words[i]);
                assertThat(operation.getString("summary")).as(line).hasSizeGreaterThan(5);
                assertThat(operation.getJsonObject("responses").size()).as(line).isGreaterThan(1);
            }
        }
        assertThat(paths.size()).isEqualTo(operations.length);
        given().get("/q/swagger-ui/").then().statusCode(200);
    }

    @Test
    void a_node_that_rebuilds_damaged_files_is_ready_but_fails_the_cluster_group() {
        node.partitionsIncomplete(3);
        probe("ready").statusCode(200);
        probe("group/cluster").statusCode(503).body(field("checks[0].data.partitionsLacking", equalTo(3)));
    }
}
