package dev.gramme.sim.checks;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.index.Entries;
import dev.gramme.sim.availability.Recoveries;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lets an hour and then a day pass in a converged cluster, and checks that the nodes purge their tombstones and check
 * their indexes without being asked. Simulating each tick would take hours, so the time is skipped, and the nodes
 * notice a pause.
 */
public final class UpkeepRunsByItself {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration OVER_AN_HOUR = Duration.ofMinutes(61);
    private static final int MAX_PASSES = 4;
    private static final int PASS_SECONDS = 20;

    /** More than a slow clock loses in a day. */
    private static final long MAX_DRIFT_MILLIS = 1_800_000;

    private final SimCluster cluster;

    public UpkeepRunsByItself(SimCluster cluster) {
        this.cluster = cluster;
    }

    public List<String> passDay() {
        skip(OVER_AN_HOUR);
        long passesBefore = indexPasses();
        List<Key> deleted = deletedKeys();
        cluster.history().tally().judged(getClass(), deleted.size());
        skip(DAY);
        for (int second = 1;
                second < MAX_PASSES * PASS_SECONDS
                        && !undone(deleted, passesBefore).isEmpty();
                second++) {
            advance(Timeline.SECOND);
            if (second % PASS_SECONDS == 0) {
                // A pass that began before the day has missed some partitions, and the next one is minutes away.
                skip(OVER_AN_HOUR);
            }
        }
        return undone(deleted, passesBefore);
    }

    private void skip(Duration time) {
        // Reads that are still on their way would time out.
        advance(Timeline.SECOND);
        cluster.trace().note(cluster.timeline().nowNanos(), "*** " + time + " pass");
        cluster.timeline().skip(time.toNanos());
        cluster.disturbed();
        advance(Recoveries.DETECTION_NANOS);
    }

    private void advance(long nanos) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + nanos);
    }

    private List<String> undone(List<Key> deleted, long passesBefore) {
        List<String> undone = new ArrayList<>();
        deleted.stream()
                .filter(key -> !cluster.mergedState(key).siblings().isEmpty())
                .forEach(key -> undone.add("after a day, " + key + " still has " + cluster.mergedState(key)));
        // A former member may still know an index that was dropped after it left.
        boolean hasIndexes = cluster.rings().settled().memberIds().stream()
                .map(cluster::node)
                .filter(SimNode::isUp)
                .anyMatch(UpkeepRunsByItself::hasIndexToCheck);
        if (hasIndexes && indexPasses() == passesBefore) {
            undone.add("no index was checked for a day");
        }
        return undone;
    }

    /** The daily check skips an index in a partition that has neither keys of its bucket nor entries. */
    private static boolean hasIndexToCheck(SimNode node) {
        Set<String> checked = new HashSet<>();
        for (BucketProperties bucket : node.buckets().values()) {
            for (Index index : bucket.indexes().all()) {
                checked.add(bucket.bucket());
                checked.add(Entries.bucketOf(bucket.bucket(), index));
            }
        }
        DiskContents stored = node.disk().visible();
        return stored.partitionsWithStates().stream()
                .flatMap(partition -> stored.partition(partition).keySet().stream())
                .anyMatch(key -> checked.contains(key.bucket()));
    }

    /** Returns the clients' keys that have only tombstones, except those that a wrong clock has dated ahead. */
    private List<Key> deletedKeys() {
        long nowMillis = cluster.nodes().stream()
                .filter(SimNode::isUp)
                .mapToLong(node -> node.now().wallMillis())
                .min()
                .orElseThrow();
        TreeSet<Key> keys = new TreeSet<>();
        cluster.history().writes().stream().map(Write::key).forEach(keys::add);
        return keys.stream()
                .filter(key -> wasDeletedBefore(cluster.mergedState(key), nowMillis - MAX_DRIFT_MILLIS))
                .toList();
    }

    /** A purge forgets a strong key's promise, so it must wait until that ballot is as old as the tombstones. */
    private static boolean wasDeletedBefore(VersionSet state, long millis) {
        return !state.siblings().isEmpty()
                && HybridLogicalClock.millis(Register.of(state).promised().time()) < millis
                && state.siblings().stream()
                        .allMatch(version ->
                                version.content().tombstone() && HybridLogicalClock.millis(version.time()) < millis);
    }

    private long indexPasses() {
        return cluster.metricEvents().getOrDefault(MetricEvent.INDEX_PARTITION_PASSED, 0L);
    }
}
