import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.*;
import dev.gramme.client.*;
import java.time.*;
import java.util.*;
import java.util.function.BiFunction;

/** Uses what client 0.5.0 added, with a mapper of its own, and returns what it has seen. */
public class ProgramOfVersion05 implements BiFunction<String, String, String> {
    public record Order(
            int itemCount,
            LocalDate due,
            Map<String, Object> notes,
            @JsonIgnore boolean selected) {}

    @Override
    public String apply(String url, String bucket) {
        List<Object> seen = Collections.synchronizedList(new ArrayList<>());
        ObjectMapper mapper = new ObjectMapper()
                .findAndRegisterModules()
                .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
        try (Gramme gramme = Gramme.builder(url)
                .mapper(mapper)
                .executor(Runnable::run)
                .listener((operation, name) -> failure -> seen.add(operation))
                .connect()) {
            gramme.ensure(bucket, Map.of("consistency", "strong"));
            AsyncBucket<Order> orders = gramme.async().bucket(bucket, mapper.constructType(Order.class));
            Order order =
                    new Order(1, LocalDate.of(2026, 2, 2), new TreeMap<>(Map.of("id", 7L, "at", Instant.EPOCH)), true);
            orders.withMetadata(Map.of("by", "ann"))
                    .put("k", order)
                    .toCompletableFuture()
                    .join();
            seen.add(orders.patchAndGet("k", Change.increment("/item_count", 1))
                    .toCompletableFuture()
                    .join());
            seen.add(gramme.bucket(bucket, String.class).read("k"));

            Lease lease = orders.lease("lease", order, Duration.ofMinutes(5))
                    .toCompletableFuture()
                    .join()
                    .get();
            seen.add(lease.renewAsync().toCompletableFuture().join());
            lease.closeAsync().toCompletableFuture().join();
            seen.add(lease.renew());
        }
        return seen.toString();
    }
}
