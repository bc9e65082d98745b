import dev.gramme.client.*;
import java.time.*;
import java.util.*;
import java.util.function.*;

/** Uses what client 0.8.0 added. Its sortable times must keep their spelling, because indexes compare them as text. */
public class ProgramOfVersion08 implements BiConsumer<String, String>, BiFunction<String, String, String> {
    public record Auction(LocalDate due, OffsetDateTime closes, int bids) {}

    private static final Auction AUCTION =
            new Auction(LocalDate.of(2026, 2, 2), OffsetDateTime.parse("2026-03-01T13:30+01:00"), 0);

    @Override
    public void accept(String url, String bucket) {
        try (Gramme gramme = Gramme.connect(url)) {
            gramme.declare(bucket, Map.of("consistency", "strong"));
            gramme.bucket(bucket, Auction.class).put("rome", AUCTION);
        }
    }

    @Override
    public String apply(String url, String bucket) {
        List<Object> seen = new ArrayList<>();
        try (Gramme gramme = Gramme.builder(url).tracing(false).connect()) {
            Bucket<Auction> auctions = gramme.bucket(bucket, Auction.class);
            // As text, 13:30 would be later.
            Change bid = Change.increment("/bids", 1).ifAtMost("/closes", Instant.parse("2026-03-01T13:00:00Z"));
            seen.add(auctions.patchAndGet("rome", bid));
            auctions.withSortableTimes().put("sortable", AUCTION);
            seen.add(gramme.bucket(bucket, Map.class).lookup("sortable").value().orElseThrow());
            auctions.lookupAll(List.of("sortable", "none"))
                    .forEach((key, found) -> seen.add(List.of(key, found.value(), found.unconfirmed())));
        }
        return seen.toString();
    }
}
