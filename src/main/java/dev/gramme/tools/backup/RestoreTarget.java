package dev.gramme.tools.backup;

import dev.gramme.api.Bucket;
import dev.gramme.api.BucketChange;
import dev.gramme.api.Json;
import dev.gramme.api.access.AccessKeyList;
import dev.gramme.api.backup.BackupOverview;
import dev.gramme.api.backup.KeptKey;
import dev.gramme.api.backup.RestoredKeys;
import dev.gramme.api.backup.RestoredPage;
import dev.gramme.api.cluster.Losses;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketPropertiesBuilder;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.backup.restore.Drops;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.tools.rest.BucketProbe;
import dev.gramme.tools.rest.ErrorStatusException;
import dev.gramme.tools.rest.MemberAddress;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.rest.RingMembers;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster into which a backup is restored. It tells the {@link RestorePlan} which buckets exist, and makes the
 * requests of the restore: it sets bucket properties and sends pages. Writes are retried, and spread over the members
 * that are up ({@link RestoreMembers}). Thread-safe.
 *
 * <p>The node that receives a page passes the states on to their owners, usually as hints. A DynamoDB table is stored
 * in a bucket that has the table's definition among its properties.
 */
public final class RestoreTarget implements RestorePlan.Target {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final int UNAVAILABLE = 503;

    /** The cluster can't change a bucket now, usually because members are absent. */
    static final class UnavailableException extends RestClient.RequestFailedException {
        UnavailableException(String message) {
            super(message, false);
        }
    }

    /**
     * @param error empty if the request has succeeded
     * @param isUnavailable whether the error is a 503
     */
    record Answer(Bytes body, String error, boolean isUnavailable) {
        /** For a page that was read back. */
        List<KeptKey> keptKeys() throws IOException {
            return Objects.requireNonNullElse(
                    Json.read(body.array(), RestoredPage.class).kept(), List.of());
        }
    }

    /** Sends a request to any of the members. */
    private final RestClient nodes;

    private final BackupOverview overview;
    private final RestoreMembers members;
    private final Drops drops;

    /** The buckets with properties of their own, as they were at the start. {@link #set} does not update this. */
    private final SortedMap<String, BucketProperties> buckets;

    private RestoreTarget(RestClient nodes, List<MemberAddress> up) {
        this.nodes = nodes;
        this.overview = nodes.get("/v1/backup", BackupOverview.class);
        this.buckets = properties(overview.buckets());
        this.drops = drops(overview.buckets(), System.currentTimeMillis());
        this.members = new RestoreMembers(nodes, up);
    }

    /** Returns the cluster that {@code asked} belongs to. Requests are spread over all members of its ring. */
    public static RestoreTarget of(RestClient asked) {
        RingMembers members = RingMembers.find(asked);
        if (!members.absent().isEmpty()) {
            System.err.println("gramme: " + RingMembers.describe(members.absent()));
        }
        List<MemberAddress> up =
                members.found().stream().filter(MemberAddress::isUp).toList();
        if (up.isEmpty()) {
            throw new RestClient.RequestFailedException(
                    "no member of the ring is up. Check the members with 'gramme cluster status'", false);
        }
        return new RestoreTarget(asked.to(up.stream().map(MemberAddress::url).toArray(String[]::new)), up);
    }

    String cluster() {
        return overview.cluster();
    }

    /** The version of the ring in force, not of one that a membership change is still moving to. */
    long ringVersion() {
        return overview.ringVersion();
    }

    /** Returns the cluster's name, with its id if it has one. */
    String identity() {
        return FirstRestoreMarker.nameOf(cluster(), members.clusterId());
    }

    /**
     * Whether the backup was made of this cluster. If it has no id, only the name and the number of partitions tell.
     */
    boolean isSourceOf(Manifest manifest) {
        return manifest.content().clusterId() instanceof String id
                ? id.equals(members.clusterId())
                : manifest.cluster().equals(cluster()) && manifest.partitions() == overview.partitions();
    }

    int partitions() {
        return overview.partitions();
    }

    /** Returns the partitions of which all owners have lost data. Only their owners know that. */
    List<Integer> lostPartitions() {
        SortedSet<Integer> lost = new TreeSet<>();
        for (RestClient node : members.each()) {
            lost.addAll(node.get("/v1/cluster/losses", Losses.class).partitions());
        }
        return List.copyOf(lost);
    }

    RestoreMembers members() {
        return members;
    }

    /** Returns the key in this cluster that records when it first received a backup of the cluster {@code source}. */
    FirstRestoreMarker firstRestoreOf(String source) {
        return new FirstRestoreMarker(nodes, source);
    }

    @Override
    public int replicas() {
        return overview.replicas();
    }

    @Override
    public SortedMap<String, BucketProperties> buckets() {
        return buckets;
    }

    /**
     * A deleted table leaves a bucket that still has sort keys enabled ({@code keyStates}), but no table definition.
     * The result is empty if the bucket's properties can't be read.
     */
    @Override
    public Optional<Boolean> isDeletedTable(String bucket) {
        try {
            Bucket found = nodes.bucket(bucket);
            return Optional.of(found.records() && found.table() == null);
        } catch (RestClient.RequestFailedException mayNotRead) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<Boolean> hasValues(String bucket) {
        return BucketProbe.hasValues(bucket, nodes);
    }

    @Override
    public Drops drops() {
        return drops;
    }

    /** @param atMillis when the buckets had these properties */
    static Drops drops(List<Bucket> all, long atMillis) {
        Map<String, Long> beganMillis = new TreeMap<>();
        Set<String> inProgress = new TreeSet<>();
        for (Bucket each : all) {
            if (each.dropped() instanceof String began) {
                beganMillis.put(each.bucket(), Instant.parse(began).toEpochMilli());
            }
            if (each.dropping() != null) {
                inProgress.add(each.bucket());
            }
        }
        return new Drops(beganMillis, inProgress, atMillis);
    }

    /** Returns the properties by the names of their buckets. A dropped bucket that has the defaults has none. */
    static SortedMap<String, BucketProperties> properties(List<Bucket> all) {
        SortedMap<String, BucketProperties> byName = new TreeMap<>();
        for (Bucket each : all) {
            Map<String, Object> fields = each.chosenFields();
            BucketPropertiesBuilder bucket = BucketProperties.builder(each.bucket());
            for (BucketProperty<?> property : BucketProperty.ALL) {
                if (fields.containsKey(property.name())) {
                    property.copyFromJson(fields, bucket);
                }
            }
            String table = each.table();
            bucket.table(table == null ? null : new TableDefinition(table, false));
            BucketProperties built = bucket.build();
            if (each.dropped() == null
                    || !BucketProperty.ALL.stream().allMatch(property -> property.isDefaultIn(built))) {
                byName.put(each.bucket(), built);
            }
        }
        return byName;
    }

    /**
     * Gives a bucket these properties. It sends only those that change, so that it undoes no concurrent change of the
     * others.
     *
     * @param isDeclared whether these properties were chosen for the bucket, and are not just defaults. If the bucket
     *     has none of its own here yet, it then also gets those that equal the defaults, and its chosen quorums
     */
    void set(BucketProperties bucket, boolean isDeclared, Duration giveUp) throws InterruptedException {
        change(bucket.bucket(), changeTo(bucket, isDeclared), giveUp);
    }

    void startStream(String bucket, ChangeStream stream, Duration giveUp) throws InterruptedException {
        change(
                bucket,
                Json.fromFields(Map.of("changes", stream.kind(), "shards", stream.shards()), BucketChange.class),
                giveUp);
    }

    boolean hasAccessKeys() {
        return !nodes.get("/v1/keys", AccessKeyList.class).keys().isEmpty();
    }

    RestoredKeys restoreAccessKeys(String base64, Duration giveUp) throws IOException, InterruptedException {
        Answer answer = sendWithRetries(
                members.all(),
                "PUT",
                BackedUpSetup.KEYS_PATH,
                "application/octet-stream",
                Base64.getDecoder().decode(base64),
                giveUp);
        if (!answer.error().isEmpty()) {
            throw new IOException("the data is restored, but the access keys are not: " + answer.error());
        }
        return Json.read(answer.body().array(), RestoredKeys.class);
    }

    private void change(String bucket, BucketChange change, Duration giveUp) throws InterruptedException {
        Answer answer = sendWithRetries(
                members.all(), "PUT", RestPaths.bucketPath(bucket), "application/json", Json.write(change), giveUp);
        if (!answer.error().isEmpty()) {
            String message = "can't set the properties of bucket " + bucket + ": " + answer.error();
            throw answer.isUnavailable()
                    ? new UnavailableException(message)
                    : new RestClient.RequestFailedException(message, false);
        }
    }

    /** Builds the request for {@link #set}. */
    private BucketChange changeTo(BucketProperties bucket, boolean isDeclared) {
        BucketProperties before = buckets.getOrDefault(
                bucket.bucket(), BucketProperties.builder(bucket.bucket()).build());
        boolean isWhole = isDeclared && !buckets.containsKey(bucket.bucket());
        Map<String, Object> fields = new TreeMap<>();
        for (BucketProperty<?> property : BucketProperty.ALL) {
            if (property.restore() != BucketProperty.Restore.NEVER && property.differs(bucket, before)) {
                fields.putAll(property.toJson(bucket));
            }
        }
        if (isWhole) {
            // These are sent even if they have their defaults, so that the bucket gets properties of its own.
            fields.putAll(BucketProperty.POLICY.toJson(bucket));
            fields.putAll(BucketProperty.TTL.toJson(bucket));
        }
        if (bucket.table() instanceof TableDefinition table) {
            fields.put("table", table.text());
        }
        return Json.fromFields(fields, BucketChange.class);
    }

    /**
     * Sends a page of states until a node has stored it, or for {@code options.isCheck()} has read it back. The node
     * refuses the page if its fence is older than the last purge.
     */
    Answer send(RestClient to, byte[] page, RestoreOptions options, Duration giveUp) throws InterruptedException {
        String path = "/v1/restore?stamp=" + (options.fence().equals(PurgeFence.HIGHEST) ? "any" : options.fence())
                + (options.isForeign() ? "&foreign=true" : "")
                + (options.isCheck() ? "&check=true" : "");
        return sendWithRetries(to, "POST", path, "application/octet-stream", page, giveUp);
    }

    /** Repeats a request while it fails for a reason that may pass. */
    private Answer sendWithRetries(RestClient to, String method, String path, String type, byte[] body, Duration giveUp)
            throws InterruptedException {
        try {
            HttpResponse<byte[]> answer = to.sendIdempotent(
                    path,
                    TIMEOUT,
                    Retries.within(giveUp),
                    r -> r.header("Content-Type", type).method(method, HttpRequest.BodyPublishers.ofByteArray(body)));
            return answer.statusCode() == 200
                    ? new Answer(Bytes.of(answer.body()), "", false)
                    : new Answer(Bytes.EMPTY, ProblemText.describe(answer), false);
        } catch (RestClient.RequestFailedException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return new Answer(
                    Bytes.EMPTY,
                    String.valueOf(e.getMessage()),
                    e instanceof ErrorStatusException refusal && refusal.status() == UNAVAILABLE);
        }
    }
}
