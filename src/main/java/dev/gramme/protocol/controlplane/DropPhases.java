package dev.gramme.protocol.controlplane;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.admin.KeyAgreement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Takes each {@link BucketDrop} to its next phase once enough members have the present one on their disks. Every node
 * does so, with the same result, so a drop depends on no particular node.
 */
final class DropPhases {
    private static final long PING_NANOS = 200_000_000L;

    /** @param version the first version of this node's catalogue that is known to have the phase */
    private record Seen(long time, BucketDrop.Phase phase, long version) {}

    private final BucketAcknowledgements acknowledgements;
    private final Map<String, Seen> seen = new TreeMap<>();
    private long nextPingNanos = Long.MIN_VALUE;

    DropPhases(BucketAcknowledgements acknowledgements) {
        this.acknowledgements = acknowledgements;
    }

    /** Returns the buckets whose drops advance now, and pings the members for which the others wait. */
    List<BucketProperties> advance(
            Catalogue catalogue, NodeId self, Topology topology, KeyAgreement.Pings pings, long nowNanos) {
        if (!topology.members().contains(self)) {
            return List.of();
        }
        List<BucketProperties> advanced = new ArrayList<>();
        SortedSet<NodeId> awaited = new TreeSet<>();
        for (BucketProperties bucket : catalogue.list(Catalogue.Kind.BEING_DROPPED)) {
            BucketDrop drop = Objects.requireNonNull(bucket.drop());
            long version = versionOfPhase(bucket.bucket(), drop);
            // An evicted member keeps its data, and may return with it.
            List<NodeId> lacking = topology.membersAndEvicted().stream()
                    .filter(member -> !acknowledgements.isSavedBy(member, self, version))
                    .toList();
            if (mayAdvance(drop, lacking.size(), topology)) {
                advanced.add(drop.next().in(bucket));
            } else if (drop.phase() != BucketDrop.Phase.FENCING) {
                awaited.addAll(lacking);
            }
        }
        if (nowNanos >= nextPingNanos) {
            nextPingNanos = nowNanos + PING_NANOS;
            awaited.remove(self);
            awaited.forEach(member -> pings.ping(member, BucketAcknowledgements.PING_SEQUENCE));
        }
        return advanced;
    }

    private long versionOfPhase(String bucket, BucketDrop drop) {
        Seen known = seen.get(bucket);
        if (known == null || known.time() != drop.time() || known.phase() != drop.phase()) {
            known = new Seen(drop.time(), drop.phase(), acknowledgements.version());
            seen.put(bucket, known);
        }
        return known.version();
    }

    /** @param lacking how many members are not known to have the present phase on their disks */
    private static boolean mayAdvance(BucketDrop drop, int lacking, Topology topology) {
        return switch (drop.phase()) {
            case ANNOUNCED -> 2 * lacking < topology.membersAndEvicted().size();
            case SWEEPING, EMPTY -> lacking == 0;
            case FENCING -> drop.fenced().size() >= topology.settled().partitions();
            case DONE -> false;
        };
    }
}
