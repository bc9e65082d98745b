import dev.gramme.client.*;
import dev.gramme.client.cache.*;
import java.time.*;
import java.util.*;
import java.util.function.*;

/** Uses what client 0.7.0 added. Later clients must accept the seals of its cache entries, and only for equal keys. */
public class ProgramOfVersion07 implements BiConsumer<String, String>, BiFunction<String, String, String> {
    public record Query(LocalDate due, Set<String> tags) {}

    private static final List<Object> KEYS =
            List.of(7L, new Query(LocalDate.of(2026, 2, 2), Set.of("a")), Map.of(1, List.of(2L)), "x".repeat(600));

    private SharedCache cache(Gramme gramme, String bucket) {
        gramme.declare(bucket, Map.of("consistency", "strong"));
        TrustedClasses classes = new TrustedClasses(getClass().getClassLoader(), List.of());
        SharedCache.Settings settings = new SharedCache.Settings("c", bucket, Duration.ofHours(1), "");
        return new SharedCache(gramme, new Outage(gramme), classes, settings);
    }

    @Override
    public void accept(String url, String bucket) {
        try (Gramme gramme = Gramme.connect(url)) {
            SharedCache cache = cache(gramme, bucket);
            KEYS.forEach(key -> cache.put(key, new TreeSet<>(Set.of(key.toString()))).join());
        }
    }

    @Override
    public String apply(String url, String bucket) {
        List<Object> seen = new ArrayList<>();
        try (Gramme gramme = Gramme.connect(url)) {
            SharedCache cache = cache(gramme, bucket);
            KEYS.forEach(key -> seen.add(cache.find(key).join().orElseThrow()));
            seen.add(cache.find(7).join());
            seen.add(cache.counts().hits());
        }
        return seen.toString();
    }
}
