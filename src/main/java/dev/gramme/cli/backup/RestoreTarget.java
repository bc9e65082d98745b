package dev.gramme.cli.backup;

import dev.gramme.api.Bucket;
import dev.gramme.api.BucketChange;
import dev.gramme.api.backup.BackupOverview;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.Members;
import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.ProblemText;
import dev.gramme.cli.ProgressLine;
import dev.gramme.cli.RestClient;
import dev.gramme.cli.Units;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The cluster that receives a backup. Thread-safe. */
final class RestoreTarget {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 2_000;
    private static final long POLL_MILLIS = 200;
    private static final long UNKNOWN = -1;

    private final RestClient nodes;
    private final BackupOverview overview;
    private final List<RestClient> eachNode = new ArrayList<>();
    private final AtomicLong turn = new AtomicLong();

    private RestoreTarget(RestClient nodes, BackupOverview overview) {
        this.nodes = nodes;
        this.overview = overview;
        for (String url : nodes.urls()) {
            eachNode.add(nodes.to(url));
        }
    }

    /** Returns the cluster that {@code asked} belongs to. Requests are spread over all members of its ring. */
    static RestoreTarget of(RestClient asked) {
        String scheme = asked.addresses().getFirst().getScheme() + "://";
        List<String> urls = new ArrayList<>();
        for (Member member : asked.get("/v1/cluster/members", Members.class).members()) {
            if (member.inRing() && member.liveness().equals("up")) {
                urls.add(scheme + member.http());
            }
        }
        if (urls.isEmpty()) {
            throw new RestClient.RequestFailedException(
                    "no member of the ring is up. Check the members with 'gramme cluster status'", false);
        }
        RestClient nodes = asked.to(urls.toArray(String[]::new));
        return new RestoreTarget(nodes, overview(nodes));
    }

    private static BackupOverview overview(RestClient node) {
        return node.get("/v1/backup", BackupOverview.class);
    }

    String cluster() {
        return overview.cluster();
    }

    /** The version of the cluster's settled ring. */
    long ringVersion() {
        return overview.ringVersion();
    }

    /** Whether the backup was made of this cluster, as far as the name and the number of partitions tell. */
    boolean isSourceOf(Manifest manifest) {
        return manifest.cluster().equals(cluster()) && manifest.partitions() == overview.partitions();
    }

    /**
     * Returns the oldest fence that the cluster accepts for a partition of a backup. All members promise this fence
     * before they purge any tombstone of the partition. 0 if none was purged.
     *
     * @param partitions the number of partitions in the backup; this cluster may have another one
     */
    long minimumFence(int partition, int partitions) {
        long here = overview.partitions();
        long first = partition * here / partitions;
        long last = ((partition + 1) * here - 1) / partitions;
        return LongStream.rangeClosed(first, last)
                .map(same -> overview.stamps().getOrDefault((int) same, 0L))
                .max()
                .orElse(0);
    }

    /** Returns the mark that holds when this cluster first received a backup of the given one. */
    FirstRestoreMark firstRestoreOf(String source) {
        return new FirstRestoreMark(nodes, source);
    }

    /**
     * Gives the buckets of the backup their properties, unless the bucket has some here. R and W are capped at N.
     * Records are allowed in any case, because the nodes refuse them otherwise.
     *
     * @param withRecords the buckets of which the backup's files hold records
     */
    void setBuckets(List<Bucket> buckets, Set<String> withRecords) {
        Set<String> known = overview.buckets().stream().map(Bucket::bucket).collect(Collectors.toSet());
        Set<String> lacking = new TreeSet<>(withRecords);
        buckets.stream().filter(Bucket::records).forEach(bucket -> lacking.add(bucket.bucket()));
        overview.buckets().stream().filter(Bucket::records).forEach(bucket -> lacking.remove(bucket.bucket()));
        for (Bucket bucket : buckets) {
            if (!known.contains(bucket.bucket())) {
                BucketChange properties = new BucketChange(
                        null,
                        bucket.conflictPolicy(),
                        // Left out if it is the default, because older nodes do not know it.
                        bucket.resolve().equals("latest") ? "latest" : null,
                        null,
                        Math.min(overview.replicas(), bucket.r()),
                        Math.min(overview.replicas(), bucket.w()),
                        bucket.ttlSeconds(),
                        // The conflict policy says it too.
                        null,
                        lacking.remove(bucket.bucket()) ? true : null,
                        bucket.indexes().isEmpty() ? null : bucket.indexes(),
                        bucket.table());
                set(bucket.bucket(), properties);
            }
        }
        lacking.forEach(bucket ->
                set(bucket, new BucketChange(null, null, null, null, null, null, null, null, true, null, null)));
    }

    private void set(String bucket, BucketChange properties) {
        try {
            nodes.put("/v1/buckets/" + KeyArguments.encodeBucket(bucket), properties, Bucket.class);
        } catch (RestClient.RequestFailedException e) {
            throw new RestClient.RequestFailedException(
                    "can't set the properties of bucket " + bucket + ": " + e.getMessage(), false);
        }
    }

    /**
     * Sends a page until a node has it on its disk.
     *
     * @param fence the page's records are no older; {@code any} restores them regardless of their age
     * @return an empty string, or the error
     */
    String send(byte[] page, String fence, Duration giveUp) throws InterruptedException {
        long endNanos = System.nanoTime() + giveUp.toNanos();
        long pause = FIRST_PAUSE_MILLIS;
        while (true) {
            String error;
            try {
                HttpResponse<byte[]> answer = nodes.send(
                                "/v1/restore?stamp=" + fence,
                                turn.getAndIncrement(),
                                TIMEOUT,
                                r -> r.header("Content-Type", "application/octet-stream")
                                        .POST(HttpRequest.BodyPublishers.ofByteArray(page)))
                        .response();
                if (answer.statusCode() == 200) {
                    return "";
                }
                error = ProblemText.describe(answer);
                // A slow connection, or the limit of an access key, is no reason to stop.
                if (answer.statusCode() < 500 && answer.statusCode() != 408 && answer.statusCode() != 429) {
                    return error;
                }
            } catch (RestClient.RequestFailedException e) {
                error = String.valueOf(e.getMessage());
            }
            if (System.nanoTime() - endNanos > 0) {
                return error;
            }
            Thread.sleep(pause);
            pause = Math.min(MAX_PAUSE_MILLIS, 2 * pause);
        }
    }

    /**
     * Waits until no node stores hints for others. Then all restored records have reached all their owners.
     *
     * @return null, or a message if hints are still waiting
     */
    @Nullable
    String awaitHints(Duration giveUp, ProgressLine line) throws InterruptedException {
        long fewest = Long.MAX_VALUE;
        long sinceNanos = System.nanoTime();
        while (true) {
            long waiting = hints();
            if (waiting == 0) {
                return null;
            }
            if (waiting != UNKNOWN && waiting < fewest) {
                fewest = waiting;
                sinceNanos = System.nanoTime();
            }
            if (System.nanoTime() - sinceNanos > giveUp.toNanos()) {
                if (waiting == UNKNOWN) {
                    return "a member does not answer. It may keep restored records that others still lack";
                }
                return "all records are stored, but " + waiting
                        + " hints are still waiting for nodes that can't take them now. The hints are delivered when"
                        + " those nodes are back";
            }
            line.show("all records are stored; "
                    + (waiting == UNKNOWN
                            ? "waiting for a member to answer"
                            : Units.count(waiting, "hint") + " left to deliver"));
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Counts the hints of all nodes; {@link #UNKNOWN} if one does not answer, because it may be restarting. */
    private long hints() {
        long waiting = 0;
        for (RestClient node : eachNode) {
            try {
                waiting += overview(node).hints();
            } catch (RestClient.RequestFailedException away) {
                return UNKNOWN;
            }
        }
        return waiting;
    }
}
