package dev.gramme.sim.tables;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.membership.Timings;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the drops of {@link DroppedBucket}. A node that knows of a drop reads no value from before it, and in the end
 * no member stores one. A key that was written after the last drop has a value. Without faults, every drop ends.
 */
public final class DropsLeaveNothing {
    private static final long TIMEOUT_NANOS = 120 * Timeline.SECOND;

    /**
     * @param afterDrop the time of the last drop that its node knew of when the write began; 0 for none
     * @param beforeDrop likewise, when it was acknowledged. Later drops must remove it
     */
    private record Write(Key key, long afterDrop, long beforeDrop, long beganNanos) {}

    private final SimCluster cluster;
    private final SortedMap<Bytes, Write> writes = new TreeMap<>();
    private final List<String> findings = new ArrayList<>();
    private boolean awaitsRemovedNode;

    DropsLeaveNothing(SimCluster cluster) {
        this.cluster = cluster;
    }

    void written(Key key, Bytes value, BucketProperties before, BucketProperties after, long beganNanos) {
        writes.put(value, new Write(key, before.dropTime(), after.dropTime(), beganNanos));
    }

    void read(NodeId node, Key key, VersionSet state, BucketProperties known) {
        for (Version value : state.values()) {
            if (writes.get(value.content().value()) instanceof Write write) {
                boolean isRevived = write.beforeDrop() < known.dropTime();
                judge(
                        isRevived,
                        write,
                        node + " has " + value.content().value().text() + " of " + key + " after its drop");
            }
        }
    }

    private void judge(boolean isViolated, Write write, String finding) {
        Excuse excuse = isViolated ? excuseForLoss(write) : null;
        if (cluster.history().tally().judges(getClass(), excuse) && isViolated) {
            findings.add(finding);
        }
    }

    /** The copies of a write, or the witnesses of its drop, may be lost with two disks. */
    private @Nullable Excuse excuseForLoss(Write write) {
        List<Excuse> lost = cluster.nodes().stream()
                .flatMap(node ->
                        Stream.ofNullable(cluster.history().losses().excuseForDisk(node.id(), write.beganNanos())))
                .toList();
        return lost.size() >= Math.min(2, cluster.scenario().replicas()) ? lost.getFirst() : null;
    }

    private List<SimNode> members() {
        return cluster.rings().settled().memberIds().stream().map(cluster::node).toList();
    }

    /** Runs the cluster, which must have no faults, until the last drop is done. Without purges it stays in fencing. */
    public void awaitDrops() {
        if (!endsInTime()) {
            awaitsRemovedNode = knowsDeadNonMember()
                    && members().stream()
                            .map(DroppedBucket::knownTo)
                            .filter(this::isAdvancing)
                            .allMatch(DropsLeaveNothing::isFencing);
            if (!awaitsRemovedNode) {
                findings.add(unfinished());
            }
        }
    }

    /**
     * A removed node may only be cut off, and keep hints, so purges wait until it has been down for an hour. Lets that
     * pass if a drop has waited for it, and returns the findings. Values expire meanwhile, so call this last.
     */
    public List<String> awaitDropsAfterRemoval() {
        if (!awaitsRemovedNode) {
            return List.of();
        }
        cluster.timeline().skip(Timings.DEFAULT.forgetMillis() * Timeline.MILLI);
        cluster.disturbed();
        findings.clear();
        return endsInTime() ? findings() : List.of(unfinished());
    }

    private boolean endsInTime() {
        Timeline timeline = cluster.timeline();
        long deadlineNanos = timeline.nowNanos() + TIMEOUT_NANOS;
        while (members().stream().map(DroppedBucket::knownTo).anyMatch(this::isAdvancing)) {
            if (timeline.nowNanos() >= deadlineNanos) {
                return false;
            }
            timeline.runUntil(timeline.nowNanos() + 100 * Timeline.MILLI);
        }
        return true;
    }

    private boolean knowsDeadNonMember() {
        return cluster.serving().stream()
                .flatMap(process -> process.view().nonMembers().stream())
                .anyMatch(node -> !cluster.node(node).isUp());
    }

    private String unfinished() {
        return "without faults, a drop does not end: "
                + members().stream()
                        .map(node -> DroppedBucket.knownTo(node).drop())
                        .toList();
    }

    private boolean isAdvancing(BucketProperties bucket) {
        return bucket.isBeingDropped() && (cluster.isPurging() || !isFencing(bucket));
    }

    private static boolean isFencing(BucketProperties bucket) {
        return Objects.requireNonNull(bucket.drop()).phase() == BucketDrop.Phase.FENCING;
    }

    /** The cluster must have converged. */
    public List<String> findings() {
        List<Key> keys = writes.values().stream().map(Write::key).distinct().toList();
        for (SimNode member : members()) {
            keys.forEach(
                    key -> read(member.id(), key, member.stored().mergedState(key), DroppedBucket.knownTo(member)));
        }
        long lastDrop = DroppedBucket.knownTo(members().getFirst()).dropTime();
        writes.forEach((value, write) -> {
            if (write.afterDrop() == lastDrop) {
                boolean isLost = cluster.mergedState(write.key()).values().isEmpty();
                judge(
                        isLost,
                        write,
                        write.key() + " has no value, although " + value.text() + " followed the last drop");
            }
        });
        return findings;
    }
}
