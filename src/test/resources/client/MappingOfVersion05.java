import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.*;
import dev.gramme.client.*;
import java.time.*;
import java.util.*;
import java.util.function.*;

/** Relies on a mapping as client 0.5.0 had it, and returns what it has stored. */
public class MappingOfVersion05 implements BiFunction<String, String, String> {
    public static class Person {
        public String firstName = "Ann";
        public OffsetDateTime seen = OffsetDateTime.parse("2026-03-01T09:00+01:00");
        private boolean isDirty;
    }

    public record Task(LocalDate due, String ownerName) {}

    @Override
    public String apply(String url, String bucket) {
        ObjectMapper mapper = new ObjectMapper().setTimeZone(TimeZone.getTimeZone("UTC"));
        try (Gramme gramme = Gramme.builder(url).mapper(mapper).connect()) {
            gramme.bucket(bucket, Integer.class).put("early", 1);
            mapper.findAndRegisterModules()
                    .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                    .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
            Person ann = new Person();
            ann.isDirty = true;
            gramme.bucket(bucket, Person.class).put("ann", ann);
            mapper.setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL);
            gramme.bucket(bucket, Task.class).put("task", new Task(LocalDate.of(2026, 2, 2), null));
            return gramme.bucket(bucket, Map.class).getAll(List.of("ann", "task")).toString();
        }
    }
}
