package shop;

import dev.gramme.client.Feed;
import dev.gramme.client.Range;
import dev.gramme.quarkus.GrammeBucket;
import dev.gramme.quarkus.ReactiveBucket;
import io.quarkus.cache.CacheInvalidateAll;
import io.quarkus.cache.CacheResult;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.jboss.resteasy.reactive.RestStreamElementType;
import shop.Shop.Stock;

@Path("catalogue")
public class Catalogue {
    public record Product(String name) {}

    @GrammeBucket("shop-stock")
    ReactiveBucket<Stock> stock;

    /** A listing reads the whole bucket, so all instances of the shop share its result for a while. */
    @GET
    @CacheResult(cacheName = "catalogue")
    public Uni<List<Product>> products() {
        return stock.list(Range.all()).map(entry -> new Product(entry.key())).collect().asList();
    }

    @POST
    @Path("refresh")
    @CacheInvalidateAll(cacheName = "catalogue")
    public void refresh() {}

    /** Sends the stock of each product, and then its changes, as server-sent events. */
    @GET
    @Path("live")
    @RestStreamElementType(MediaType.APPLICATION_JSON)
    public Multi<Feed.Event<Stock>> live() {
        return stock.changes().copyAndFollow();
    }
}
