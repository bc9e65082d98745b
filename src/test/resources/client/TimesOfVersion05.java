import com.fasterxml.jackson.databind.*;
import dev.gramme.client.*;
import java.time.*;
import java.util.*;
import java.util.function.*;

/** Compares times with those that the released client has stored, with the default mapper and with one for UTC. */
public class TimesOfVersion05 implements BiConsumer<String, String>, BiFunction<String, String, String> {
    public record Slot(int room, ZonedDateTime at) {}

    public record Plan(LocalDate due, ZonedDateTime at, List<ZonedDateTime> times, List<Slot> slots) {}

    private static final ZonedDateTime NINE = ZonedDateTime.parse("2026-03-01T09:00+01:00[Europe/Rome]");

    private static Gramme connect(String url, String kind) {
        ObjectMapper utc = new ObjectMapper()
                .findAndRegisterModules()
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .setTimeZone(TimeZone.getTimeZone("UTC"));
        return kind.equals("utc") ? Gramme.builder(url).mapper(utc).connect() : Gramme.connect(url);
    }

    @Override
    public void accept(String url, String bucket) {
        Plan plan = new Plan(LocalDate.of(2026, 2, 2), NINE, List.of(NINE), List.of(new Slot(1, NINE), new Slot(2, NINE)));
        for (String kind : List.of("default", "utc")) {
            try (Gramme gramme = connect(url, kind)) {
                gramme.ensure(bucket, Map.of("consistency", "strong"));
                gramme.bucket(bucket, Plan.class).put(kind, plan);
            }
        }
    }

    @Override
    public String apply(String url, String bucket) {
        List<Object> seen = new ArrayList<>();
        for (String kind : List.of("default", "utc")) {
            try (Gramme gramme = connect(url, kind)) {
                Bucket<Plan> plans = gramme.bucket(bucket, Plan.class);
                for (String test : "equals notEquals lessThan atMost greaterThan atLeast contains lacks".split(" ")) {
                    for (ZonedDateTime time : List.of(NINE, NINE.plusDays(1))) {
                        String field = test.matches("contains|lacks") ? "/times" : "/at";
                        try {
                            plans.patch(kind, Change.remove("/none").onlyIf(field, test, time));
                        } catch (ConditionFailedException e) {
                            seen.add(test + " " + time);
                        }
                    }
                }
                plans.patchAndGet(kind, Change.add("/times", NINE).and(Change.discard("/slots", new Slot(1, NINE))));
                seen.add(gramme.bucket(bucket, Map.class).get(kind));
                gramme.transaction()
                        .patch(plans, kind, Change.discard("/times", NINE).ifEquals("/at", NINE))
                        .commit();
                seen.add(gramme.bucket(bucket, Map.class).get(kind));
            }
        }
        return seen.toString();
    }
}
