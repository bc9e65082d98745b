package dev.gramme.http.rest;

import static dev.gramme.http.JsonField.field;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.RestNode;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code PATCH} renews a value's expiry, as for a sliding session, without writing the value again. */
@QuarkusTest
class RenewalResourceTest {
    private static final String KEY = "/v1/kv/sessions/k";

    @Inject
    RestNode node;

    @BeforeEach
    void reset() {
        node.reset();
    }

    @Test
    void a_renewal_moves_the_expiry_and_changes_nothing_else() {
        given().header("Gramme-Ttl", "60").body("anna").put(KEY);
        String tag = given().get(KEY).header("ETag");
        String expires = given().header("Gramme-Ttl", "600")
                .patch(KEY)
                .then()
                .statusCode(204)
                .header("ETag", tag)
                .header("Gramme-Context", notNullValue())
                .extract()
                .header("Gramme-Expires");
        assertTrue(Instant.parse(expires).isAfter(Instant.now().plusSeconds(500)), expires);
        given().get(KEY).then().body(equalTo("anna")).header("ETag", tag).header("Gramme-Expires", expires);
    }

    @Test
    void without_a_duration_the_time_to_live_of_the_bucket_applies() {
        given().contentType("application/json").body("{\"ttlSeconds\":600}").put("/v1/buckets/sessions");
        given().header("Gramme-Ttl", "60").body("anna").put(KEY);
        String expires = given().patch(KEY).then().statusCode(204).extract().header("Gramme-Expires");
        assertTrue(Instant.parse(expires).isAfter(Instant.now().plusSeconds(500)), expires);
    }

    @Test
    void deleted_expired_and_missing_values_are_not_renewed() {
        given().header("Gramme-Ttl", "600").patch(KEY).then().statusCode(404);
        given().header("Gramme-Ttl", "60").body("anna").put(KEY);
        node.requests().advanceReadClock(61);
        given().header("Gramme-Ttl", "600")
                .patch(KEY)
                .then()
                .statusCode(404)
                .body(field("detail", containsString("expired")));
        node.requests().advanceReadClock(0);
        given().delete(KEY);
        given().header("Gramme-Ttl", "600").patch(KEY).then().statusCode(404).header("Gramme-Context", notNullValue());
        given().get(KEY).then().statusCode(404);
    }

    @Test
    void a_renewal_gives_no_expiry_to_a_value_without_one() {
        given().body("anna").put(KEY);
        given().header("Gramme-Ttl", "60").patch(KEY).then().statusCode(204).header("Gramme-Expires", nullValue());
    }

    @Test
    void a_renewal_with_a_body_or_without_a_duration_is_refused() {
        given().header("Gramme-Ttl", "60").body("anna").put(KEY);
        given().header("Gramme-Ttl", "60")
                .body("ben")
                .patch(KEY)
                .then()
                .statusCode(415)
                .body(field("hint", containsString("write the whole value")));
        given().patch(KEY).then().statusCode(400).body(field("hint", containsString("ttlSeconds")));
        given().header("Gramme-Ttl", "never").patch(KEY).then().statusCode(400);
        given().header("Gramme-Ttl", "60")
                .header("If-Match", "\"x\"")
                .patch(KEY)
                .then()
                .statusCode(412);
        given().get(KEY).then().body(equalTo("anna"));
    }

    @Test
    void a_cache_learns_of_the_new_expiry_although_the_etag_is_the_same() {
        given().header("Gramme-Ttl", "60").body("anna").put(KEY);
        String tag = given().get(KEY).header("ETag");
        String expires = given().header("Gramme-Ttl", "600").patch(KEY).header("Gramme-Expires");
        given().header("If-None-Match", tag).get(KEY).then().statusCode(304).header("Gramme-Expires", expires);
    }
}
