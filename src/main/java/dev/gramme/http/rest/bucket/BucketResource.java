package dev.gramme.http.rest.bucket;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Bucket;
import dev.gramme.api.Json;
import dev.gramme.http.AdminBody;
import dev.gramme.http.KeyPath;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.TableChanges;
import dev.gramme.http.rest.JsonBody;
import dev.gramme.http.rest.ReadParameters;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperties.Property;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.core.UnsentChanges;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the buckets, and reads and sets the properties of each. Buckets are not created: a bucket without properties of
 * its own has the defaults.
 */
@Path("/v1/buckets")
@Produces(MediaType.WILDCARD)
public class BucketResource {
    private static final int MAX_BODY_BYTES = 64 * 1024;
    /** Fields that an answer has and a request may repeat. Their values are ignored. */
    private static final Set<String> IGNORED = Set.of("bucket", "n", "chosenQuorums", "droppedIndexes");

    private final Buckets buckets;
    private final AccessKeys accessKeys;
    private final StrongBuckets strongBuckets;
    private final BucketListings listings;
    private final RequestRunner requestRunner;
    private final RestLimits limits;

    public BucketResource(
            Buckets buckets,
            AccessKeys accessKeys,
            StrongBuckets strongBuckets,
            BucketListings listings,
            RequestRunner requestRunner,
            RestLimits limits) {
        this.buckets = buckets;
        this.accessKeys = accessKeys;
        this.strongBuckets = strongBuckets;
        this.listings = listings;
        this.requestRunner = requestRunner;
        this.limits = limits;
    }

    @GET
    public Uni<Reply> list(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.LIST_BUCKETS, http, () -> listings.list(http));
    }

    @GET
    @Path("{bucket}")
    public Uni<Reply> get(@PathParam("bucket") String bucket, @Context RoutingContext http) {
        return requestRunner.show(
                MeasuredOperation.BUCKET_GET, http, () -> json(buckets.properties(KeyPath.checkBucketName(bucket))));
    }

    @PUT
    @Path("{bucket}")
    public Uni<Reply> put(@PathParam("bucket") String bucket, @Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BUCKET_PUT, http, () -> {
            BucketProperties current = buckets.properties(KeyPath.checkBucketName(bucket));
            JsonBody.checkType(http.request().getHeader(HttpHeaders.CONTENT_TYPE));
            return AdminBody.readAndLog(http, MAX_BODY_BYTES, limits)
                    .chain(body -> set(current, JsonBody.parse(body)))
                    .map(set -> Reply.json(200, json(set, droppedIndexes(current, set))))
                    .onFailure(IllegalArgumentException.class)
                    .transform(failure -> JsonBody.invalid(String.valueOf(failure.getMessage())));
        });
    }

    private Uni<BucketProperties> set(BucketProperties current, ObjectNode change) {
        if (change.has("n")) {
            dropRepeatedDefaults(current, change);
        }
        BucketProperties wanted = changed(current, change);
        Set<Property> named = named(change);
        if (TableBuckets.isReserved(current.bucket())) {
            return setOfTable(current, wanted, change, named);
        }
        if (!Objects.equals(wanted.table(), current.table())) {
            throw JsonBody.invalid("only the bucket of a table has the property table: use CreateTable");
        }
        boolean becomesStrong = wanted.policy() == ConflictPolicy.STRONG && current.policy() != wanted.policy();
        if (becomesStrong) {
            named.addAll(List.of(Property.POLICY, Property.R, Property.W));
        }
        boolean beginsStream = wanted.stream() instanceof ChangeStream stream && !stream.isLike(current.stream());
        if (beginsStream
                && wanted.stream() instanceof ChangeStream asked
                && asked.isHistory()
                && limits.valueBytes() > UnsentChanges.MAX_BYTES) {
            throw JsonBody.invalid("a history needs values of at most 4 MiB: lower --limits-value-bytes");
        }
        return (becomesStrong
                        ? strongBuckets.begin(wanted, named)
                        : beginsStream ? strongBuckets.beginStream(wanted, named) : buckets.set(wanted, named))
                // The client's next request, with a sort key or an index, may go to another member.
                .call(set -> set.hasRecords() != current.hasRecords()
                                || !set.indexes().equals(current.indexes())
                        ? strongBuckets.uninformedMembers()
                        : Uni.createFrom().voidItem());
    }

    /** A client that sends back a bucket as it has read it does not choose the quorums that it leaves alone. */
    private void dropRepeatedDefaults(BucketProperties current, ObjectNode change) {
        JsonNode shown = Json.tree(json(current));
        for (String name : List.of("r", "w")) {
            if (!chosenQuorums(current).contains(name) && shown.path(name).equals(change.get(name))) {
                change.remove(name);
            }
        }
    }

    private static List<String> chosenQuorums(BucketProperties properties) {
        return Stream.of(Property.R, Property.W)
                .filter(properties::isChosen)
                .map(quorum -> quorum.name().toLowerCase(Locale.ROOT))
                .toList();
    }

    private static Set<Property> named(ObjectNode change) {
        Set<Property> named = EnumSet.allOf(Property.class);
        named.removeIf(property -> !change.has(
                switch (property) {
                    case POLICY -> "conflictPolicy";
                    case R -> "r";
                    case W -> "w";
                    case QUORUM -> "quorum";
                    case TTL -> "ttlSeconds";
                    case RESOLVE -> "resolve";
                    case INDEXES -> "indexes";
                    case CHANGES -> "changes";
                }));
        return named;
    }

    /**
     * The properties of a table's bucket follow from its definition. A request may repeat them, or restore the table. A
     * backup may also have items of a deleted table, for which the bucket must allow records.
     */
    private Uni<BucketProperties> setOfTable(
            BucketProperties current, BucketProperties wanted, ObjectNode change, Set<Property> named) {
        String bucket = current.bucket();
        if (change.hasNonNull("table") && (current.table() == null || current.isRetired())) {
            return restoreTable(bucket, change.path("table").asText());
        }
        Bucket shown = json(current);
        boolean repeatsQuorums = change.path("r").asInt(shown.r()) == shown.r()
                && change.path("w").asInt(shown.w()) == shown.w();
        if (json(wanted).equals(shown) && (repeatsQuorums || current.policy() == ConflictPolicy.STRONG)) {
            return Uni.createFrom().item(current);
        }
        if (current.table() == null && named.isEmpty() && wanted.policy() == current.policy()) {
            return buckets.set(wanted, named).call(strongBuckets::uninformedMembers);
        }
        throw ProblemKind.BUCKET_REFUSED.failed(
                "the bucket " + bucket + " belongs to a table, which decides its properties",
                "Change the table through DynamoDB's API, for example with UpdateTable or UpdateTimeToLive.");
    }

    private Uni<BucketProperties> restoreTable(String bucket, String definition) {
        Table table = Table.parse(bucket, definition);
        if (table == null || !TableBuckets.fits(bucket, table)) {
            throw JsonBody.invalid("table must be the definition that a backup has for the bucket " + bucket);
        }
        return TableChanges.restore(buckets, accessKeys, bucket, table).map(agreed -> buckets.properties(bucket));
    }

    /** The current properties with the changes from the body. */
    private BucketProperties changed(BucketProperties current, ObjectNode change) {
        ObjectNode all = (ObjectNode) Json.tree(json(current));
        change.remove(IGNORED);
        all.setAll(change);
        Bucket wanted = JsonBody.read(all, Bucket.class);
        ConflictPolicy policy = policy(wanted, change, current);
        if (policy != ConflictPolicy.SIBLINGS && current.bucket().equals(BackgroundDeletes.RECORDS.bucket())) {
            throw JsonBody.invalid(current.bucket() + " must keep siblings: each is a background delete");
        }
        if (current.hasRecords() && !wanted.records()) {
            throw ProblemKind.BUCKET_REFUSED.failed(
                    "the bucket " + current.bucket() + " has records enabled, which can't be undone",
                    "To remove the records, delete them.");
        }
        int r = quorum("r", all);
        int w = quorum("w", all);
        // Only older members use these in a strong bucket, for listings, which must meet every write.
        int majority = Ring.majorityOf(buckets.replicas());
        return current.toBuilder()
                .policy(policy)
                .quorums(policy == ConflictPolicy.STRONG ? majority : r, policy == ConflictPolicy.STRONG ? majority : w)
                .ttlSeconds(ttl(wanted.ttlSeconds()))
                .resolvesToLatest(latest(wanted.resolve()))
                .hasRecords(wanted.records())
                .indexes(indexes(wanted.indexes()))
                .table(wanted.table() == null ? current.table() : new TableDefinition(wanted.table(), false))
                .isLocal(isLocal(wanted.quorum()))
                .stream(stream(wanted, change, current.stream()))
                .build();
    }

    private static @Nullable ChangeStream stream(Bucket wanted, ObjectNode change, @Nullable ChangeStream present) {
        String kind = Objects.requireNonNullElse(wanted.changes(), "none");
        int shards = Objects.requireNonNullElse(wanted.shards(), 1);
        if (!List.of("keys", "history", "none").contains(kind)) {
            throw JsonBody.invalid("changes must be keys, history or none, not " + kind);
        }
        if (kind.equals("none") && change.hasNonNull("shards")) {
            throw JsonBody.invalid("only a stream has shards: set changes too");
        }
        if (present != null && present.kind().equals(kind) && present.shards() != shards) {
            throw JsonBody.invalid(
                    "the shards of a stream are fixed: set changes to none, and then create a new stream");
        }
        return kind.equals("none") ? null : new ChangeStream(kind.equals("history"), shards, 0);
    }

    private static boolean isLocal(@Nullable String quorum) {
        if (quorum != null && !quorum.equals(Quorum.SLOPPY.text()) && !quorum.equals(Quorum.LOCAL.text())) {
            throw JsonBody.invalid("quorum must be sloppy or local, not " + quorum);
        }
        return Quorum.LOCAL.text().equals(quorum);
    }

    private static Indexes indexes(Map<String, List<String>> fields) {
        List<Index> indexes = new ArrayList<>();
        fields.forEach((name, pointers) -> {
            if (pointers == null || pointers.stream().anyMatch(Objects::isNull)) {
                throw JsonBody.invalid("the index " + name
                        + " must name its fields. To drop it, send indexes with all others, and without this one");
            }
            indexes.add(Index.of(name, pointers));
        });
        return Indexes.of(indexes);
    }

    private static List<String> droppedIndexes(BucketProperties before, BucketProperties after) {
        return before.indexes().all().stream()
                .map(Index::name)
                .filter(name -> after.indexes().named(name) == null)
                .toList();
    }

    private static int ttl(int seconds) {
        if (seconds == 0 || TimeToLive.isValidForBucket(seconds)) {
            return seconds;
        }
        throw JsonBody.invalid("ttlSeconds must be a whole number of seconds from 1 to " + TimeToLive.MAX_SECONDS
                + ", or 0 for values that never expire, not " + seconds);
    }

    private static boolean latest(@Nullable String value) {
        ReadParameters.Resolve resolve = ReadParameters.Resolve.named(value);
        if (resolve == null) {
            throw JsonBody.invalid("resolve must be siblings or latest, not " + value);
        }
        return resolve == ReadParameters.Resolve.LATEST;
    }

    private int quorum(String name, ObjectNode all) {
        int number = all.path(name).asInt(-1);
        if (number >= 0 && number <= buckets.replicas()) {
            return number;
        }
        throw JsonBody.invalid(name + " must be a number from 1 to " + buckets.replicas()
                + ", or 0 for the default, not " + all.path(name));
    }

    /** Either of the fields {@code consistency} and {@code conflictPolicy} makes a bucket strong. */
    private static ConflictPolicy policy(Bucket wanted, ObjectNode change, BucketProperties current) {
        ConflictPolicy policy = policy(wanted.conflictPolicy());
        boolean isStrong = wanted.consistency().equals(Bucket.STRONG);
        if (!isStrong && !wanted.consistency().equals(Bucket.EVENTUAL)) {
            throw JsonBody.invalid("consistency must be eventual or strong, not " + wanted.consistency());
        }
        if (current.policy() == ConflictPolicy.STRONG && (!isStrong || policy != ConflictPolicy.STRONG)) {
            throw ProblemKind.BUCKET_REFUSED.failed(
                    "the bucket " + current.bucket() + " is strong, which can't be undone",
                    "Copy its values into another bucket with gramme export and gramme import.");
        }
        if (isStrong && change.has("conflictPolicy") && policy != current.policy() && policy != ConflictPolicy.STRONG) {
            throw JsonBody.invalid("a strong bucket has no concurrent writes, so leave conflictPolicy out");
        }
        return isStrong ? ConflictPolicy.STRONG : policy;
    }

    private static ConflictPolicy policy(@Nullable String value) {
        return ConflictPolicy.named(String.valueOf(value))
                .orElseThrow(() -> JsonBody.invalid(
                        "conflictPolicy must be siblings, last-write-wins, merge or strong, not " + value));
    }

    private Bucket json(BucketProperties properties) {
        return json(properties, List.of());
    }

    private Bucket json(BucketProperties properties, List<String> droppedIndexes) {
        ClusterView view = buckets.view();
        List<String> chosen = chosenQuorums(properties);
        // A client may send the answer back to an older member, which refuses fields that it does not know.
        boolean isShown = !chosen.isEmpty()
                && view.nodesNotUnderstanding(Formats.DEFAULT_QUORUMS).isEmpty();
        return json(properties, view.ring(), isShown ? chosen : null, droppedIndexes);
    }

    /** Returns a bucket as a backup has it. That always says which quorums were chosen, also if none was. */
    public static Bucket forBackup(BucketProperties properties, Ring ring) {
        return json(properties, ring, chosenQuorums(properties), List.of());
    }

    private static Bucket json(
            BucketProperties properties, Ring ring, @Nullable List<String> chosenQuorums, List<String> droppedIndexes) {
        TableDefinition table = properties.table();
        ChangeStream stream = properties.stream();
        Map<String, List<String>> fields = new TreeMap<>();
        properties.indexes().all().forEach(index -> fields.put(index.name(), index.fields()));
        return new Bucket(
                properties.bucket(),
                properties.policy().text(),
                ReadParameters.Resolve.of(properties.resolvesToLatest()).text,
                ring.replicas(),
                properties.readQuorum(ring),
                properties.writeQuorum(ring),
                chosenQuorums,
                properties.isLocal() ? Quorum.LOCAL.text() : null,
                properties.ttlSeconds(),
                properties.policy() == ConflictPolicy.STRONG ? Bucket.STRONG : Bucket.EVENTUAL,
                properties.hasRecords(),
                fields,
                table == null || table.isDeleted() ? null : table.text(),
                stream == null ? null : stream.kind(),
                stream == null ? null : stream.shards(),
                droppedIndexes);
    }
}
