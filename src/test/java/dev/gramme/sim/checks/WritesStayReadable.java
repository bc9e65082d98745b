package dev.gramme.sim.checks;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Dot;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.history.Holdings;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no ring change makes an acknowledged write unreadable. It looks inside the nodes whenever that could
 * happen: when a node starts to read from other owners, when an owner's partition becomes complete, and when a node
 * drops a partition.
 *
 * <p>A write by a strict quorum must be durable on W of the owners that any node reads from. Any other write must be
 * durable on at least one node. So the checker finds at once what a read would reveal in few seeds only.
 */
public final class WritesStayReadable extends LiveChecker {
    private record AcknowledgedWrite(
            Key key, Dot dot, NodeId coordinator, int w, boolean strict, long askedNanos, long answeredNanos) {}

    private final SimCluster cluster;
    private final SortedMap<Integer, List<AcknowledgedWrite>> byPartition = new TreeMap<>();

    public WritesStayReadable(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    public void answered(NodeId by, PutCommand command, PutOutcome outcome, long askedNanos) {
        if (!(outcome instanceof PutOutcome.Written written)) {
            return;
        }
        int w = cluster.quorums().ofWrite(by, command.options());
        AcknowledgedWrite write = new AcknowledgedWrite(
                command.key(),
                written.dot(),
                written.coordinator(),
                w,
                command.options().strict(),
                askedNanos,
                nowNanos());
        int partition = cluster.partitionOf(command.key());
        byPartition.computeIfAbsent(partition, p -> new ArrayList<>()).add(write);
        for (NodeProcess reader : readers()) {
            checkReadable(
                    write, partition, reader.node(), reader.view().ring(), null, "when " + by + " acknowledged it");
        }
        checkEvictedOwner(write, partition);
    }

    /**
     * An evicted owner that is only cut off goes on serving strict reads with R = 1 from its own copy. Those must show
     * a strict write with W = N.
     */
    private void checkEvictedOwner(AcknowledgedWrite write, int partition) {
        Ring newest = cluster.rings().settled();
        if (write.strict
                && cluster.quorums().nodes(write.w, true, newest) >= newest.replicas()
                && newest.evictedOwner(partition) instanceof NodeId evicted
                && cluster.node(evicted).process() instanceof NodeProcess unaware
                && unaware.view().isCurrent()
                && unaware.view().ring().version() < newest.version()
                && unaware.view().ring().owns(evicted, partition)
                && countsForReads(cluster, evicted, partition)
                && mustBeFound(write)
                && holders(write, List.of(evicted), null).isEmpty()) {
            addFinding(
                    write,
                    "was written at W=" + write.w + ", but the evicted " + evicted + " serves reads without it",
                    "when it was acknowledged");
        }
    }

    /** Checks all writes of the partitions whose owners differ when a node starts to read by another ring. */
    public void readsFrom(NodeId reader, Ring before, ClusterView view) {
        if (before.members().isEmpty() || !mayReadStrictly(reader, view)) {
            return;
        }
        Ring now = view.ring();
        byPartition.forEach((partition, writes) -> {
            if (!now.owners(partition).equals(before.owners(partition))) {
                writes.forEach(write -> checkReadable(
                        write, partition, reader, now, null, "when " + reader + " switched to ring " + now.version()));
            }
        });
    }

    /**
     * Checks that W owners have each write, whichever nodes took it. Call it when all hints are delivered and no ring
     * change is in progress.
     */
    public void hintsDelivered() {

        Ring ring = cluster.rings().settled();
        byPartition.forEach((partition, writes) -> writes.forEach(write -> {
            List<NodeId> owners = ring.owners(partition);
            List<NodeId> holders = holders(write, owners, null);
            if (mustSurvive(write) && holders.size() < Math.min(write.w, owners.size())) {
                addFinding(
                        write,
                        "was written at W=" + write.w + ", but of its owners " + owners + " only " + holders
                                + " have it",
                        "when all hints were delivered");
            }
        }));
    }

    /** Checks the writes of a partition when an owner starts to answer reads of it. */
    public void becameComplete(NodeId owner, int partition) {
        for (AcknowledgedWrite write : byPartition.getOrDefault(partition, List.of())) {
            for (NodeProcess reader : readers()) {
                checkReadable(
                        write,
                        partition,
                        reader.node(),
                        reader.view().ring(),
                        null,
                        "when " + owner + " became complete");
            }
        }
    }

    public void dropping(NodeId dropper, int partition) {
        for (AcknowledgedWrite write : byPartition.getOrDefault(partition, List.of())) {
            for (NodeProcess reader : readers()) {
                checkReadable(
                        write,
                        partition,
                        reader.node(),
                        reader.view().ring(),
                        dropper,
                        "when " + dropper + " dropped the partition");
            }
            if (mustSurvive(write) && holders(write, null, dropper).isEmpty()) {
                addFinding(write, "is on no disk", "when " + dropper + " dropped partition " + partition);
            }
        }
    }

    private List<NodeProcess> readers() {
        return cluster.serving().stream()
                .filter(reader -> mayReadStrictly(reader.node(), reader.view()))
                .toList();
    }

    /**
     * Returns false if the node reads by a ring that has been replaced, and no strict read can succeed that way. The
     * members refuse the reads of a node outside the newest ring, such as a joining one that missed a change. A member
     * whose disk was rolled back to an earlier ring coordinates none, unless it takes that ring for current.
     */
    private boolean mayReadStrictly(NodeId reader, ClusterView view) {
        Ring newest = cluster.rings().settled();
        return view.ring().version() >= newest.version() || (newest.members().containsKey(reader) && view.isCurrent());
    }

    /**
     * Whether the owner's answer counts for a strict or local read. It does not if the replica is incomplete, or if the
     * node is about to learn of a rollback. A founder that founded its cluster again is in no other node's quorum.
     */
    static boolean countsForReads(SimCluster cluster, NodeId owner, int partition) {
        return !cluster.hasFoundedAgain(owner)
                && !cluster.pool().isDestroyed(owner)
                && !cluster.rollbacks().awaitsVerdict(owner)
                && !cluster.node(owner).disk().incompletePartitions().isIncomplete(partition);
    }

    private void checkReadable(
            AcknowledgedWrite write, int partition, NodeId reader, Ring ring, @Nullable NodeId without, String when) {
        if (!write.strict || !mustBeFound(write)) {
            return;
        }
        List<NodeId> owners = new ArrayList<>(ring.owners(partition));
        if (write.w == 1 && ring.evictedOwner(partition) instanceof NodeId evicted) {
            // Only a read of all owners must see this write, and that needs the evicted one too.
            owners.add(evicted);
        }
        List<NodeId> holders = holders(write, owners, without);
        // Of any R owners that count, one must have the write.
        long withoutWrite = owners.stream()
                .filter(owner -> !holders.contains(owner))
                .filter(owner -> owner.equals(without) || countsForReads(cluster, owner, partition))
                .count();
        int w = cluster.quorums().nodes(write.w, true, ring);
        if (withoutWrite > owners.size() - Math.min(w, owners.size())) {
            addFinding(
                    write,
                    "was written at W=" + w + ", but " + reader + " reads from " + owners + " by ring " + ring.version()
                            + ", and only " + holders + " have it",
                    when);
        }
    }

    /**
     * Returns the nodes whose disks durably have the write or one that replaced it.
     *
     * @param among the nodes to look at; null for all
     * @param without a node to leave out
     */
    private List<NodeId> holders(AcknowledgedWrite write, @Nullable List<NodeId> among, @Nullable NodeId without) {
        List<NodeId> holders = new ArrayList<>();
        for (SimNode node : cluster.nodes()) {
            if ((among == null || among.contains(node.id()))
                    && !node.id().equals(without)
                    && node.stored()
                            .mergedState(write.key)
                            .context()
                            .join(cluster.history().purgedStates().context(write.key))
                            .covers(write.dot)) {
                holders.add(node.id());
            }
        }
        return holders;
    }

    private void addFinding(AcknowledgedWrite write, String what, String when) {
        addFinding(write.dot + " of " + write.key + " " + what + " " + when);
    }

    private boolean mustBeFound(AcknowledgedWrite write) {
        return judges(cluster.history()
                .losses()
                .excuseForMissing(
                        Holdings.withVersion(write.key, write.dot),
                        write.w,
                        write.askedNanos,
                        write.answeredNanos,
                        nowNanos(),
                        nowNanos()));
    }

    private boolean mustSurvive(AcknowledgedWrite write) {
        return judges(cluster.history()
                .losses()
                .excuseForLosing(
                        write.key, write.dot, write.coordinator, write.w, write.askedNanos, write.answeredNanos));
    }
}
