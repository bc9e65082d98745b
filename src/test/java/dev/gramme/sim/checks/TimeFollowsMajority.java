package dev.gramme.sim.checks;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.clock.ClusterTime;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.SimClock;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.NodeTimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the time that each member uses, and records it in {@link NodeTimes} for the other checkers.
 *
 * <ul>
 *   <li>A time on which a majority has agreed is within two seconds of the right one.
 *   <li>Once the cluster is calm, each member has the median, as precisely as the network allows.
 *   <li>A time that is that precise stays so, whatever a minority of the clocks does.
 * </ul>
 *
 * <p>After half of the clocks or more were wrong, only the second rule holds until the cluster is calm again.
 */
public final class TimeFollowsMajority extends LiveChecker {
    private static final long PERIOD_NANOS = 50 * Timeline.MILLI;
    private static final long CALM_NANOS = 7 * Timeline.SECOND;

    /** A poll uses a reading for this long, so this also bounds its error. */
    private static final long POLL_MILLIS = 2_000;

    /** The precision of 100 ms, plus noise and a local round trip. */
    private static final long PRECISE_MILLIS = 150;

    private final SimCluster cluster;
    private final Map<NodeId, Long> lastWrongNanos = new HashMap<>();
    private final Set<NodeProcess> precise = new HashSet<>();
    private Set<NodeId> members = Set.of();
    private boolean isWatching;
    private boolean isMisled;
    private long restlessNanos;

    /** How far a right clock is ahead of the simulated time. */
    private long rightMillis;

    /** The largest error of a reading since the cluster was last calm. */
    private long readingErrorMillis;

    public TimeFollowsMajority(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    /** Checks all nodes now and then, for the rest of the run. Call this before any clock is changed. */
    public void watch() {
        if (!isWatching) {
            isWatching = true;
            checkRepeatedly();
        }
    }

    public void allStepped(long millis) {
        rightMillis += millis;
        isMisled = true;
        clocksChanged();
    }

    public void clocksChanged() {
        restlessNanos = nowNanos();
        checkAll();
    }

    /** Returns the latest time of day that any node has had confirmed. */
    public long reachedMillis() {
        return cluster.nodes().getFirst().clock().trueMillis()
                + cluster.history().times().reachedAheadMillis(0, nowNanos());
    }

    /** Records the time with which a process handles an event. */
    public void observe(NodeProcess process, boolean datesWrite) {
        if (isWatching) {
            cluster.history().times().record(process.node(), sample(process), datesWrite, nowNanos());
        }
    }

    private NodeTimes.Sample sample(NodeProcess process) {
        SimClock clock = cluster.node(process.node()).clock();
        Now now = clock.now();
        Excuse excuse = isMisled
                ? Excuse.MOST_CLOCKS_WRONG
                : now.trust() == Now.Trust.JUMPED || hasNoMajority(process, now) ? Excuse.CLOCK_WITHOUT_WITNESS : null;
        return new NodeTimes.Sample(
                now.wallMillis() - clock.trueMillis(), now.latestMillis() - clock.trueMillis(), now.trust(), excuse);
    }

    private static boolean hasNoMajority(NodeProcess process, Now now) {
        return !now.isConfirmed() || process.time().basis() == ClusterTime.Basis.COMPARED;
    }

    private void checkRepeatedly() {
        checkAll();
        cluster.timeline().after(PERIOD_NANOS, this::checkRepeatedly);
    }

    private void checkAll() {
        List<NodeProcess> running = new ArrayList<>();
        for (SimNode node : cluster.nodes()) {
            if (clockAheadMillis(node.id()) != rightMillis) {
                lastWrongNanos.put(node.id(), nowNanos());
            }
            if (node.process() instanceof NodeProcess process) {
                running.add(process);
            } else {
                cluster.history().times().recordDown(node.id());
            }
        }
        boolean isCalm = updateCalm();
        isMisled = (isMisled && !isCalm) || running.stream().anyMatch(each -> areMostWrong(membersOf(each)));
        readingErrorMillis = Math.max(
                isCalm ? 0 : readingErrorMillis,
                cluster.network().isReliable() ? 2L * cluster.sites().roundTripMillis() : POLL_MILLIS);
        for (NodeProcess process : running) {
            observe(process, false);
            if (members.contains(process.node())) {
                check(process, isCalm);
            }
        }
    }

    /** Returns whether the same members have reached each other for some time, and no clock was set meanwhile. */
    private boolean updateCalm() {
        Set<NodeId> present = Set.copyOf(cluster.rings().settled().memberIds());
        boolean areAllWorking = present.stream()
                .map(cluster::node)
                .allMatch(node -> node.isWorking()
                        && node.process() instanceof NodeProcess process
                        && membersOf(process).equals(present));
        if (!areAllWorking
                || !present.equals(members)
                || !cluster.network().splits().isEmpty()) {
            restlessNanos = nowNanos();
        }
        members = present;
        return nowNanos() - Math.max(restlessNanos, cluster.undisturbedSinceNanos()) > CALM_NANOS;
    }

    private static Set<NodeId> membersOf(NodeProcess process) {
        return Set.copyOf(process.topology().settled().memberIds());
    }

    private boolean areMostWrong(Set<NodeId> ring) {
        long sinceNanos = nowNanos() - POLL_MILLIS * Timeline.MILLI - PERIOD_NANOS;
        long wrong = ring.stream()
                .filter(id -> lastWrongNanos.getOrDefault(id, Long.MIN_VALUE) >= sinceNanos)
                .count();
        return wrong > 0 && 2 * wrong >= ring.size();
    }

    private long clockAheadMillis(NodeId node) {
        SimClock clock = cluster.node(node).clock();
        return clock.machine().wallMillis() - clock.trueMillis();
    }

    private void check(NodeProcess process, boolean isCalm) {
        SimClock clock = cluster.node(process.node()).clock();
        long ahead = clock.aheadMillis();
        boolean wasPrecise = precise.remove(process);
        Excuse excuse = isMisled
                ? Excuse.MOST_CLOCKS_WRONG
                : hasNoMajority(process, clock.now()) ? Excuse.CLOCK_WITHOUT_WITNESS : null;
        if (!judges(isCalm ? null : excuse)) {
            return;
        }
        long latest = isCalm
                ? sample(process).latestAheadMillis()
                : ahead + process.time().doubtMillis();
        long errorMillis = isMisled
                ? distanceToMedian(ahead)
                : Math.max(Math.abs(ahead - rightMillis), Math.abs(latest - rightMillis));
        boolean mustBePrecise = !isMisled && (isCalm || wasPrecise);
        if (errorMillis > PRECISE_MILLIS + readingErrorMillis + (mustBePrecise ? 0 : ClusterTime.TOLERANCE_MILLIS)) {
            addFinding(process.node() + " is " + ahead + " to " + latest + " ms ahead, but the clocks " + setClocks());
        }
        if (!isMisled && errorMillis <= PRECISE_MILLIS) {
            precise.add(process);
        }
    }

    /** With an even number of clocks, any time between the two in the middle is a median. */
    private long distanceToMedian(long aheadMillis) {
        List<Long> clocks = setClocks();
        return clocks.isEmpty()
                ? 0
                : Math.abs(aheadMillis
                        - Math.clamp(aheadMillis, clocks.get((clocks.size() - 1) / 2), clocks.get(clocks.size() / 2)));
    }

    private List<Long> setClocks() {
        return members.stream()
                .filter(id -> cluster.node(id).clock().isSet())
                .map(this::clockAheadMillis)
                .sorted()
                .toList();
    }
}
