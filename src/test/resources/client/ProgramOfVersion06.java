import dev.gramme.client.*;
import dev.gramme.client.cache.*;
import java.math.BigDecimal;
import java.time.*;
import java.util.*;
import java.util.function.*;

/** Uses what client 0.6.0 added. Its cache keys must stay, so that invalidations reach instances of both versions. */
public class ProgramOfVersion06 implements BiConsumer<String, String>, BiFunction<String, String, String> {
    public record Meeting(LocalDate due, ZonedDateTime at) {}

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Meeting MEETING =
            new Meeting(LocalDate.of(2026, 2, 2), ZonedDateTime.parse("2026-03-01T09:00+01:00[Europe/Rome]"));

    public static class Parts {
        private final Object[] parts = {7L, null, "a", DayOfWeek.MONDAY};
        private int page = 2;
        private final transient int hash = Arrays.hashCode(parts);

        @Override
        public boolean equals(Object other) {
            return other instanceof Parts that && Arrays.equals(parts, that.parts) && page == that.page;
        }
    }

    private SharedCache cache(Gramme gramme, String bucket) {
        TrustedClasses classes = new TrustedClasses(getClass().getClassLoader(), List.of());
        return new SharedCache(gramme, new Outage(gramme), classes, new SharedCache.Settings("c", bucket, HOUR, ""));
    }

    @Override
    public void accept(String url, String bucket) {
        try (Gramme gramme = Gramme.connect(url)) {
            gramme.ensure(bucket, Map.of("consistency", "strong"));
            gramme.bucket(bucket, Meeting.class).put("old", MEETING);
            gramme.rateLimiter(bucket, 5, HOUR).tryAcquire("ann", 2);
            gramme.bucket(bucket, Long.class).put("token", gramme.locks(bucket).acquire("job", HOUR).token());
            cache(gramme, bucket).put(7L, List.of(MEETING.at())).join();
        }
    }

    @Override
    public String apply(String url, String bucket) {
        List<Object> seen = new ArrayList<>();
        try (Gramme gramme = Gramme.connect(url);
                Lock lock = gramme.locks(bucket).acquire("job", HOUR)) {
            Bucket<Meeting> meetings = gramme.bucket(bucket, Meeting.class);
            gramme.transaction().holding(lock).put(meetings, "new", MEETING).commit();
            seen.add(meetings.getAll(List.of("old", "new")));
            seen.add(lock.token() > gramme.bucket(bucket, Long.class).get("token").get());
            seen.add(gramme.rateLimiter(bucket, 5, HOUR).tryAcquire("ann").remaining());
            seen.add(cache(gramme, bucket).find(7L).join());
        }
        List.of(MEETING, new Parts(), new UUID(1, 2), Map.of(1, Set.of("b", "a")), Optional.of(new BigDecimal("1.50")),
                        new Date(0), HOUR, new byte[] {1}, String.class, "x".repeat(600))
                .forEach(key -> seen.add(new CacheKeys("c").encode(key)));
        return seen.toString();
    }
}
