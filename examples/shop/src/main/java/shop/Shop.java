package shop;

import dev.gramme.client.Bucket;
import dev.gramme.client.Change;
import dev.gramme.client.ConditionFailedException;
import dev.gramme.client.GrammeException;
import dev.gramme.client.OutcomeUnknownException;
import dev.gramme.client.Range;
import dev.gramme.quarkus.GrammeBucket;
import dev.gramme.quarkus.ReactiveBucket;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BadRequestException;
import jakarta.ws.rs.ClientErrorException;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.RestQuery;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

@Path("/")
public class Shop {
    /** A product's name needs no escaping in a JSON Pointer. */
    private static final String PRODUCT = "{product:[a-z0-9-]+}";
    /** Always with milliseconds, so that the text sorts as the time does. */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

    public record Cart(Map<String, Integer> items) {
        public Cart {
            items = items == null ? Map.of() : items; // The field goes with its last item.
        }
    }

    public record Stock(long left) {}

    public record Order(UUID id, String product, Instant placed) {}

    @GrammeBucket("shop-carts")
    ReactiveBucket<Cart> carts;

    @GrammeBucket("shop-stock")
    Bucket<Stock> stock;

    @GrammeBucket("shop-orders")
    Bucket<Order> orders;

    @GET
    @Path("carts/{customer}")
    public Uni<Cart> cart(String customer) {
        return carts.get(customer).map(cart -> cart.orElse(new Cart(Map.of())));
    }

    @POST
    @Path("carts/{customer}/" + PRODUCT)
    public Uni<Void> addToCart(String customer, String product) {
        return carts.patch(customer, Change.increment("/items/" + product, 1));
    }

    @DELETE
    @Path("carts/{customer}/" + PRODUCT)
    public Uni<Void> removeFromCart(String customer, String product) {
        return carts.patch(customer, Change.remove("/items/" + product));
    }

    @GET
    @Path("stock/" + PRODUCT)
    public Stock stock(String product) {
        return stock.get(product).orElse(new Stock(0));
    }

    @POST
    @Path("stock/" + PRODUCT)
    public Stock restock(String product, @RestQuery int count) {
        if (count < 1) {
            throw new BadRequestException("count must be at least 1");
        }
        return stock.update(product, new Stock(0), old -> new Stock(old.left() + count));
    }

    /** Takes the item from the stock first: a failure between the two writes leaves it unsold, never sold twice. */
    @POST
    @Path("orders/{customer}/" + PRODUCT)
    public Order order(String customer, String product) {
        try {
            stock.patch(product, Change.increment("/left", -1).ifAtLeast("/left", 1));
        } catch (ConditionFailedException soldOut) {
            throw new ClientErrorException(
                    Response.status(409).entity(product + " is sold out").build());
        }
        Order order = new Order(UUID.randomUUID(), product, Instant.now());
        orders.records(customer).putBlind(TIME.format(order.placed()) + '_' + order.id(), order);
        return order;
    }

    @GET
    @Path("orders/{customer}")
    public List<Order> orders(
            String customer, @RestQuery @DefaultValue("0") String from, @RestQuery @DefaultValue("9999") String to) {
        Range newestFirst = Range.all().from(from).to(to).reversed();
        return orders.records(customer)
                .list(newestFirst)
                .map(Bucket.Entry::value)
                .toList();
    }

    @ServerExceptionMapper
    Response failed(GrammeException e) {
        Logger.getLogger(Shop.class).warn(e.getMessage());
        return e instanceof OutcomeUnknownException
                ? Response.status(504)
                        .entity("This may have worked. Check before you try again.")
                        .build()
                : Response.status(503).entity("This did not work. Try again.").build();
    }
}
