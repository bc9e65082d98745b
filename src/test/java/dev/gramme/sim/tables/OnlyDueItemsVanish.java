package dev.gramme.sim.tables;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.table.Item;
import dev.gramme.sim.NodeProcess;
import dev.gramme.sim.SimCluster;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that upkeep removes expired items and those of deleted tables, and leaves all others whole. */
public final class OnlyDueItemsVanish {
    private static final int MAX_READS = 30;

    private final SimCluster cluster;
    private final Collection<TableLife> tables;

    OnlyDueItemsVanish(SimCluster cluster, Collection<TableLife> tables) {
        this.cluster = cluster;
        this.tables = tables;
    }

    /** Clocks may differ in these scenarios, but never go back. */
    LongSummaryStatistics clockSeconds() {
        return cluster.nodes().stream()
                .mapToLong(node -> node.now().wallMillis() / 1_000)
                .summaryStatistics();
    }

    /** @param dueSeconds items that expired before this time must be gone */
    List<String> leftOver(long dueSeconds) {
        List<String> findings = new ArrayList<>();
        for (TableLife life : tables) {
            BucketProperties bucket = bucketOf(life);
            if (bucket.isRetired() && !TableDefinition.DELETED.equals(bucket.table())) {
                findings.add("the deleted table " + life.bucket + " is not emptied");
            }
            for (TableLife.Session session : life.sessions) {
                boolean isExpired = life.disabling == TableLife.Progress.NONE
                        && session.renewal == TableLife.Progress.NONE
                        && session.endsSeconds < dueSeconds;
                if ((bucket.isRetired() ? session.wasSettled : isExpired) && read(life, session) != null) {
                    findings.add(session.key + " outlives its " + (bucket.isRetired() ? "table" : "time to live"));
                }
            }
        }
        return findings;
    }

    List<String> lost() {
        List<String> findings = new ArrayList<>();
        for (TableLife life : tables) {
            if (life.mayBeDeleted && bucketOf(life).isRetired()) {
                continue;
            }
            for (TableLife.Session session : life.sessions) {
                Item item = read(life, session);
                String reason = reasonToStay(session);
                if (item == null && reason != null) {
                    findings.add(session.key + " is gone, although " + reason);
                } else if (item != null && item.get(TableLife.CONTENT) == null) {
                    findings.add("only a part of " + session.key + " is left: " + item);
                }
            }
        }
        return findings;
    }

    private @Nullable String reasonToStay(TableLife.Session session) {
        if (session.renewal == TableLife.Progress.DONE) {
            return "it was renewed";
        }
        if (session.isAfterDisabling) {
            return "expiry was disabled before it was written";
        }
        return session.endsSeconds >= clockSeconds().getMax() ? "no clock has passed its time" : null;
    }

    private BucketProperties bucketOf(TableLife life) {
        return cluster.nodes().stream()
                .flatMap(node -> Stream.ofNullable(node.buckets().get(life.bucket)))
                .reduce(BucketProperties::merge)
                .orElseThrow();
    }

    private @Nullable Item read(TableLife life, TableLife.Session session) {
        RequestOptions allOwners =
                RequestOptions.STRICT.withR(cluster.scenario().replicas()).withTimeoutMillis(1_000);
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
