package dev.gramme.sim.checks;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.catalogue.StoredBuckets;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the cluster version is raised only when all members have been upgraded and nobody holds it, that it takes
 * effect only when all have saved that, and that it rises in the end.
 */
public final class VersionRisesSafely extends LiveChecker {
    /** A hold may lose against a decision that rests on a report from just before it. */
    private static final long RACE_NANOS = 3 * Timeline.SECOND;

    private final Set<NodeId> upgraded = new TreeSet<>();
    private final Set<NodeId> raised = new TreeSet<>();
    private boolean hasRisen;
    private boolean isRaiseRequested;
    private long heldNanos = Long.MAX_VALUE;

    public VersionRisesSafely(Timeline timeline) {
        super(timeline);
    }

    public void upgraded(NodeId node) {
        upgraded.add(node);
    }

    public void requested(ClusterVersion wanted) {
        isRaiseRequested |= wanted == ClusterVersion.RISING;
    }

    public void held() {
        heldNanos = Math.min(heldNanos, nowNanos());
    }

    public boolean hasAnyRisen() {
        return !raised.isEmpty();
    }

    /** The node that was asked may have lost the hold before it had told the others. */
    private @Nullable Excuse excuseForLostHold(SimCluster cluster) {
        return cluster.history().losses().excuseForMissing(1, heldNanos - RACE_NANOS, heldNanos, nowNanos());
    }

    /** Takes a raised version that is now on the node's disk. The first of each step is the one that was decided. */
    public void saved(SimNode node, ClusterVersion version, SimCluster cluster) {
        Topology topology = Objects.requireNonNull(node.process()).topology();
        List<NodeId> members =
                topology.members().stream().filter(topology::serves).toList();
        boolean isFirst = raised.isEmpty();
        raised.add(node.id());
        if (isFirst) {
            judged();
            if (!upgraded.containsAll(members)) {
                addFinding(
                        node.id() + " raised the version of " + members + ", but only " + upgraded + " were upgraded");
            }
            if (nowNanos() - RACE_NANOS > heldNanos && !isRaiseRequested && judges(excuseForLostHold(cluster))) {
                addFinding(node.id() + " raised a version that was held");
            }
        }
        if (version.hasRisen() && !hasRisen) {
            hasRisen = true;
            cluster.history().storedDocuments().recordRise(nowNanos());
            judged();
            // A write may have reached the disk just before a crash, so that its end was never reported.
            members.stream()
                    .filter(id -> !cluster.node(id).topologyFile().version().allowsPreviousRelease())
                    .forEach(raised::add);
            if (!raised.containsAll(members)) {
                addFinding("the version took effect at " + node.id() + ", but only " + raised + " had saved the rise");
            }
        }
    }

    /** Takes the buckets that a node is about to store and use. */
    public void published(NodeId node, List<BucketProperties> changed) {
        if (!hasRisen && StoredBuckets.formatOf(changed) == MessageCodec.FORMAT) {
            addFinding(node + " has buckets in a new form before the version has risen: " + changed);
        }
    }

    /** Returns the nodes of a healed cluster whose version is not yet the one that it must reach. */
    public List<String> lagging(SimCluster cluster, Set<NodeId> notUpgraded) {
        List<NodeProcess> serving = cluster.serving();
        ClusterVersion highest = serving.stream()
                .map(process -> process.status().version().version())
                .reduce(ClusterVersion.V0_9, ClusterVersion::max);
        boolean isAnyMemberGone = cluster.rings().settled().memberIds().stream()
                .anyMatch(id -> !cluster.node(id).isUp());
        if (isAnyMemberGone || (highest.allowsPreviousRelease() && !notUpgraded.isEmpty())) {
            return List.of();
        }
        ClusterVersion expected = highest == ClusterVersion.HELD ? highest : ClusterVersion.V1_0;
        return serving.stream()
                .map(process -> process.status().version())
                .filter(status -> status.version() != expected)
                .map(status -> "a member of the healed cluster has " + status + " instead of " + expected)
                .toList();
    }
}
