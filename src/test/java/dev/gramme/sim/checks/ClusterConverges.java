package dev.gramme.sim.checks;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.SimStore;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.RingChangeInjector;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Checks that a healed cluster converges within a time limit:
 * <ul>
 *   <li>No late duplicate is in flight. It may carry a version that no disk has any more.
 *   <li>All nodes use the same ring, and no ring change is in progress.
 *   <li>All hints are delivered.
 *   <li>Each partition is on its owners alone, complete, and with equal states and trees.
 *   <li>All corrupt states are found, and all files with bad sectors replaced.
 *   <li>No client request is left over.
 * </ul>
 */
public final class ClusterConverges {
    private static final long LIMIT_NANOS = 90 * Timeline.SECOND;
    private static final long BACKUPS_NANOS = 300 * Timeline.SECOND;
    private static final long POLL_NANOS = Timeline.SECOND / 2;

    /** The time that a node has to store what a late duplicate carries. */
    private static final long HANDLING_NANOS = Timeline.SECOND;

    /** Transfers and rebuilds take few partitions at a time, so distant nodes need longer. */
    private static final long ROUND_TRIPS_PER_PARTITION = 4;

    private final SimCluster cluster;
    private final RingChangeInjector ringChanges;

    /** The partitions in which the latest comparison has passed over different ballots. */
    private final SortedSet<Integer> excused = new TreeSet<>();

    public ClusterConverges(SimCluster cluster, RingChangeInjector ringChanges) {
        this.cluster = cluster;
        this.ringChanges = ringChanges;
    }

    /**
     * Runs the cluster until it has converged or the time is up. Returns a description of everything that is still
     * wrong.
     */
    public List<String> await() {
        return await(this::remaining, ringChanges::removeAllDestroyed);
    }

    /** The same for the owners that are left while a dead member is still in the ring. */
    public List<String> awaitSurvivors() {
        return await(this::differencesOfSurvivors, () -> {});
    }

    private List<String> differencesOfSurvivors() {
        List<String> remaining = new ArrayList<>();
        checkEqualStates(cluster.rings().settled(), remaining);
        return remaining.stream()
                .map("and with a dead member in the ring, "::concat)
                .toList();
    }

    private List<String> await(Supplier<List<String>> check, Runnable operator) {
        Timeline timeline = cluster.timeline();
        long roundTripNanos = cluster.sites().roundTripMillis() * Timeline.MILLI
                + cluster.network().conditions().addedRoundTripNanos();
        long limitNanos = LIMIT_NANOS + ROUND_TRIPS_PER_PARTITION * cluster.partitions() * roundTripNanos;
        long startNanos = timeline.nowNanos();
        BooleanSupplier hasTime = cluster.transferProgress().timeout(limitNanos);
        List<String> remaining = check.get();
        while (!remaining.isEmpty() && (hasTime.getAsBoolean() || awaitsBackups(startNanos))) {
            operator.run();
            timeline.runUntil(timeline.nowNanos() + POLL_NANOS);
            remaining = check.get();
        }
        cluster.history().tally().judged(getClass(), cluster.partitions() - excused.size());
        excused.forEach(partition -> cluster.history().tally().excused(getClass(), Excuse.NO_MAJORITY));
        String limit = History.seconds(timeline.nowNanos() - startNanos) + " after the last fault ";
        return remaining.stream().map(limit::concat).toList();
    }

    /** With tiny pages, the last scheduled backups can take minutes, and always have requests in flight. */
    private boolean awaitsBackups(long startNanos) {
        return cluster.backups().isAnyUnfinished() && cluster.timeline().nowNanos() - startNanos < BACKUPS_NANOS;
    }

    private List<String> remaining() {
        if (cluster.timeline().nowNanos() < cluster.network().lastLateCopyNanos() + HANDLING_NANOS) {
            return List.of("a late duplicate was still in flight");
        }
        List<String> remaining = new ArrayList<>();
        if (cluster.pendingHints() > 0) {
            remaining.add(cluster.pendingHints() + " hints were still waiting");
        }
        Ring settled = cluster.rings().settled();
        if (settled.evicted() != null) {
            remaining.add(settled.evicted() + " was still evicted");
        }
        for (NodeId member : settled.memberIds()) {
            if (cluster.pool().isDestroyed(member)) {
                remaining.add(member + ", which is destroyed, was still in ring " + settled.version());
            }
        }
        for (SimNode node : cluster.nodes()) {
            NodeProcess process = node.process();
            if (process == null) {
                if (settled.members().containsKey(node.id())) {
                    remaining.add(node.id() + " was not up");
                }
                continue;
            }
            checkRequests(process, remaining);
            if (node.disk().corruptStates().isAny()) {
                remaining.add(node.id() + " had not found its corrupt record");
            }
            if (node.disk().readErrors().isAny()) {
                remaining.add(node.id() + " still had a file with a bad sector");
            }
            checkRing(process, settled, remaining);
            checkOwnedPartitions(node, settled, remaining);
        }
        checkEqualStates(settled, remaining);
        checkComplete(settled, remaining);
        return remaining;
    }

    /** No client has read anything before this check, so only anti-entropy can have made the states equal. */
    private void checkEqualStates(Ring settled, List<String> remaining) {
        excused.clear();
        for (int partition = 0; partition < settled.partitions(); partition++) {
            List<NodeId> owners = new ArrayList<>(settled.owners(partition));
            owners.removeAll(cluster.pool().destroyed());
            owners.removeIf(owner -> isBeingEvicted(owner, settled));
            if (owners.isEmpty()) {
                continue;
            }
            NodeId first = owners.getFirst();
            SortedMap<Key, VersionSet> expected = states(first, partition);
            long root = trees(first).root(partition);
            for (NodeId owner : owners.subList(1, owners.size())) {
                SortedMap<Key, VersionSet> states = states(owner, partition);
                if (!states.equals(expected) && !compared(states).equals(compared(expected))) {
                    if (hasLostMajority(settled, partition)
                            && withoutBallots(states).equals(withoutBallots(expected))) {
                        excused.add(partition);
                    } else {
                        remaining.add(owner + " and " + first + " still had different states of partition " + partition
                                + ": " + onlyIn(states, expected) + " and " + onlyIn(expected, states));
                    }
                } else if (trees(owner).root(partition) != root) {
                    remaining.add(
                            owner + " and " + first + " had different trees over the same partition " + partition);
                }
            }
        }
    }

    /** A dead member can stall an eviction. The evicted member serves nobody meanwhile, even if it is back. */
    private boolean isBeingEvicted(NodeId owner, Ring settled) {
        return cluster.node(owner).process() instanceof NodeProcess process
                && process.topology().settled().hash() == settled.hash()
                && !process.topology().serves(owner);
    }

    /**
     * Whether too few owners can vote until a dead one is removed, because an incomplete owner needs all others to
     * become complete. The upkeep of tables still reads their strong keys at intervals, and each failed read raises a
     * ballot at its proposer alone, more often than anti-entropy copies it.
     */
    private boolean hasLostMajority(Ring settled, int partition) {
        List<NodeId> owners = settled.owners(partition);
        long voters = owners.stream()
                .filter(owner -> !cluster.pool().isDestroyed(owner))
                .filter(owner ->
                        !cluster.node(owner).disk().incompletePartitions().isIncomplete(partition))
                .count();
        return voters < Ring.majorityOf(owners.size()) && owners.stream().anyMatch(cluster.pool()::isDestroyed);
    }

    private static SortedMap<Key, VersionSet> withoutBallots(SortedMap<Key, VersionSet> states) {
        SortedMap<Key, VersionSet> compared = compared(states);
        compared.replaceAll((key, state) -> {
            Register old = Register.of(state);
            return new VersionSet(
                    state.context(),
                    state.siblings(),
                    state.replaced(),
                    new Register(
                            Ballot.NONE,
                            Ballot.NONE,
                            old.requests(),
                            old.lock(),
                            old.changes(),
                            old.preConsensusHistory()));
        });
        return compared;
    }

    private static SortedMap<Key, VersionSet> onlyIn(
            SortedMap<Key, VersionSet> some, SortedMap<Key, VersionSet> others) {
        SortedMap<Key, VersionSet> only = new TreeMap<>(some);
        others.forEach(only::remove);
        return only;
    }

    private void checkComplete(Ring settled, List<String> remaining) {
        for (int partition = 0; partition < settled.partitions(); partition++) {
            for (NodeId owner : settled.owners(partition)) {
                if (cluster.node(owner).disk().incompletePartitions().isIncomplete(partition)) {
                    remaining.add(owner + " was still incomplete in partition " + partition);
                }
            }
        }
    }

    private SortedMap<Key, VersionSet> states(NodeId node, int partition) {
        return cluster.node(node).disk().visible().partition(partition);
    }

    /**
     * Returns what trees and digests compare. They leave out the digests of replaced values, because a version that was
     * altered in memory may have a wrong one, and they take a stub for its value.
     */
    private static SortedMap<Key, VersionSet> compared(SortedMap<Key, VersionSet> states) {
        SortedMap<Key, VersionSet> compared = new TreeMap<>();
        states.forEach((key, state) -> {
            List<Version> stubs = state.siblings().stream()
                    .map(sibling -> sibling.content().isExpired(Long.MAX_VALUE) ? Stub.ofAnySize(sibling) : sibling)
                    .toList();
            compared.put(
                    key,
                    new VersionSet(state.context(), stubs, state.replaced(), state.register()).withoutValueDigests());
        });
        return compared;
    }

    private MerkleTrees trees(NodeId node) {
        return new SimStore(cluster.node(node)).trees(cluster.partitions());
    }

    private static void checkRequests(NodeProcess process, List<String> remaining) {
        if (process.unansweredRequests() > 0) {
            remaining.add(process.node() + " still had " + process.unansweredRequests() + " unanswered requests");
        }
        if (process.requestsInFlight() > 0) {
            remaining.add(process.node() + " still tracked " + process.requestsInFlight() + " finished requests");
        }
    }

    private static void checkRing(NodeProcess process, Ring settled, List<String> remaining) {
        Topology topology = process.topology();
        if (topology.settled().hash() != settled.hash()) {
            remaining.add(
                    process.node() + " still used ring " + topology.settled().version() + " of "
                            + topology.settled().memberIds() + ", not ring " + settled.version());
        }
        if (topology.target() != null) {
            remaining.add(process.node() + " was still changing the ring: " + topology.proposal() + " in phase "
                    + topology.phase());
        }
    }

    private static void checkOwnedPartitions(SimNode node, Ring settled, List<String> remaining) {
        SortedSet<Integer> notOwned = node.disk().visible().partitionsWithStates();
        notOwned.removeIf(partition -> settled.owns(node.id(), partition));
        if (!notOwned.isEmpty()) {
            remaining.add(node.id() + " still had the partitions " + notOwned + ", which it does not own");
        }
    }
}
