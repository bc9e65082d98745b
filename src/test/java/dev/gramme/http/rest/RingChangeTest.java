package dev.gramme.http.rest;

import static dev.gramme.http.JsonField.field;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasKey;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;

import dev.gramme.http.Growth;
import dev.gramme.http.RawHttp;
import dev.gramme.http.RestNode;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.message.cluster.StagedChange;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URL;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class RingChangeTest {
    @Inject
    RestNode node;

    @TestHTTPResource
    URL server;

    @BeforeEach
    void reset() {
        node.reset();
        node.ring().plan(Growth.plan(node.ring()));
    }

    private static ValidatableResponse post(String command, String body) {
        return given().contentType("application/json")
                .body(body)
                .post("/v1/cluster/" + command)
                .then();
    }

    @Test
    void the_plan_shows_moves_and_warnings() {
        given().get("/v1/cluster/plan")
                .then()
                .statusCode(200)
                .body(field("plan", equalTo("abc")))
                .body(field("from.version", equalTo(1)))
                .body(field("to.version", equalTo(2)))
                .body(field("changes[0].node", equalTo("n5")))
                .body(field("changes[0].change", equalTo("join")))
                .body(field("shares[0].after", equalTo(9)))
                .body(field("moves", equalTo(9)))
                .body(field("leastMoves", equalTo(9)))
                .body(field("bytesToMove", equalTo(9_000)))
                .body(field("warnings", contains("thin")))
                .body("", not(hasKey("owners")));
        given().get("/v1/cluster/plan?owners=true")
                .then()
                .statusCode(200)
                .body(field("owners", hasSize(16)))
                .body(field("owners[0]", hasSize(3)));
    }

    @Test
    void a_staged_change_is_answered_with_the_plan() {
        post("leave", "{\"node\":\"n2\"}").statusCode(200).body(field("plan", equalTo("abc")));
        post("leave", "{}").statusCode(200);
        post("replace", "{\"old\":\"n2\",\"new\":\"n3\"}").statusCode(200);
        post("remove", "{\"node\":\"n2\",\"force\":true}").statusCode(200);
        post("weight", "{\"node\":\"n2\",\"weight\":7}").statusCode(200).body(field("shares", hasSize(1)));
        post("zone", "{\"node\":\"n2\",\"zone\":\"rome\"}").statusCode(200);
        post("replicas", "{\"replicas\":6}").statusCode(200);
        assertThat(node.ring().commands().stream().filter(ClusterCommand.Stage.class::isInstance))
                .containsExactly(
                        new ClusterCommand.Stage(StagedChange.Kind.LEAVE, new NodeId("n2"), 0, null),
                        new ClusterCommand.Stage(StagedChange.Kind.LEAVE, new NodeId("n1"), 0, null),
                        new ClusterCommand.Stage(StagedChange.Kind.REPLACE, new NodeId("n2"), 0, new NodeId("n3")),
                        new ClusterCommand.Stage(StagedChange.Kind.REMOVE, new NodeId("n2"), 0, null),
                        new ClusterCommand.Stage(StagedChange.Kind.WEIGHT, new NodeId("n2"), 7, null),
                        ClusterCommand.Stage.zone(new NodeId("n2"), "rome"),
                        ClusterCommand.Stage.replicas(6));
    }

    @Test
    void join_commit_and_cancel_reach_the_node() {
        post("join", "{\"seeds\":[\"10.0.0.1:7800\",\"[::1]:7800\"]}").statusCode(202);
        post("commit", "{\"plan\":\"abc\"}").statusCode(200).body(field("plan", equalTo("abc")));
        given().post("/v1/cluster/cancel").then().statusCode(200).body(field("ring.version", equalTo(1)));
        assertThat(node.ring().commands())
                .containsExactly(
                        new ClusterCommand.Join(List.of("10.0.0.1:7800", "[::1]:7800")),
                        new ClusterCommand.Commit("abc"),
                        new ClusterCommand.Cancel());
    }

    @Test
    void a_refused_change_is_a_409_with_the_reason() {
        node.ring().refuse("stale plan: n4 has left meanwhile");
        post("commit", "{\"plan\":\"old\"}")
                .statusCode(409)
                .contentType("application/problem+json")
                .body(field("type", equalTo("urn:gramme:problem:ring-refused")))
                .body(field("detail", equalTo("stale plan: n4 has left meanwhile")))
                .body(field("outcome", equalTo("failed")));
        post("leave", "{}").statusCode(409);
        post("cancel", "").statusCode(409);
        post("join", "{\"seeds\":[\"a:1\"]}").statusCode(409);
        given().get("/v1/cluster/plan").then().statusCode(409);
    }

    @Test
    void an_unknown_node_is_a_404_that_names_the_known_ones() {
        post("leave", "{\"node\":\"n9\"}")
                .statusCode(404)
                .body(field("type", equalTo("urn:gramme:problem:no-such-node")))
                .body(field("detail", containsString("n4")));
        post("replace", "{\"old\":\"n1\",\"new\":\"n9\"}").statusCode(404);
        assertThat(node.ring().commands()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "join   | {}",
                "join   | {\"seeds\":[]}",
                "join   | {\"seeds\":\"a:1\"}",
                "join   | {\"seeds\":[\"a\"]}",
                "join   | {\"seeds\":[\"a:0\"]}",
                "join   | {\"seeds\":[\"a:70000\"]}",
                "join   | {\"seeds\":[7]}",
                "leave  | {\"node\":\"a b\"}",
                "leave  | {\"node\":7}",
                "leave  | {\"name\":\"n1\"}",
                "leave  | [",
                "leave  | []",
                "replace| {\"old\":\"n1\"}",
                "remove | {\"node\":\"n1\"}",
                "remove | {\"node\":\"n1\",\"force\":\"true\"}",
                "weight | {\"node\":\"n1\"}",
                "weight | {\"node\":\"n1\",\"weight\":0}",
                "weight | {\"node\":\"n1\",\"weight\":1001}",
                "weight | {\"node\":\"n1\",\"weight\":2.5}",
                "zone   | {\"node\":\"n1\"}",
                "zone   | {\"node\":\"n1\",\"zone\":\"a/b\"}",
                "replicas | {}",
                "replicas | {\"replicas\":17}",
                "commit | {}",
                "commit | {\"plan\":7}",
                "cancel | {\"plan\":\"abc\"}"
            })
    void an_invalid_body_is_a_400_and_leaves_the_ring_alone(String command, String body) {
        post(command, body).statusCode(400).body(field("type", equalTo("urn:gramme:problem:bad-body")));
        assertThat(node.ring().commands()).isEmpty();
    }

    @Test
    void the_answer_to_a_wrong_method_names_the_right_one() {
        given().get("/v1/cluster/leave").then().statusCode(405).header("Allow", containsString("POST"));
        given().post("/v1/cluster/status").then().statusCode(405).header("Allow", containsString("GET"));
    }

    @Test
    void the_status_of_a_settled_ring_shows_no_change() {
        given().get("/v1/cluster/status")
                .then()
                .statusCode(200)
                .body(field("standing", equalTo("n1 is a member of ring 1")))
                .body(field("ring.version", equalTo(1)))
                .body(field("change", nullValue()))
                .body(field("staged", hasSize(0)))
                .body(field("members", hasSize(4)));
    }

    @Test
    void a_change_in_progress_shows_each_members_progress_and_what_it_waits_for() {
        Ring grown = Growth.ring(node.ring());
        Growth.start(node.ring());

        String joining = "change.members.find { it.id == 'n5' }.";
        given().get("/v1/cluster/status")
                .then()
                .statusCode(200)
                .body(field("change.id", equalTo("3@n2")))
                .body(field("change.to.version", equalTo(2)))
                .body(joining + "phase", equalTo("prepared"))
                .body(joining + "gains", equalTo(grown.ownedPartitions(new NodeId("n5"))))
                .body(joining + "received", equalTo(1))
                .body(joining + "receivedBytes", equalTo(1_000))
                .body(joining + "bytesPerSecond", equalTo(500))
                .body("change.members.find { it.id == 'n1' }.phase", equalTo("none"))
                .body(field("waitingFor", contains("n4, which is down")));
        given().get("/v1/cluster/ring")
                .then()
                .body(field("version", equalTo(1)))
                .body(field("next.version", equalTo(2)))
                .body(field("next.owners", hasSize(16)));
    }

    @Test
    void the_api_document_has_every_field_of_plans_and_changes() throws IOException {
        Schemas schemas = new Schemas(Schemas.document(server));
        Growth.start(node.ring());
        for (String what : List.of("plan", "status", "ring")) {
            schemas.check("get", "/v1/cluster/" + what, RawHttp.ask(server, "GET", "/v1/cluster/" + what));
        }
    }

    @Test
    void a_change_that_has_just_ended_is_never_shown_as_withdrawn() {
        Growth.start(node.ring());
        node.ring().endChangeBeforeItIsOnTheDisk();
        given().get("/v1/cluster/status")
                .then()
                .body(field("change", nullValue()))
                .body(field("ring.version", equalTo(2)));
    }
}
