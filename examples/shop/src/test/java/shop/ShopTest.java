package shop;

import static io.restassured.RestAssured.get;
import static io.restassured.RestAssured.post;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.not;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Dev Services start a node for these tests. */
@QuarkusTest
class ShopTest {
    @TestHTTPResource("catalogue/live")
    URL live;

    @Test
    void a_cart_counts_its_items() {
        post("/carts/ann/tea").then().statusCode(204);
        post("/carts/ann/tea").then().statusCode(204);

        get("/carts/ann").then().body("items.tea", is(2));
    }

    @Test
    void the_last_item_is_sold_once() {
        post("/stock/kettle?count=1").then().statusCode(200);

        post("/orders/ann/kettle").then().statusCode(200);
        post("/orders/bob/kettle").then().statusCode(409);

        get("/orders/ann").then().body("product", hasItem("kettle"));
        String tags = "bucket=\"shop-stock\",client=\"default\",operation=\"patch\",outcome=\"condition-failed\"";
        get("/q/metrics").then().body(containsString("gramme_client_calls_seconds_count{" + tags));
    }

    @Test
    void the_catalogue_is_cached_until_it_is_refreshed() {
        get("/catalogue").then().statusCode(200);
        post("/stock/milk?count=1").then().statusCode(200);

        get("/catalogue").then().body("name", not(hasItem("milk")));
        post("/catalogue/refresh").then().statusCode(204);
        get("/catalogue").then().body("name", hasItem("milk"));
    }

    @Test
    void more_visitors_than_event_loops_follow_the_stock() throws IOException {
        post("/stock/cup?count=1").then().statusCode(200);
        List<BufferedReader> visitors = new ArrayList<>();
        for (int i = 0; i < 4 * Runtime.getRuntime().availableProcessors(); i++) {
            URLConnection connection = live.openConnection();
            connection.setReadTimeout(60_000);
            visitors.add(new BufferedReader(new InputStreamReader(connection.getInputStream())));
        }

        post("/stock/cup?count=41").then().statusCode(200);

        for (BufferedReader visitor : visitors) {
            try (visitor) {
                assertTrue(visitor.lines().anyMatch(line -> line.contains("{\"left\":42}")));
            }
        }
    }

    @Test
    void the_shop_is_ready() {
        get("/q/health/ready").then().statusCode(200).body("checks.name", hasItem("gramme"));
    }
}
