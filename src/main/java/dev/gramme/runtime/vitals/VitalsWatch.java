package dev.gramme.runtime.vitals;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.readiness.LinkState;
import dev.gramme.protocol.readiness.QuorumRule;
import dev.gramme.rate.RateLimitedLog;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.failures.OperationTally;
import dev.gramme.runtime.failures.RecentFailures;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.transport.DamagedFrames;
import dev.gramme.transport.LinkProbes;
import dev.gramme.transport.PeerStatus;
import dev.gramme.transport.PeerTransport;
import dev.gramme.transport.PingSchedule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Samples a node's {@link Vitals} once a second. It has a thread of its own, which keeps running while loops or pools
 * are stuck, and which measures the pauses of the whole process by how late it wakes up.
 */
public final class VitalsWatch implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Sleeps vary, because a fixed one could fall in step with the periods of CPU throttling and see no pause. */
    private static final long MIN_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long MAX_SLEEP_NANOS = 3 * MIN_SLEEP_NANOS;

    private final NodeId self;
    private final Sensors sensors;
    private final LoadMeters meters;
    private final PeerTransport transport;
    private final RingAdmin ring;
    private final Absences absences;
    private final MachineSensors machine;
    private final Predicate<NodeId> isAvoided;
    private final Thread thread =
            Thread.ofPlatform().name("gramme-vitals").daemon().unstarted(this::run);
    private final RateLimitedLog failureLog = new RateLimitedLog(LOG, System::nanoTime);
    private final LoggedErrors loggedErrors = new LoggedErrors();
    private final Samples ended = new Samples(Vitals.WINDOW_SECONDS);
    private final Samples failed = new Samples(Vitals.WINDOW_SECONDS);
    private final Samples slow = new Samples(Vitals.WINDOW_SECONDS);
    private final Map<NodeId, PeerHistory> histories = new HashMap<>();
    private final QuorumRule quorumRule;
    private final LargeMessageBlock largeMessageBlock = new LargeMessageBlock();
    private final UnresolvedStart unresolvedStart;

    private final long startedNanos = System.nanoTime();

    private volatile Map<String, List<Long>> restartsOfPeers = Map.of();
    private volatile @Nullable Vitals latest;
    private volatile long sampledNanos = System.nanoTime();
    private volatile Optional<Isolation> isolation = Optional.empty();
    private volatile boolean isClosed;

    /** @param isAvoided whether requests ask a node last, because it is slow */
    public VitalsWatch(
            NodeId self,
            Sensors sensors,
            LoadMeters meters,
            PeerTransport transport,
            RingAdmin ring,
            Absences absences,
            UnresolvedStart unresolvedStart,
            MachineSensors machine,
            Predicate<NodeId> isAvoided) {
        this.self = self;
        this.sensors = sensors;
        this.meters = meters;
        this.transport = transport;
        this.ring = ring;
        this.absences = absences;
        this.unresolvedStart = unresolvedStart;
        this.machine = machine;
        this.isAvoided = isAvoided;
        this.quorumRule = new QuorumRule(self, startedNanos);
        sensors.watchErrors("errors in its log", loggedErrors::count);
    }

    public void start() {
        loggedErrors.install();
        transport
                .probes()
                .answerWith(new LinkProbes.Responder(
                        ring.view().bootId(self),
                        this::servesWithout,
                        peer -> largeMessageBlock.lossReported(peer, System.nanoTime())));
        thread.start();
    }

    /** Null during the first second. If a sensor hangs, for example on a lock, that is reported as a stall. */
    public @Nullable Vitals latest() {
        long ageSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - sampledNanos);
        if (ageSeconds < Vitals.WINDOW_SECONDS) {
            return latest;
        }
        Vitals.Stall stall = Vitals.Stall.of("Self-monitoring", ageSeconds, "Check the node's disk and its log.");
        return new Vitals(
                new Vitals.Requests(0, 0, 0),
                Map.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(stall),
                Map.of(),
                Map.of(),
                Vitals.Machine.CALM);
    }

    public Restarts restarts(boolean followsCrash) {
        return new Restarts(
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos), followsCrash, restartsOfPeers);
    }

    public double cpuWaitShare() {
        return meters.cpuWaitShare();
    }

    public List<RecentFailures> failures() {
        return meters.operations().recent(System.nanoTime());
    }

    /** See {@link DamagedFrames#recent}. */
    public Map<String, DamagedFrames.Count> damagedFrames() {
        return transport.counts().damagedFrames.recent(System.nanoTime());
    }

    /** Why this node is not ready although other members run; empty if nothing keeps it from them. */
    public Optional<Isolation> isolation() {
        return isolation;
    }

    private boolean servesWithout(NodeId asker) {
        ClusterView view = ring.view();
        int writeQuorum =
                BucketProperties.defaults("any", view.ring().replicas()).w();
        return view.takesRequests(self)
                && isolation().isEmpty()
                && ring.cluster().members().stream()
                        .anyMatch(member -> member.id().equals(self) && member.ready())
                && largeMessageBlock.servesWithout(asker, writeQuorum);
    }

    private void run() {
        long dueNanos = System.nanoTime() + SAMPLE_NANOS;
        while (!isClosed) {
            long sleepNanos = ThreadLocalRandom.current().nextLong(MIN_SLEEP_NANOS, MAX_SLEEP_NANOS);
            long wakeNanos = System.nanoTime() + sleepNanos;
            LockSupport.parkNanos(sleepNanos);
            long nowNanos = System.nanoTime();
            try {
                sensors.slept(sleepNanos, nowNanos - wakeNanos, nowNanos);
                if (nowNanos - dueNanos >= 0 && !isClosed) {
                    dueNanos = (nowNanos - dueNanos < MAX_SLEEP_NANOS ? dueNanos : nowNanos) + SAMPLE_NANOS;
                    sample(nowNanos);
                }
            } catch (RuntimeException e) {
                failureLog.warn("this node could not measure its own health: " + e);
            }
        }
    }

    private void sample(long nowNanos) {
        ClusterView view = ring.view();
        Map<NodeId, PeerStatus> peers = transport.peers();
        Map<NodeId, PeerStatus> members = new HashMap<>(peers);
        members.keySet().retainAll(view.ring().members().keySet());
        checkAbsences(peers, view);
        checkLargeMessages(members, view, nowNanos);
        unresolvedStart.sample(members.values());
        checkQuorums(peers, view, nowNanos);
        latest = sensors.sample(
                requests(nowNanos),
                peerViews(peers, view, nowNanos),
                absences.latest(),
                machine.sample(nowNanos),
                nowNanos);
        sampledNanos = nowNanos;
    }

    private void checkAbsences(Map<NodeId, PeerStatus> peers, ClusterView view) {
        ClusterSnapshot cluster = ring.cluster();
        Set<NodeId> inRing = view.topology().members();
        SortedMap<NodeId, Absences.Sighting> members = new TreeMap<>();
        for (MemberState member : cluster.members()) {
            if (inRing.contains(member.id()) && peers.get(member.id()) instanceof PeerStatus link) {
                members.put(member.id(), Absences.Sighting.of(member, link, view.bootId(member.id())));
            }
        }
        absences.sample(members, cluster.rejectedPeers().reasons());
    }

    private void checkQuorums(Map<NodeId, PeerStatus> peers, ClusterView view, long nowNanos) {
        // Both are found by trying a few links, and hold for all.
        Optional<Isolation> ofAllLinks = largeMessageBlock
                .problem()
                .map(problem -> Isolation.ofLargeMessages(self, problem))
                .or(() -> unresolvedStart.problem().map(problem -> Isolation.ofNames(self, problem)));
        SortedMap<NodeId, LinkState> links = new TreeMap<>();
        transport.wrongKeyCallers().forEach(id -> links.put(id, LinkState.REFUSED_CALLER));
        peers.forEach((id, peer) -> links.put(
                id,
                new LinkState(
                        peer.connected(),
                        peer.connections(),
                        peer.roundTripNanos(),
                        peer.receivedBatches(),
                        ofAllLinks.isPresent() || !peer.refusal().isEmpty())));
        ClusterSnapshot cluster = ring.cluster();
        long pingIntervalNanos = TimeUnit.SECONDS.toNanos(PingSchedule.quietTicks(peers.size()));
        SortedSet<NodeId> apart = quorumRule.sample(view, cluster, links, pingIntervalNanos, nowNanos);
        Optional<Isolation> next = apart.isEmpty()
                ? Optional.empty()
                : ofAllLinks.or(() -> Optional.of(Isolation.from(apart, self, view, cluster, peers)));
        if (!next.map(Isolation::cause).equals(isolation.map(Isolation::cause))) {
            next.map(Isolation::text).ifPresent(LOG::warn);
        }
        isolation = next;
    }

    private void checkLargeMessages(Map<NodeId, PeerStatus> members, ClusterView view, long nowNanos) {
        Predicate<NodeId> isUp =
                id -> view.liveness().getOrDefault(id, Liveness.DOWN).state() == Liveness.State.UP;
        if (!largeMessageBlock.sample(members, isUp, nowNanos)) {
            return;
        }
        List<NodeId> candidates = new ArrayList<>(members.keySet());
        candidates.removeIf(id -> view.bootId(id) == 0);
        Collections.shuffle(candidates, ThreadLocalRandom.current());
        var unused = transport
                .probes()
                .run(largeMessageBlock.choose(candidates), largeMessageBlock::hasLost)
                .whenComplete((results, failure) ->
                        largeMessageBlock.probed(failure == null ? results : Map.of(), System.nanoTime()));
    }

    private Vitals.Requests requests(long nowNanos) {
        OperationTally operations = meters.operations();
        failed.addGrowth(operations.failed(), nowNanos);
        slow.addGrowth(operations.slow(), nowNanos);
        ended.addGrowth(operations.ended(), nowNanos);
        return new Vitals.Requests(ended.sum(), failed.sum(), slow.sum());
    }

    private Map<String, Vitals.PeerView> peerViews(Map<NodeId, PeerStatus> peers, ClusterView view, long nowNanos) {
        histories.keySet().retainAll(peers.keySet());
        Map<String, Vitals.PeerView> views = new TreeMap<>();
        peers.forEach((peer, status) -> {
            PeerHistory history = histories.computeIfAbsent(peer, first -> new PeerHistory());
            int siteMillis = view.sites().extraMillis(peer);
            views.put(
                    peer.name(), history.sample(status, view.bootId(peer), siteMillis, isAvoided.test(peer), nowNanos));
        });
        Map<String, List<Long>> restarts = new TreeMap<>();
        histories.forEach((peer, history) -> restarts.put(peer.name(), history.secondsSinceRestarts(nowNanos)));
        restarts.values().removeIf(List::isEmpty);
        restartsOfPeers = restarts;
        return views;
    }

    @Override
    public void close() {
        isClosed = true;
        loggedErrors.close();
        machine.close();
    }
}
