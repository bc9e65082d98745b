package dev.gramme.protocol.drop;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.tombstone.TombstonePurge;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Leads the purge rounds with which a drop ends, in those partitions of one data loop whose first owner this node is,
 * and reports the partitions that are done to the catalogue.
 */
public final class DropFencing {
    /** The pause before a round is repeated, mostly because an owner was still sweeping. */
    private static final int RETRY_MILLIS = 500;

    /** Each report changes the catalogue, so partitions are collected for this long. */
    private static final int REPORT_MILLIS = 100;

    /** The rounds for one drop. */
    private static final class Rounds {
        /** By partition, when its next round may begin. */
        final Map<Integer, Long> dueNanos = new TreeMap<>();

        final List<Integer> unreported = new ArrayList<>();
        long reportNanos = Long.MIN_VALUE;
    }

    private final LoopPartitions loopPartitions;
    private final DropSweep sweep;
    private final TombstonePurge purge;
    private final Map<KeyDigest, Rounds> byMarker = new LinkedHashMap<>();

    public DropFencing(LoopPartitions loopPartitions, DropSweep sweep, TombstonePurge purge) {
        this.loopPartitions = loopPartitions;
        this.sweep = sweep;
        this.purge = purge;
    }

    public void tick(EventContext event) {
        List<BucketProperties> fencing = event.cluster().buckets().list(Catalogue.Kind.BEING_DROPPED).stream()
                .filter(bucket -> Objects.requireNonNull(bucket.drop()).phase() == BucketDrop.Phase.FENCING)
                .toList();
        byMarker.keySet().retainAll(fencing.stream().map(DropSweep::markerOf).toList());
        fencing.forEach(bucket -> advance(bucket, event));
    }

    private void advance(BucketProperties bucket, EventContext event) {
        BucketDrop drop = Objects.requireNonNull(bucket.drop());
        KeyDigest marker = DropSweep.markerOf(bucket);
        Rounds rounds = byMarker.computeIfAbsent(marker, first -> new Rounds());
        for (int partition : loopPartitions.among(event.cluster().view().ring().partitions())) {
            if (!drop.fenced().contains(partition)
                    && event.nanos() >= rounds.dueNanos.getOrDefault(partition, Long.MIN_VALUE)
                    && sweep.hasSwept(partition, marker)
                    && purge.purgeMarker(partition, marker, () -> rounds.unreported.add(partition), event)) {
                rounds.dueNanos.put(partition, event.nanosIn(RETRY_MILLIS));
            }
        }
        if (!rounds.unreported.isEmpty() && event.nanos() >= rounds.reportNanos) {
            event.out().dropFenced(bucket.bucket(), drop.time(), List.copyOf(rounds.unreported));
            rounds.unreported.clear();
            rounds.reportNanos = event.nanosIn(REPORT_MILLIS);
        }
    }
}
