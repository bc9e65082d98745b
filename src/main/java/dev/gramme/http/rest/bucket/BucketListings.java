package dev.gramme.http.rest.bucket;

import dev.gramme.api.BucketList;
import dev.gramme.http.ForwardedPrefix;
import dev.gramme.http.KeyPath;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.Reply;
import dev.gramme.http.listing.BucketListing;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Answers {@code GET /v1/buckets} for {@link BucketResource}, with one page of a {@link BucketListing}. */
@Singleton
public final class BucketListings {
    private static final String PATH = "/v1/buckets";
    private static final String AFTER = "after=";

    private final RequestCoordinator coordinator;
    private final RingAdmin ring;
    private final Buckets buckets;

    public BucketListings(RequestCoordinator coordinator, RingAdmin ring, Buckets buckets) {
        this.coordinator = coordinator;
        this.ring = ring;
        this.buckets = buckets;
    }

    Uni<Reply> list(RoutingContext http) {
        int partitions = ring.view().ring().partitions();
        String after = after(http.request().query());
        return new BucketListing(
                        coordinator,
                        partitions,
                        buckets.catalogue().list(Catalogue.Kind.USED).stream()
                                .map(BucketProperties::bucket)
                                .collect(Collectors.toSet()),
                        after)
                .read()
                .map(listing -> reply(http, listing));
    }

    private static String after(@Nullable String query) {
        if (query == null || query.isEmpty()) {
            return "";
        }
        if (!query.startsWith(AFTER) || query.indexOf('&') >= 0) {
            throw ProblemKind.BAD_PARAMETER.exception("the only parameter is after, the name of a bucket");
        }
        return KeyPath.decodeBucketName(query.substring(AFTER.length()));
    }

    private static Reply reply(RoutingContext http, BucketListing listing) {
        List<BucketList.BucketSize> sizes = listing.sizes().values().stream()
                .map(size -> new BucketList.BucketSize(size.bucket(), size.keys(), size.bytes()))
                .toList();
        if (!listing.isCut()) {
            return Reply.json(200, new BucketList(sizes, null));
        }
        String link =
                ForwardedPrefix.before(PATH + '?' + AFTER + listing.sizes().lastKey(), http);
        return Reply.json(200, new BucketList(sizes, link)).header("Link", "<" + link + ">; rel=\"next\"");
    }
}
