import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gramme.client.*;
import java.time.*;
import java.util.*;
import java.util.function.BiFunction;

/** Uses the API of client 0.4.0, and returns what it has seen. */
public class ProgramOfVersion04 implements BiFunction<String, String, String> {
    public record Stock(int left) {}

    public record Visit(Instant at, LocalDate due, Date noted) {}

    @Override
    public String apply(String url, String bucket) {
        List<Object> seen = new ArrayList<>();
        try (Gramme gramme =
                Gramme.builder(url).timeout(Duration.ofSeconds(30)).strict(true).connect()) {
            gramme.configure(bucket, Map.of("consistency", "strong", "changes", "history", "records", true));
            Bucket<Stock> stock = gramme.bucket(bucket, Stock.class);
            String start = stock.changes().now();
            seen.add(stock.putIfAbsent("tea", new Stock(5)));
            stock.patch(
                    "tea",
                    Change.increment("/left", -1)
                            .and(Change.add("/buyers", "ann"))
                            .ifAtLeast("/left", 1));
            Thread caller = Thread.currentThread();
            seen.add(stock.update("tea", null, old -> new Stock(Thread.currentThread() == caller ? 7 : -1)));
            for (Feed.Event<Stock> event : stock.changes().after(start).limit(3).toList()) {
                seen.add(event.equals(
                        new Feed.Event<>(event.key(), event.sort(), event.value(), event.old(), event.position())));
                seen.add(event.toString().replace(event.position(), ""));
                ObjectMapper json = new ObjectMapper().findAndRegisterModules();
                seen.add(json.valueToTree(event).toString().replace(event.position(), ""));
                seen.add(event.equals(json.convertValue(event, new TypeReference<Feed.Event<Stock>>() {})));
            }

            Transaction reading = gramme.transaction();
            Transaction.Read<Stock> tea = reading.get(stock, "tea");
            reading.commit();
            gramme.transaction()
                    .replace(tea, new Stock(0))
                    .create(stock, "milk", tea.value().get())
                    .commit();
            try {
                gramme.transaction().check(tea).delete(stock, "milk").commit();
            } catch (ConditionFailedException e) {
                seen.add(e.type());
            }
            seen.add(stock.getAll(List.of("tea", "milk", "none")));

            stock.records("ann").putAll(Map.of("1", new Stock(1), "2", new Stock(2), "3", new Stock(3)));
            seen.add(stock.records("ann")
                    .list(Range.all().from("2").reversed().pageSize(1))
                    .toList());
            try (Lease lease = gramme.bucket(bucket, String.class)
                    .lease("lock", "me", Duration.ofMinutes(5))
                    .get()) {
                seen.add(lease.renew());
            }

            Bucket<Map<String, Object>> maps = gramme.bucket(bucket, new TypeReference<Map<String, Object>>() {});
            maps.expiringAfter(Duration.ofHours(1)).put("map", Map.of("price", 1.5));
            seen.add((Double) maps.get("map").get().get("price"));

            // Each run reads what the first one has written.
            Bucket<Visit> visits = gramme.bucket("visits", Visit.class);
            if (visits.get("ann").isEmpty()) {
                visits.putBlind("ann", new Visit(Instant.ofEpochSecond(1, 5), LocalDate.of(2026, 2, 2), new Date(0)));
            }
            seen.add(visits.get("ann"));
        }
        return seen.toString();
    }
}
