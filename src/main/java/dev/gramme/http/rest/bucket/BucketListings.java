package dev.gramme.http.rest.bucket;

import dev.gramme.api.BucketList;
import dev.gramme.http.Client;
import dev.gramme.http.ForwardedPrefix;
import dev.gramme.http.KeyPath;
import dev.gramme.http.Reply;
import dev.gramme.http.listing.BucketListing;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.access.Permission;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers {@code GET /v1/buckets} for {@link BucketResource}, with one page of a {@link BucketListing}. */
@Singleton
public final class BucketListings {
    private static final String PATH = "/v1/buckets";
    private static final String AFTER = "after=";
    /** The characters of bucket names, in order. */
    private static final String LETTERS = "-.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz";

    private static final int LONGEST_NAME = 64;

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
        Map<String, String> given = parameters(http.request().query());
        String prefix = given.getOrDefault("prefix", "");
        if (Client.of(http) instanceof Client client) {
            // No name has a star, so only a grant for all buckets with this prefix covers it.
            client.require(Permission.READ, prefix.isEmpty() ? null : prefix + "*", Bytes.EMPTY);
        }
        String after = Collections.max(List.of(given.getOrDefault("after", ""), before(prefix)));
        return new BucketListing(
                        coordinator,
                        partitions,
                        buckets.catalogue().list(Catalogue.Kind.USED).stream()
                                .map(BucketProperties::bucket)
                                .collect(Collectors.toSet()),
                        after)
                .read()
                .map(listing -> reply(http, listing, prefix));
    }

    private static Map<String, String> parameters(@Nullable String query) {
        Map<String, String> given = new HashMap<>();
        for (String pair : query == null || query.isEmpty() ? new String[0] : query.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (!pair.matches("(after|prefix)=.*") || given.put(parts[0], KeyPath.decodeBucketName(parts[1])) != null) {
                throw ProblemKind.BAD_PARAMETER.exception(
                        "the only parameters are after and prefix, each at most once");
            }
        }
        return given;
    }

    /** Returns the last possible name before those with this prefix. */
    private static String before(String prefix) {
        if (prefix.isEmpty()) {
            return "";
        }
        String head = prefix.substring(0, prefix.length() - 1);
        int last = LETTERS.indexOf(prefix.charAt(head.length()));
        return last <= 0 ? head : head + LETTERS.charAt(last - 1) + "z".repeat(LONGEST_NAME - prefix.length());
    }

    private Reply reply(RoutingContext http, BucketListing listing, String prefix) {
        Catalogue catalogue = buckets.catalogue();
        Client client = Client.of(http);
        List<BucketList.BucketSize> sizes = listing.sizes().values().stream()
                .filter(size -> size.bucket().startsWith(prefix))
                .filter(size -> !isDropped(catalogue.get(size.bucket()), size.keys()))
                // Grants know the bucket of a table by another name.
                .filter(size -> client == null || client.may(Permission.READ, size.bucket()))
                .map(size -> new BucketList.BucketSize(
                        size.bucket(), size.keys(), size.bytes(), tableName(catalogue.get(size.bucket()))))
                .toList();
        if (!listing.isCut() || sizes.isEmpty() || !listing.sizes().lastKey().startsWith(prefix)) {
            return Reply.json(200, new BucketList(sizes, null));
        }
        String link = ForwardedPrefix.before(
                PATH + '?' + AFTER + sizes.getLast().bucket() + (prefix.isEmpty() ? "" : "&prefix=" + prefix), http);
        return Reply.json(200, new BucketList(sizes, link)).header("Link", "<" + link + ">; rel=\"next\"");
    }

    /** A store may still name a bucket whose keys it has removed. */
    private static boolean isDropped(@Nullable BucketProperties bucket, long keys) {
        return bucket != null && (bucket.isBeingDropped() || (bucket.isVacant() && keys == 0));
    }

    private static @Nullable String tableName(@Nullable BucketProperties bucket) {
        if (bucket == null || !(bucket.table() instanceof TableDefinition table) || table.isDeleted()) {
            return null;
        }
        return TableBuckets.tableOf(
                bucket.bucket(),
                () -> Stream.ofNullable(Table.parse(bucket.bucket(), table.text()))
                        .map(Table::name));
    }
}
