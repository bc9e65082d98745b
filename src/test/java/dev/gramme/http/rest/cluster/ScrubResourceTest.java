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

@QuarkusTest
class ScrubResourceTest {
    @Inject
    RestNode node;

    @BeforeEach
    void reset() {
        node.reset();
    }

    @Test
    void before_the_first_scrub_there_is_nothing_to_show() {
        given().get("/v1/cluster/scrub")
                .then()
                .statusCode(200)
                .body(field("node", equalTo("n1")))
                .body(field("left", equalTo(0)))
                .body(field("complete", equalTo("never")))
                .body(field("found", hasSize(0)));
    }

    @Test
    void a_requested_scrub_shows_its_findings() {
        given().post("/v1/cluster/scrub").then().statusCode(202).body(field("left", equalTo(2)));
        given().get("/v1/cluster/scrub")
                .then()
                .statusCode(200)
                .body(field("of", equalTo(5)))
                .body(field("records", equalTo(30)))
                .body(field("findings", equalTo(1)))
                .body(field("found[0].file", equalTo("/data/partitions/0007.mv")))
                .body(field("found[0].offset", equalTo(8192)))
                .body(field("found[0].at", equalTo("2023-11-14T22:13:20Z")));
    }

    @Test
    void a_requested_scrub_can_be_cancelled() {
        given().post("/v1/cluster/scrub").then().statusCode(202).body(field("left", equalTo(2)));
        given().delete("/v1/cluster/scrub").then().statusCode(200).body(field("left", equalTo(0)));
    }

    @Test
    void a_parameter_is_refused_and_not_ignored() {
        given().post("/v1/cluster/scrub?partition=3")
                .then()
                .statusCode(400)
                .contentType("application/problem+json")
                .body(field("type", containsString("bad-")));
    }
}
