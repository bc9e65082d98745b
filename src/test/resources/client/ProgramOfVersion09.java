import dev.gramme.client.*;
import java.time.*;
import java.util.*;
import java.util.function.*;

/** Uses what client 0.9.0 added. A secret key must name the same value as a plain one, or sessions would be lost. */
public class ProgramOfVersion09 implements BiConsumer<String, String>, BiFunction<String, String, String> {
    public record Session(LocalDate due, int visits) {}

    private static final String ID = "open sesame+/=";

    @Override
    public void accept(String url, String bucket) {
        try (Gramme gramme = Gramme.connect(url)) {
            gramme.declare(bucket, Map.of("consistency", "strong"));
            gramme.bucket(bucket, Session.class).withSecretKeys().put(ID, new Session(LocalDate.of(2026, 2, 2), 0));
        }
    }

    @Override
    public String apply(String url, String bucket) {
        List<Object> seen = new ArrayList<>();
        try (Gramme gramme = Gramme.connect(url)) {
            Bucket<Session> plain = gramme.bucket(bucket, Session.class);
            Bucket<Session> secret = plain.withSecretKeys();
            seen.add(secret.patchAndGet(ID, Change.increment("/visits", 1)));
            seen.add(plain.get(ID));
            secret.delete(ID);
            seen.add(secret.get(ID));
        }
        return seen.toString();
    }
}
