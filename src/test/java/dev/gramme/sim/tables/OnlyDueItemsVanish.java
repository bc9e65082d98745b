package dev.gramme.sim.tables;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that upkeep removes expired items and those of deleted tables, and leaves all others whole. */
public final class OnlyDueItemsVanish {
    /** One per second, for as long as {@code ClusterConverges} lets an owner be rebuilt. */
    private static final int MAX_READS = 90;
    /** As in DynamoDB, an item whose time lies more than five years back does not expire. */
    private static final long MAX_AGE_SECONDS = 5 * 365 * 86_400L;

    private final SimCluster cluster;
    private final Collection<TableLife> tables;
    private final List<String> lost = new ArrayList<>();
    /** The latest time that any node has used. Whether it was right to is for {@code TimeFollowsMajority}. */
    private long latestSeconds;

    OnlyDueItemsVanish(SimCluster cluster, Collection<TableLife> tables) {
        this.cluster = cluster;
        this.tables = tables;
    }

    /** Notes the time by which an item was found expired. The clocks may have gone back since. */
    void beforeRemoval(long listedMillis) {
        latestSeconds = Math.max(latestSeconds, listedMillis / 1_000);
    }

    /** Returns the nodes' times in seconds. */
    LongSummaryStatistics readClocks() {
        LongSummaryStatistics seconds = cluster.nodes().stream()
                .mapToLong(node -> node.now().wallMillis() / 1_000)
                .summaryStatistics();
        latestSeconds = Math.max(latestSeconds, seconds.getMax());
        return seconds;
    }

    /** @param dueSeconds items that expired before this time must be gone */
    List<String> leftOver(long dueSeconds) {
        List<String> findings = new ArrayList<>();
        long nowSeconds = readClocks().getMax();
        for (TableLife life : List.copyOf(tables)) {
            if (!(bucketOf(life) instanceof BucketProperties bucket)) {
                continue;
            }
            if (bucket.isRetired() && !TableDefinition.DELETED.equals(bucket.table())) {
                findings.add("the deleted table " + life.bucket + " is not emptied");
            }
            for (TableLife.Session session : List.copyOf(life.sessions)) {
                boolean isExpired = life.disabling == TableLife.Progress.NONE
                        && session.renewal == TableLife.Progress.NONE
                        && session.endsSeconds < dueSeconds
                        && session.endsSeconds > nowSeconds - MAX_AGE_SECONDS;
                if ((bucket.isRetired() ? session.wasSettled : isExpired)
                        && read(life, session) != null
                        && !mayHaveReturned(session.key)) {
                    findings.add(session.key + " outlives its " + (bucket.isRetired() ? "table" : "time to live"));
                }
            }
        }
        return findings;
    }

    /** A delete that is lost with most of its copies lets an item return. */
    private boolean mayHaveReturned(Key key) {
        return !judges(cluster.history().losses().excuseForStrongKey(key));
    }

    /** The items of a table must stay until it is deleted. */
    void beforeDeletion(TableLife life) {
        life.sessions.stream()
                .filter(session -> !session.put.isTableDeleted())
                .forEach(session -> checkKept(session, session.put.isItemStored()));
    }

    /** Whether each owner has all versions of the item, so that a background delete that begins now must remove it. */
    boolean isSettled(Key key) {
        VersionSet ofMembers = cluster.mergedState(key);
        if (!cluster.rings().settled().owners(cluster.partitionOf(key)).stream()
                .allMatch(
                        owner -> cluster.node(owner).disk().visible().state(key).equals(ofMembers))) {
            return false;
        }
        // A node outside the ring, such as a removed one that has returned, may hand off a sloppy write much later.
        boolean isHeldOutside = TableBuckets.policyOf(key.bucket()) != ConflictPolicy.STRONG
                && cluster.nodes().stream()
                        .map(node -> node.disk().visible().mergedState(key).context())
                        .anyMatch(held -> !ofMembers.context().covers(held));
        return judges(isHeldOutside ? Excuse.SLOPPY_QUORUM : null);
    }

    List<String> lost() {
        for (TableLife life : List.copyOf(tables)) {
            BucketProperties bucket = bucketOf(life);
            if (bucket != null && life.mayBeDeleted && bucket.isRetired()) {
                continue;
            }
            for (TableLife.Session session : List.copyOf(life.sessions)) {
                Item item = bucket == null ? null : read(life, session);
                checkKept(session, item != null);
                if (item != null && item.get(TableLife.CONTENT) == null && judges(session.put.excuseForLoss())) {
                    lost.add("only a part of " + session.key + " is left: " + item);
                }
            }
        }
        return lost;
    }

    private void checkKept(TableLife.Session session, boolean isThere) {
        if (reasonToStay(session) instanceof String reason
                && judges(isThere ? null : session.lastWrite.excuseForLoss())
                && !isThere) {
            lost.add(session.key + " is gone, although " + reason);
        }
    }

    private boolean judges(@Nullable Excuse excuse) {
        return cluster.history().tally().judges(getClass(), excuse);
    }

    private @Nullable String reasonToStay(TableLife.Session session) {
        if (session.renewal == TableLife.Progress.DONE
                && session.endsSeconds + TableLife.RENEWAL_SECONDS >= latestSeconds) {
            return "it was renewed";
        }
        if (session.isAfterDisabling && !mayHaveForgottenDisabling(session.key.bucket())) {
            return "expiry was disabled before it was written";
        }
        return session.endsSeconds >= latestSeconds ? "no clock has passed its time" : null;
    }

    /** Disks that go back to snapshots may undo the change of a table, in the catalogue and in its agreement. */
    private boolean mayHaveForgottenDisabling(String bucket) {
        return !judges(cluster.history().losses().excuseForTable(bucket));
    }

    /** Returns null if all nodes that knew the table have lost their disks. */
    private @Nullable BucketProperties bucketOf(TableLife life) {
        return cluster.nodes().stream()
                .flatMap(node -> Stream.ofNullable(node.buckets().get(life.bucket)))
                .reduce(BucketProperties::merge)
                .orElse(null);
    }

    private @Nullable Item read(TableLife life, TableLife.Session session) {
        RequestOptions allOwners =
                RequestOptions.STRICT.withR(RequestOptions.ALL_OWNERS).withTimeoutMillis(1_000);
        for (int attempt = 0; attempt < MAX_READS; attempt++) {
            List<GetOutcome> answers = new ArrayList<>();
            List<NodeProcess> serving = cluster.serving();
            serving.get(attempt % serving.size()).get(new GetCommand(session.key, allOwners), answers::add);
            for (int millis = 0; millis <= allOwners.timeoutMillis(); millis++) {
                cluster.timeline().runUntil(cluster.timeline().nowNanos() + Timeline.MILLI);
                if (!answers.isEmpty() && answers.getFirst() instanceof GetOutcome.Read read) {
                    return life.table.itemIn(read.latestValue());
                }
            }
        }
        throw new IllegalStateException("without faults, " + session.key + " can't be read");
    }
}
