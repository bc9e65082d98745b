import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.*;
import dev.gramme.client.*;
import dev.gramme.client.cache.*;
import java.math.BigDecimal;
import java.time.*;
import java.util.*;
import java.util.function.*;
import java.util.stream.Stream;

/** A program for the client 1.0.0. Never adapt it to a later client. */
public class ProgramOfVersion10 implements BiConsumer<String, String>, BiFunction<String, String, String> {
    public record Stock(int left) {}

    public record Order(int itemCount, LocalDate due, Map<String, Object> notes, @JsonIgnore boolean selected) {}

    public record Auction(LocalDate due, ZonedDateTime closes, Instant opened, Date noted, List<ZonedDateTime> bids) {}

    public static class Parts {
        private final Object[] parts = {7L, null, "a", DayOfWeek.MONDAY};
        private int page = 2;
        private final transient int hash = Arrays.hashCode(parts);

        @Override
        public boolean equals(Object other) {
            return other instanceof Parts that && Arrays.equals(parts, that.parts) && page == that.page;
        }
    }

    private static final Duration HOUR = Duration.ofHours(1);
    private static final LocalDate DUE = LocalDate.of(2026, 2, 2);
    private static final ZonedDateTime ROME = ZonedDateTime.parse("2026-03-01T13:30+01:00[Europe/Rome]");
    private static final Auction AUCTION = new Auction(DUE, ROME, Instant.ofEpochSecond(1, 5), new Date(0), List.of(ROME));
    private static final String SESSION_ID = "open sesame+/=";
    private static final List<Object> CACHE_KEYS = List.of(
            7L, AUCTION, new Parts(), new UUID(1, 2), Map.of(1, Set.of("b", "a")), Optional.of(new BigDecimal("1.50")),
            new Date(0), HOUR, new byte[] {1}, String.class, "short", "x".repeat(600));

    private final List<Object> seen = Collections.synchronizedList(new ArrayList<>());

    @Override
    public void accept(String url, String bucket) {
        try (Gramme gramme = Gramme.connect(url)) {
            gramme.configure(bucket, Map.of("consistency", "strong", "changes", "history", "records", true));
            gramme.bucket(bucket, Auction.class).put("rome", AUCTION);
            gramme.bucket(bucket, Stock.class).withSecretKeys().put(SESSION_ID, new Stock(0));
            gramme.rateLimiter(bucket, 5, HOUR).tryAcquire("ann", 2);
            gramme.bucket(bucket, Long.class).put("token", gramme.locks(bucket).acquire("job", HOUR).token());
            gramme.bucket(bucket, Stock.class).put("jam", new Stock(0));
            restock(gramme, bucket);
            SharedCache cache = cache(gramme, bucket);
            CACHE_KEYS.forEach(key -> cache.put(key, List.of(CACHE_KEYS.indexOf(key), ROME)).join());
        }
    }

    @Override
    public String apply(String url, String bucket) {
        try (Gramme gramme = Gramme.builder(url).timeout(Duration.ofSeconds(30)).strict(true).tracing(false).connect()) {
            useValues(gramme, bucket);
            useTransactions(gramme, bucket);
            useTimes(gramme, bucket);
            useWebRequests(gramme, bucket);
            useExpiry(gramme.bucket(bucket, Stock.class));
            useIndex(gramme, bucket + "-bids");
            useCache(cache(gramme, bucket));
        }
        useOwnMapperAsynchronously(url, bucket);
        return seen.toString();
    }

    private void useValues(Gramme gramme, String bucket) {
        Bucket<Stock> stock = gramme.bucket(bucket, Stock.class);
        String start = stock.changes().now();
        seen.add(stock.putIfAbsent("tea", new Stock(5)));
        stock.patch("tea", Change.increment("/left", -1).and(Change.add("/buyers", "ann")).ifAtLeast("/left", 1));
        Thread caller = Thread.currentThread();
        seen.add(stock.update("tea", null, old -> new Stock(Thread.currentThread() == caller ? 7 : -1)));
        ObjectMapper json = new ObjectMapper().findAndRegisterModules();
        stock.changes().after(start).filter(event -> event.key().equals("tea")).limit(3).forEach(event -> {
            seen.add(event.toString().replace(event.position(), ""));
            seen.add(json.valueToTree(event).toString().replace(event.position(), ""));
            seen.add(event.equals(json.convertValue(event, new TypeReference<Feed.Event<Stock>>() {})));
        });

        stock.records("ann").putAll(Map.of("1", new Stock(1), "2", new Stock(2), "3", new Stock(3)));
        seen.add(stock.records("ann").list(Range.all().from("2").reversed().pageSize(1)).toList());

        Bucket<Map<String, Object>> maps = gramme.bucket(bucket, new TypeReference<Map<String, Object>>() {});
        maps.expiringAfter(HOUR).put("map", Map.of("price", 1.5));
        seen.add((Double) maps.get("map").get().get("price"));

        // A secret key must name the same value as a plain one, or sessions would be lost.
        Bucket<Stock> secret = stock.withSecretKeys();
        seen.add(secret.patchAndGet(SESSION_ID, Change.increment("/left", 1)));
        seen.add(stock.get(SESSION_ID));
        secret.delete(SESSION_ID);
        seen.add(secret.get(SESSION_ID));
    }

    private void useTransactions(Gramme gramme, String bucket) {
        Bucket<Stock> stock = gramme.bucket(bucket, Stock.class);
        Transaction reading = gramme.transaction();
        Transaction.Read<Stock> tea = reading.get(stock, "tea");
        reading.commit();
        try (Lock lock = gramme.locks(bucket).acquire("job", HOUR)) {
            gramme.transaction().holding(lock).replace(tea, new Stock(0)).create(stock, "milk", tea.value().get()).commit();
            seen.add(lock.token() > gramme.bucket(bucket, Long.class).get("token").get());
        }
        try {
            gramme.transaction().check(tea).delete(stock, "milk").commit();
        } catch (ConditionFailedException e) {
            seen.add(e.type());
        }
        seen.add(stock.getAll(List.of("tea", "milk", "none")));
        seen.add(gramme.rateLimiter(bucket, 5, HOUR).tryAcquire("ann").remaining());
    }

    private void useTimes(Gramme gramme, String bucket) {
        Bucket<Auction> auctions = gramme.bucket(bucket, Auction.class);
        // As text, 13:30 would be later.
        Change bid = Change.add("/bids", ROME.minusHours(1)).ifAtMost("/closes", Instant.parse("2026-03-01T13:00:00Z"));
        seen.add(auctions.patchAndGet("rome", bid));
        gramme.transaction().patch(auctions, "rome", Change.discard("/bids", ROME).ifEquals("/closes", ROME)).commit();
        // Indexes compare sortable times as text, so their spelling must stay.
        auctions.withSortableTimes().put("sortable", AUCTION);
        seen.add(gramme.bucket(bucket, Map.class).getAll(List.of("rome", "sortable")));
        auctions.lookupAll(List.of("sortable", "none"))
                .forEach((key, found) -> seen.add(List.of(key, found.value(), found.unconfirmed())));
    }

    /** Both clients send these writes, which must act once. */
    private static Stock restock(Gramme gramme, String bucket) {
        Bucket<Stock> stock = gramme.bucket(bucket, Stock.class);
        gramme.transaction().idempotencyKey(bucket + "-17").patch(stock, "jam", Change.increment("/left", 10)).commit();
        return stock.withIdempotencyKey("order-18").patchAndGet("jam", Change.increment("/left", 5));
    }

    private void useWebRequests(Gramme gramme, String bucket) {
        Bucket<Stock> stock = gramme.bucket(bucket, Stock.class);
        seen.add(restock(gramme, bucket));
        Versioned<Stock> form = stock.readVersioned("jam").orElseThrow();
        seen.add(form.value());
        seen.add(stock.putIfUnchanged("jam", new Stock(9), form.version()));
        seen.add(stock.deleteIfUnchanged("jam", form.version()));
        seen.add(stock.update("jam", found -> found.map(old -> new Stock(old.left() + 1))));
        seen.add(stock.update("none", found -> found));

        Range range = Range.all().through("2").pageSize(1);
        Bucket.Page<Stock> first = stock.records("ann").page(range);
        seen.add(first.entries());
        seen.add(stock.records("ann").list(range.after(first.next().orElseThrow())).toList());
    }

    private void useExpiry(Bucket<Stock> stock) {
        Change sale = Change.increment("/left", -1);
        for (Change change : List.of(sale.settingExpiry(HOUR), sale.extendingExpiry(HOUR.multipliedBy(3)), sale.removingExpiry())) {
            stock.patch("jam", change);
            Optional<Instant> expires = stock.read("jam").orElseThrow().expires();
            seen.add(expires.map(time -> Duration.between(Instant.now(), time).plusMinutes(30).toHours()));
        }
    }

    /** The bound is a time, which the index compares as an instant. */
    private void useIndex(Gramme gramme, String bucket) {
        gramme.ensure(bucket, Map.of("indexes", Map.of("closes", List.of("/due", "/closes"))));
        Bucket<Auction> auctions = gramme.bucket(bucket, Auction.class);
        auctions.put("rome", AUCTION);
        Range range = Range.all().through(ROME.toInstant());
        // Indexes are updated asynchronously.
        seen.add(Stream.generate(() -> auctions.queryPage("closes", DUE, range).entries())
                .filter(entries -> !entries.isEmpty())
                .findFirst());
    }

    private SharedCache cache(Gramme gramme, String bucket) {
        gramme.declare(bucket + "-cache", Map.of("consistency", "strong"));
        TrustedClasses classes = new TrustedClasses(getClass().getClassLoader(), List.of());
        return new SharedCache(gramme, new Outage(gramme), classes, new SharedCache.Settings("c", bucket + "-cache", HOUR, ""));
    }

    /** The keys must stay, so that invalidations reach instances of both versions. Only equal keys are hits. */
    private void useCache(SharedCache cache) {
        for (Object key : CACHE_KEYS) {
            seen.add(new CacheKeys("c").encode(key));
            seen.add(cache.find(key).join().orElseThrow());
        }
        seen.add(cache.find(7).join());
        seen.add(cache.counts().hits());
    }

    private void useOwnMapperAsynchronously(String url, String bucket) {
        ObjectMapper mapper =
                new ObjectMapper().findAndRegisterModules().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
        try (Gramme gramme = Gramme.builder(url)
                .mapper(mapper)
                .executor(Runnable::run)
                .listener((operation, name) -> failure -> seen.add(operation))
                .connect()) {
            gramme.ensure(bucket, Map.of("consistency", "strong"));
            AsyncBucket<Order> orders = gramme.async().bucket(bucket, mapper.constructType(Order.class));
            Order order = new Order(1, DUE, new TreeMap<>(Map.of("id", 7L, "at", Instant.EPOCH)), true);
            orders.withMetadata(Map.of("by", "ann")).put("k", order).toCompletableFuture().join();
            seen.add(orders.patchAndGet("k", Change.increment("/item_count", 1)).toCompletableFuture().join());
            seen.add(gramme.bucket(bucket, String.class).read("k"));

            Lease lease = orders.lease("lease", order, Duration.ofMinutes(5)).toCompletableFuture().join().get();
            seen.add(lease.renewAsync().toCompletableFuture().join());
            lease.closeAsync().toCompletableFuture().join();
            seen.add(lease.renew());
        }
    }
}
