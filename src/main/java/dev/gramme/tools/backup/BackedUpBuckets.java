package dev.gramme.tools.backup;

import dev.gramme.api.Bucket;
import dev.gramme.api.Json;
import dev.gramme.api.backup.BackupOverview;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.backup.sources.MergedCatalogue;
import dev.gramme.protocol.catalogue.StoredBuckets;
import dev.gramme.runtime.beans.BucketDescription;
import dev.gramme.tools.backup.source.BackupSource;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the buckets and tables for a manifest from all members, because any one of them may have been cut off. */
final class BackedUpBuckets {
    private final MergedCatalogue merged = new MergedCatalogue();
    /** The members that are in {@link #merged}. */
    private final Set<String> dated = new HashSet<>();
    /** The latest answer of each member, including those that have gone since. */
    private final Map<String, BackupOverview> overviews = new LinkedHashMap<>();

    /** By bucket, the last drop that was done before the copy began; null before the first answers. */
    private @Nullable Map<String, String> dropsAtStart;

    private final SortedMap<String, Bucket> lateDrops = new TreeMap<>();
    private boolean mayHaveMissedDrops;

    /** Fetches the times of the properties only if the members disagree. */
    void add(List<BackupSource> sources, Ring ring) {
        sources.forEach(source -> overviews.put(source.id(), source.overview()));
        if (!agree()) {
            sources.forEach(this::fetch);
        }
        if (dropsAtStart == null) {
            dropsAtStart = latest(ring).stream()
                    .filter(bucket -> bucket.dropped() != null && bucket.dropping() == null)
                    .collect(Collectors.toMap(Bucket::bucket, Bucket::dropped));
        }
    }

    private boolean agree() {
        return overviews.values().stream()
                        .map(BackupOverview::buckets)
                        .distinct()
                        .count()
                == 1;
    }

    private void fetch(BackupSource source) {
        try {
            merged.add(after -> page(source.client(), after));
            dated.add(source.id());
        } catch (RestClient.RequestFailedException | MalformedException away) {
            dated.remove(source.id());
        }
    }

    private static List<BucketProperties> page(RestClient node, String after) {
        HttpResponse<byte[]> answer = node.send(
                "/v1/backup/catalogue?after=" + URLEncoder.encode(after, StandardCharsets.UTF_8),
                RestClient.DEFAULT_TIMEOUT,
                request -> request);
        if (answer.statusCode() == 200) {
            return StoredBuckets.decode(Bytes.of(answer.body()));
        }
        throw new RestClient.RequestFailedException(ProblemText.describe(answer), false);
    }

    /** Asks for the drops once more after the copy, from which a drop that began meanwhile has removed values. */
    void addLateDrops(List<BackupSource> sources) {
        int silent = 0;
        for (BackupSource source : sources) {
            try {
                source.askOverview().buckets().stream()
                        .filter(this::isDroppedSinceStart)
                        .forEach(bucket -> lateDrops.put(bucket.bucket(), bucket));
            } catch (RestClient.RequestFailedException away) {
                silent++;
            }
        }
        // Nothing is removed until most members know of the drop.
        mayHaveMissedDrops = 2 * silent > sources.size();
    }

    /** The files may hold any part of a bucket that was dropped during the backup, so it counts as being dropped. */
    List<Bucket> list(Ring ring) {
        return Stream.concat(
                        latest(ring).stream().filter(bucket -> !lateDrops.containsKey(bucket.bucket())),
                        lateDrops.values().stream())
                .map(bucket -> isDroppedSinceStart(bucket) ? withDropInProgress(bucket) : bucket)
                .toList();
    }

    private boolean isDroppedSinceStart(Bucket bucket) {
        return bucket.dropped() instanceof String dropped
                && !(Objects.requireNonNull(dropsAtStart).get(bucket.bucket()) instanceof String known
                        && !Instant.parse(dropped).isAfter(Instant.parse(known)));
    }

    private static Bucket withDropInProgress(Bucket bucket) {
        Map<String, Object> fields = Json.fields(bucket);
        fields.put("dropping", true);
        return Json.fromFields(fields, Bucket.class);
    }

    /** A bucket that only members without a fetched catalogue know is kept, unless it is known to be deleted. */
    private List<Bucket> latest(Ring ring) {
        if (agree()) {
            return overviews.values().iterator().next().buckets();
        }
        SortedMap<String, Bucket> buckets = new TreeMap<>();
        merged.inUse().forEach(bucket -> buckets.put(bucket.bucket(), BucketDescription.forBackup(bucket, ring)));
        undated().stream()
                .flatMap(member -> member.buckets().stream())
                .filter(bucket -> !merged.isRetired(bucket.bucket()))
                .forEach(bucket -> buckets.putIfAbsent(bucket.bucket(), bucket));
        return List.copyOf(buckets.values());
    }

    private List<BackupOverview> undated() {
        return overviews.values().stream()
                .filter(member -> !dated.contains(member.node()))
                .toList();
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (!agree() && !undated().isEmpty()) {
            warnings.add("the members disagree about buckets or tables, and "
                    + undated().stream().map(BackupOverview::node).collect(Collectors.joining(", "))
                    + " did not tell when theirs were changed. Check them after a restore");
        }
        if (mayHaveMissedDrops) {
            warnings.add("most members did not answer after the copy. If a bucket was dropped during the backup, a"
                    + " restore may bring back a part of it");
        }
        return warnings;
    }
}
