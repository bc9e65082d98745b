package dev.gramme.rest.kv;

import dev.gramme.access.Right;
import dev.gramme.api.Json;
import dev.gramme.api.KeyList;
import dev.gramme.api.KeyName;
import dev.gramme.rest.Client;
import dev.gramme.rest.ForwardedPrefix;
import dev.gramme.rest.KeyPath;
import dev.gramme.rest.KeyPathFilter;
import dev.gramme.rest.Reply;
import dev.gramme.rest.RestLimits;
import dev.gramme.ring.Key;
import dev.gramme.runtime.Buckets;
import dev.gramme.runtime.CausalContexts;
import dev.gramme.runtime.RequestCoordinator;
import dev.gramme.version.Bytes;
import dev.gramme.wire.GetOutcome;
import dev.gramme.wire.ListOutcome;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.IntStream;

/** Answers listings of a bucket's keys or of a key's records, one page a request. No node keeps anything between two pages. */
@ApplicationScoped
public class KeyListings {
    private static final String LINES = "application/x-ndjson";

    private final RequestCoordinator coordinator;

    private final Buckets buckets;
    private final CausalContexts contexts;
    private final RestLimits limits;

    public KeyListings(RequestCoordinator coordinator, Buckets buckets, CausalContexts contexts, RestLimits limits) {

        this.coordinator = coordinator;

        this.buckets = buckets;
        this.contexts = contexts;
        this.limits = limits;
    }

    Uni<Reply> list(RoutingContext http) {
        KeyPath path = KeyPathFilter.of(http);
        String bucket = path.bucket();
        int partitions = buckets.partitions();
        Bytes key = path.isRange() ? path.keyOfRecords(buckets) : null;
        ListQuery query = ListQuery.parse(http.request().query(), bucket, key, buckets, limits.keyBytes());
        Client.check(http, bucket, query.position().range().prefix(), Right.READ);
        return query.parts() > 0
                ? Uni.createFrom().item(parts(http, query.position(), Math.min(query.parts(), partitions)))
                : new KeyListing(coordinator, query.position()).read().map(listing -> page(http, listing));
    }

    private static Reply parts(RoutingContext http, ListPosition whole, int parts) {
        List<String> links = IntStream.range(0, parts)
                .mapToObj(i -> link(http, whole.part(i, parts)))
                .toList();
        return Reply.json(200, new KeyList(whole.range().bucket(), null, null, links));
    }

    private Reply page(RoutingContext http, KeyListing listing) {
        ListPosition next = listing.position();
        String bucket = next.range().bucket();
        List<KeyList.ListedKey> keys =
                listing.entries().stream().map(entry -> listed(bucket, entry)).toList();
        String link = next.isAtEnd() ? null : link(http, next);
        Reply reply = AcceptHeader.prefers(AcceptHeader.of(http), LINES)
                ? lines(keys)
                : Reply.json(200, new KeyList(bucket, keys, link, null));
        reply.header("Vary", "Accept");
        return link == null ? reply : reply.header("Link", "<" + link + ">; rel=\"next\"");
    }

    private static Reply lines(List<KeyList.ListedKey> keys) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (KeyList.ListedKey key : keys) {
            body.writeBytes(Json.write(key));
            body.write('\n');
        }
        return Reply.of(200, Reply.Ending.OK).body(LINES, body.toByteArray()).header("Cache-Control", "no-cache");
    }

    private static String link(RoutingContext http, ListPosition position) {
        return ForwardedPrefix.before(KeyPath.KV + position.range().bucket() + "?cursor=" + position.encode(), http);
    }

    /** Each part of a name as text, or in Base64 if it is not UTF-8. With the values, if the client wants them. */
    private KeyList.ListedKey listed(String bucket, ListOutcome.Entry entry) {
        KeyName name = KeyName.of(
                bucket, entry.name().key().array(), entry.name().sort().array());
        GetOutcome.Read read = entry.value();
        return new KeyList.ListedKey(
                name.key(),
                name.key() == null ? name.keyBase64() : null,
                name.sort(),
                name.sort() == null ? name.sortBase64() : null,
                read == null
                        ? null
                        : KvReplies.context(read, Key.of(bucket, entry.name(), buckets.partitions()), contexts),
                read == null
                        ? null
                        : read.visible().values().stream()
                                .map(SiblingsBody::json)
                                .toList());
    }
}
