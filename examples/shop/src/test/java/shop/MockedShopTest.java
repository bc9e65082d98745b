package shop;

import static io.restassured.RestAssured.get;
import static org.hamcrest.Matchers.is;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.mockito.Mockito.when;

import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import dev.gramme.quarkus.GrammeBucket;
import io.quarkus.test.InjectMock;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.enterprise.inject.spi.CDI;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import shop.Shop.Stock;

@QuarkusTest
class MockedShopTest {
    @InjectMock
    @GrammeBucket("shop-stock")
    Bucket<Stock> stock;

    @InjectMock
    Gramme gramme;

    @Test
    void a_bucket_can_be_mocked() {
        when(stock.get("tea")).thenReturn(Optional.of(new Stock(7)));

        get("/stock/tea").then().body("left", is(7));
    }

    @Test
    void the_client_can_be_mocked() {
        when(gramme.isReady()).thenReturn(false);

        assertFalse(CDI.current().select(Gramme.class).get().isReady());
    }
}
