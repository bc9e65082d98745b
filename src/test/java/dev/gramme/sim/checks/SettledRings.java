package dev.gramme.sim.checks;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingDiff;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topology;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Collects every ring that becomes the settled ring of any node, and checks it: one ring per version, N distinct owners
 * per partition, equal shares, and few moves from the ring before.
 */
public final class SettledRings extends LiveChecker {
    /** A ring change may move 10% more places than the least possible, rounded up. */
    private static final double MAX_MOVES_FACTOR = 1.10;

    private final SimCluster cluster;
    private final SortedMap<Long, Ring> settled = new TreeMap<>();
    private final SortedMap<Long, Long> replacedNanosByVersion = new TreeMap<>();

    public SettledRings(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    /** Returns the newest settled ring of any node; the founders' ring until there is one. */
    public Ring settled() {
        return settled.isEmpty()
                ? cluster.pool().founding()
                : settled.lastEntry().getValue();
    }

    /** Returns the rings that have been the newest one at some moment since then. */
    public Stream<Ring> since(long nanos) {
        return settled.values().stream()
                .filter(ring -> replacedNanosByVersion.getOrDefault(ring.version(), Long.MAX_VALUE) >= nanos);
    }

    /** Records that a node replaces one topology by the next. */
    public void published(SimNode node, Topology before, Topology next) {
        Ring ring = next.settled();
        boolean hasYielded = ring.version() == 0 && before.settled().version() == 1 && before.proposal() == null;
        if (ring.version() < before.settled().version() && !hasYielded) {
            addFinding(node.id() + " returned from ring " + before.settled().version() + " to " + ring.version());
        }
        if (before.proposal() instanceof Proposal earlier
                && (next.proposal() == null || !next.proposal().id().equals(earlier.id()))
                && ring.version() <= earlier.target().version()
                && ring.hash() != earlier.target().hash()
                && before.settled().version() > 0
                && before.settled().owners(0).size() == 1) {
            cluster.history().losses().recordAbandonedGrowth(nowNanos());
        }
        if (ring.version() > 0) {
            Ring known = settled.putIfAbsent(ring.version(), ring);
            if (known == null) {
                settled.headMap(settled.lastKey())
                        .keySet()
                        .forEach(older -> replacedNanosByVersion.putIfAbsent(older, nowNanos()));
                check(ring);
            } else if (known.hash() != ring.hash()) {
                addFinding("two rings of version " + ring.version() + ": " + known.members() + " and, at " + node.id()
                        + ", " + ring.members());
            }
        }
    }

    /** All disks have gone back to this ring or an earlier one, so later versions may be used again. */
    public void forgetAfter(long version) {
        settled.tailMap(version + 1).clear();
        replacedNanosByVersion.tailMap(version).clear();
    }

    private void check(Ring ring) {
        cluster.trace().note(cluster.timeline().nowNanos(), "*** ring " + ring.version() + " is " + ring.members());
        judged();
        int replicas = Math.clamp(
                ring.members().size(),
                cluster.scenario().fewestMembers(),
                Math.max(cluster.scenario().replicas(), ring.replicas()));
        if (ring.members().size()
                < Math.min(replicas, cluster.pool().founding().members().size())) {
            addFinding("ring " + ring.version() + " has only the members " + ring.memberIds());
        }
        for (int p = 0; p < ring.partitions(); p++) {
            SortedSet<NodeId> owners = new TreeSet<>(ring.owners(p));
            if (owners.size()
                    != Math.min(
                            cluster.scenario().changesReplicas() ? ring.replicas() : replicas,
                            ring.members().size())) {
                addFinding("partition " + p + " of ring " + ring.version() + " has the owners " + ring.owners(p));
            }
        }
        Ring before = settled.get(ring.version() - 1);
        if (isEven(ring)) {
            checkBalance(ring);
            if (before != null && isEven(before) && before.replicas() == ring.replicas()) {
                checkMovement(before, ring);
            }
        }
    }

    /**
     * Returns whether all members should have equal shares. With zones or unequal weights shares may differ, and more
     * places may have to move.
     */
    private boolean isEven(Ring ring) {
        return !cluster.pool().isZoned()
                && cluster.scenario().sites() == 1
                && ring.members().values().stream()
                                .map(RingMember::weight)
                                .distinct()
                                .count()
                        == 1;
    }

    private void checkMovement(Ring before, Ring ring) {
        RingDiff moves = RingDiff.between(before, ring);
        if (moves.gained().size() > Math.ceil(moves.leastPossible() * MAX_MOVES_FACTOR)) {
            addFinding("ring " + ring.version() + " moves " + moves.gained().size() + " places, but only "
                    + moves.leastPossible() + " had to");
        }
    }

    private void checkBalance(Ring ring) {
        int least = Integer.MAX_VALUE;
        int most = 0;
        for (NodeId member : ring.memberIds()) {
            least = Math.min(least, ring.ownedPartitions(member));
            most = Math.max(most, ring.ownedPartitions(member));
        }
        if (most - least > 1) {
            addFinding(
                    "ring " + ring.version() + " gives " + least + " places to one member and " + most + " to another");
        }
    }
}
