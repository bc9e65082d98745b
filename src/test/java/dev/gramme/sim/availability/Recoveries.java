package dev.gramme.sim.availability;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.Cut;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Bounds how long nodes may be wrong about each other after a fault. A stale view excuses a request only within these
 * bounds, so a broken failure detector can't excuse itself.
 */
public final class Recoveries {
    /** A probe, a suspicion that others confirm, and its gossip. */
    public static final long DETECTION_NANOS = 4 * Timeline.SECOND;

    /** A node that hears from few others first doubts itself (Lifeguard's local health), and so needs longer. */
    public static final long MINORITY_DETECTION_NANOS = 9 * Timeline.SECOND;

    /** How long a starting node waits for a member with the same catalogue, once its ring is confirmed. */
    private static final long CATALOGUE_NANOS = 3 * Timeline.SECOND;

    /** A loop measures a pause from its last event, which may have been a tick half a second earlier. */
    private static final long IDLE_NANOS = 650 * Timeline.MILLI;

    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final SimCluster cluster;
    private final Map<NodeId, Long> absentNanos = new HashMap<>();
    private final Map<NodeId, Long> pausedSinceNanos = new HashMap<>();

    /** When each node was last in a pause that {@code StaleRequestGuard} may notice. */
    private final Map<NodeId, Long> pausedNanos = new HashMap<>();

    private final Map<NodeId, Long> longPausedNanos = new HashMap<>();
    private long networkFaultNanos = LONG_AGO;

    public Recoveries(SimCluster cluster) {
        this.cluster = cluster;
    }

    public void observe() {
        long now = cluster.timeline().nowNanos();
        for (SimNode node : cluster.nodes()) {
            if (!node.isWorking()
                    || node.disk().isKnownFull()
                    || !node.process().view().takesRequests(node.id())) {
                absentNanos.put(node.id(), now);
            }
            observePause(node, now);
        }
        if (!cluster.network().splits().isEmpty() || !cluster.network().isReliable()) {
            networkFaultNanos = now;
        }
    }

    private void observePause(SimNode node, long now) {
        if (!node.isPaused()) {
            pausedSinceNanos.remove(node.id());
            return;
        }
        long gapNanos = now - pausedSinceNanos.computeIfAbsent(node.id(), first -> now) + IDLE_NANOS;
        if (gapNanos >= Timeline.SECOND) {
            pausedNanos.put(node.id(), now);
        }
        if (gapNanos >= cluster.limits().retryWindow().longPauseMillis() * Timeline.MILLI) {
            longPausedNanos.put(node.id(), now);
        }
    }

    /** Returns when a running node was last down, paused, full or outside the ring. */
    long absentNanos(SimNode node) {
        return Math.max(
                absentNanos.getOrDefault(node.id(), LONG_AGO), node.process().startedNanos());
    }

    /** Whether a running node and the others may still be wrong about each other. */
    boolean mayBeMisjudged(SimNode node) {
        long returnedNanos = Math.max(absentNanos(node), networkFaultNanos);
        return isWithin(
                returnedNanos, (mustBeConfirmed(node.id()) ? DETECTION_NANOS : MINORITY_DETECTION_NANOS) + farNanos());
    }

    /**
     * Whether a node that has started at a new address may not serve yet. The others first ping its old address three
     * times, with a timeout that allows for far zones. Only then do their answers reach it, and its disk check begins.
     */
    public boolean mayBeMoving(SimNode node) {
        return node.process() instanceof NodeProcess process
                && process.hasMoved()
                && isWithin(process.startedNanos(), DETECTION_NANOS + farNanos());
    }

    /** Whether no fault has begun or ended for so long that the node must know which others it can reach. */
    boolean isCalmFor(NodeId node) {
        return hasBeenCalm(reachesMajority(node) ? DETECTION_NANOS : MINORITY_DETECTION_NANOS);
    }

    /**
     * Whether unreachable nodes must be declared down by now, and not only suspected. A suspicion that no other node
     * shares lasts three times as long, also in a majority.
     */
    boolean mustHaveDeclaredDown() {
        return hasBeenCalm(MINORITY_DETECTION_NANOS);
    }

    private boolean hasBeenCalm(long nanos) {
        return !isWithin(cluster.undisturbedSinceNanos(), nanos + farNanos())
                && cluster.network().isReliable()
                && cluster.network().splits().stream().allMatch(Cut::isClean);
    }

    /** Whether the other members must have confirmed the node's ring, disk and clock by now. */
    public boolean mustBeConfirmed(NodeId node) {
        return isCalmFor(node)
                && reachesMajority(node)
                && cluster.rings().settled().members().size() > 1
                && !mayAwaitEndOfChange(cluster.node(node));
    }

    /**
     * Whether the node can't reach a majority of its ring, and may not have heard yet that others have just settled the
     * next one, as when it replaces one of two members.
     */
    private boolean mayAwaitEndOfChange(SimNode node) {
        if (!(node.process() instanceof NodeProcess process)) {
            return false;
        }
        Ring own = process.topology().settled();
        long sinceNanos = cluster.timeline().nowNanos() - DETECTION_NANOS - farNanos();
        return own.version() < cluster.rings().settled().version()
                && cluster.rings().since(sinceNanos).anyMatch(ring -> ring.version() == own.version())
                && 2 * reached(node.id(), own.memberIds()) <= own.members().size();
    }

    /**
     * Whether a node that has just started or joined may still be waiting for a member with the same catalogue, because
     * buckets were withheld from it, or from all members that it reaches.
     */
    boolean mayAwaitCatalogue(SimNode node) {
        if (node.process().hasFetchedCatalogue()) {
            return false;
        }
        long startedNanos = node.process().startedNanos();
        boolean mayMatchNone = node.missedNews().hasMissedBucketSince(startedNanos)
                || cluster.rings().settled().memberIds().stream()
                        .filter(id -> !id.equals(node.id()) && cluster.network().isConnected(node.id(), id))
                        .map(cluster::node)
                        .filter(SimNode::isWorking)
                        .allMatch(other -> other.missedNews().hasMissedBucketSince(startedNanos));
        long returnedNanos = Math.max(absentNanos(node), cluster.undisturbedSinceNanos());
        return mayMatchNone && isWithin(returnedNanos, DETECTION_NANOS + CATALOGUE_NANOS + farNanos());
    }

    /**
     * Whether the node has lost its progress in the change to a ring by which others already read, and is still copying
     * its partitions again or has yet to hear of the change. It refuses strict reads by that ring until it is LOCKED.
     */
    boolean mayRepeatChangeTo(Ring read, SimNode node) {
        Topology topology = node.process().topology();
        return cluster.history().losses().hasLostData(node.id())
                && topology.settled().version() < read.version()
                && !(topology.phase() instanceof Phase phase && phase.isAtLeast(Phase.LOCKED))
                && (topology.target() != null || !mustBeConfirmed(node.id()));
    }

    private boolean reachesMajority(NodeId node) {
        Set<NodeId> members = cluster.rings().settled().memberIds();
        return 2 * reached(node, members)
                > Math.max(members.size(), cluster.nodes().size());
    }

    private long reached(NodeId node, Set<NodeId> members) {
        return members.stream()
                .filter(other ->
                        cluster.node(other).isWorking() && cluster.network().isConnected(node, other))
                .count();
    }

    /** {@code StaleRequestGuard} refuses puts for half a second, from a loop's first event after the pause. */
    boolean mayRefuseAfterPause(NodeId node) {
        return isWithin(pausedNanos.getOrDefault(node, LONG_AGO), 600 * Timeline.MILLI);
    }

    /** After a pause that may outlast the memory of a strong key, the guard refuses such writes for three seconds. */
    boolean mayRefuseAfterLongPause(NodeId node) {
        return isWithin(longPausedNanos.getOrDefault(node, LONG_AGO), 3_100 * Timeline.MILLI);
    }

    /** The failure detector waits longer for each probe if zones are far apart. */
    private long farNanos() {
        return 10 * cluster.sites().roundTripMillis() * Timeline.MILLI;
    }

    private boolean isWithin(long sinceNanos, long nanos) {
        return cluster.timeline().nowNanos() - sinceNanos < nanos;
    }
}
