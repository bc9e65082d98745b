package dev.gramme.http.rest.cluster;

import static dev.gramme.http.JsonField.field;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;

import dev.gramme.http.RestNode;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class RepairResourceTest {
    @Inject
    RestNode node;

    @BeforeEach
    void reset() {
        node.reset();
    }

    @Test
    void before_the_first_exchange_there_is_nothing_to_show() {
        given().get("/v1/cluster/repair")
                .then()
                .statusCode(200)
                .contentType("application/json")
                .body(field("node", equalTo("n1")))
                .body(field("left", equalTo(0)))
                .body(field("exchanges.equal", equalTo(0)))
                .body(field("last", hasSize(0)));
    }

    @Test
    void a_requested_repair_shows_its_progress() {
        given().post("/v1/cluster/repair?bucket=carts").then().statusCode(202).body(field("left", equalTo(1)));
        given().get("/v1/cluster/repair")
                .then()
                .statusCode(200)
                .body(field("exchanges.repaired", equalTo(1)))
                .body(field("keysCompared", equalTo(30)))
                .body(field("keysRepairedHere", equalTo(2)))
                .body(field("keysRepairedThere", equalTo(1)))
                .body(field("last[0].partition", equalTo(7)))
                .body(field("last[0].peer", equalTo("n2")))
                .body(field("last[0].bucket", equalTo("carts")))
                .body(field("last[0].result", equalTo("repaired")))
                .body(field("last[0].ended", equalTo("2023-11-14T22:13:20Z")))
                .body(field("last[0].millis", equalTo(12)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"buckets=b", "bucket=a&bucket=b", "bucket=", "bucket=a%2Fb", "now"})
    void an_invalid_parameter_is_refused_and_not_ignored(String query) {
        given().urlEncodingEnabled(false)
                .post("/v1/cluster/repair?" + query)
                .then()
                .statusCode(400)
                .contentType("application/problem+json")
                .body(field("type", containsString("bad-")));
        given().get("/v1/cluster/repair").then().body(field("keysCompared", equalTo(0)));
    }

    @Test
    void the_answer_to_another_method_names_the_allowed_ones() {
        given().delete("/v1/cluster/repair").then().statusCode(405).header("Allow", "GET, HEAD, POST, OPTIONS");
    }
}
