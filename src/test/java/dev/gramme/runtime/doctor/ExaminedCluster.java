package dev.gramme.runtime.doctor;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.ClusterVersionStatus;
import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.EvictedMember;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.api.cluster.PurgeSums;
import dev.gramme.api.cluster.RingChange;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.api.cluster.Site;
import dev.gramme.api.cluster.Top;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.runtime.failures.OperationTally;
import dev.gramme.runtime.metrics.DiskSpeed;
import dev.gramme.runtime.vitals.Absence;
import dev.gramme.runtime.vitals.Restarts;
import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.transport.DamagedFrames;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Three healthy nodes whose figures lie just within the rules' thresholds. A test changes n2, or the whole cluster. */
public final class ExaminedCluster {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Vitals.PeerView TIMED_OUT = new Vitals.PeerView(0, 1, 0, 11, "timed out", 0, 0, 20, 0);

    String liveness = "up";
    String standing = "serving";
    long lastHeardMillis = 9_000;
    boolean writable = true;
    boolean inRing = true;
    String problem = "";

    @Nullable
    EvictedMember eviction;

    String version = "0.5.0";
    boolean reports = true;
    long clockAheadMillis = 1_900;
    public long freePercent = 11;
    long partitionsLacking;
    DiskSpeed disk = new DiskSpeed(99, 9_000);
    double mergeThrottle = 0.2;
    long changesLagMillis = 14_000;
    long siteLagMillis = 59_000;

    @Nullable
    LastBackup lastBackup;

    @Nullable
    LastBackup failedBackup;

    /** Of n2, as the others remember them. */
    List<Long> secondsSinceRestarts = List.of();

    long uptimeSeconds = 100_000;
    boolean followsCrash;
    String http = "n2:8470";
    String phase = "prepared";

    long purgesBlockedMillis = 3_500_000;
    final List<NodeProblem> problems = new ArrayList<>();
    final List<NodeProblem> problemsOfOthers = new ArrayList<>();

    Vitals.Requests requests = new Vitals.Requests(1_000, 10, 50);
    final OperationTally tally = new OperationTally(new SimpleMeterRegistry());
    long nowNanos;
    double cpuWaitShare;
    final Map<String, DamagedFrames.Count> damagedFrames = new TreeMap<>();
    long errors = 4;
    double pausedShare = 0.09;
    long usedResource = 89;
    String resource = "widgets";
    String zone = "west";
    Vitals.Machine machine = new Vitals.Machine(0.09, 0.2, 0.009);
    /** Of n2, as the others see it. */
    Absence absence = Absence.SILENT;

    final List<Vitals.Stall> stalls = new ArrayList<>();

    double pausedShareOfOthers;
    Vitals.Machine machineOfOthers = Vitals.Machine.CALM;
    boolean areOthersWritable = true;

    /** The connections that are not healthy, by names such as "n1>n2". */
    final Map<String, Vitals.PeerView> links = new TreeMap<>();

    final List<Top.SlowRequest> slowRequests = new ArrayList<>();

    /** By node, measured vitals that replace the figures above. */
    public final Map<String, Vitals> measured = new TreeMap<>();

    int replicas = 3;
    boolean isChanging;
    List<String> settledMembers = NODES;
    String livenessOfN3 = "up";
    String standingOfN3 = "serving";
    long askingMillis;
    double allPerSecond = 10_000;
    double keyReadsPerSecond = 2_900;
    double keyWritesPerSecond = 2_900;
    int siblings = 31;

    /** Fails an operation of the key shop in each second. */
    void fail(int seconds, Problem problem) {
        for (int i = 0; i < seconds && problem.explained() != null; i++) {
            nowNanos += 1_000_000_000;
            tally.addFailure(problem.explained(), "orders", "the key shop", nowNanos);
        }
    }

    /** Lets some of the requests to n2 time out, all in the same second. */
    void timeOut(int failed, int ended) {
        requests = new Vitals.Requests(ended, failed, 0);
        for (int i = 0; i < failed; i++) {
            tally.addFailure(Problem.of(ProblemKind.TIMEOUT, "").explained(), "orders", "the key shop", nowNanos);
        }
    }

    void silence() {
        liveness = "down";
        lastHeardMillis = 11_000;
        reports = false;
        links.putIfAbsent("n1>n2", TIMED_OUT);
        links.putIfAbsent("n3>n2", TIMED_OUT);
    }

    /** Leaves n1 alone. */
    void isolate() {
        silence();
        livenessOfN3 = "down";
        links.put("n1>n3", TIMED_OUT);
    }

    public ClusterStatus status() {
        String evicted = eviction == null ? null : eviction.node();
        RingHead ring = new RingHead(1, "", replicas, 8, settledMembers, evicted);
        RingHead next = new RingHead(1, "", replicas, 8, NODES, evicted);
        RingChange change =
                new RingChange(List.of(new RingChange.Progress("n2", phase, 4, 1, 0, 0, 0, null)), "2", next);
        Member second = new Member(
                "n2",
                zone,
                100,
                "",
                http,
                liveness,
                standing,
                writable,
                lastHeardMillis,
                inRing,
                8,
                8,
                0,
                1,
                version,
                problem,
                0);
        return new ClusterStatus(
                "test",
                null,
                new ClusterVersionStatus("1.0", false, false, false, "cluster version 1.0"),
                "n1",
                "",
                ring,
                isChanging ? change : null,
                List.of(),
                List.of(),
                0,
                new PurgeSums(0, 0, null, List.of()),
                0,
                List.of(),
                List.of(member("n1", "serving"), second, member("n3", standingOfN3)),
                List.of(new Site("west", 3, 3, 3, 1, 0, 0)),
                eviction,
                null);
    }

    private Member member(String node, String standing) {
        return new Member(
                node,
                "west",
                100,
                "",
                node + ":8470",
                node.equals("n3") ? livenessOfN3 : "up",
                standing,
                areOthersWritable,
                livenessOfN3.equals("up") ? 0 : lastHeardMillis,
                true,
                8,
                8,
                0,
                1,
                "0.5.0",
                "",
                0);
    }

    public NodeLoads loads() {
        NodeLoads.Report healthy = new ExaminedCluster().load(0);
        return new NodeLoads(List.of(
                new NodeLoads.Load("n1", healthy),
                new NodeLoads.Load("n2", reports ? load(clockAheadMillis) : null),
                new NodeLoads.Load("n3", livenessOfN3.equals("down") ? null : healthy)));
    }

    private NodeLoads.Report load(long atMillis) {
        return new NodeLoads.Report(
                atMillis, List.of(), 0, 0, 0, 0, partitionsLacking, null, 0, 0, freePercent << 30, 100L << 30);
    }

    private NodeFacts facts(Map<String, Vitals.PeerView> peers, @Nullable Vitals measured) {
        return new NodeFacts(
                disk,
                mergeThrottle,
                changesLagMillis,
                Map.of("west", siteLagMillis),
                purgesBlockedMillis,
                List.of(),
                problems,
                lastBackup,
                measured != null
                        ? measured
                        : new Vitals(
                                requests,
                                Map.of("mishaps", errors),
                                List.of(new Vitals.Delay("it was paused", pausedShare, 0.1, "")),
                                List.of(new Vitals.Latency("a stitch", 24, "")),
                                List.of(new Vitals.Resource(resource, usedResource, 100, "")),
                                stalls,
                                peers,
                                Map.of("n2", absence),
                                machine),
                tally.recent(nowNanos),
                damagedFrames,
                cpuWaitShare,
                new Restarts(uptimeSeconds, followsCrash, Map.of("n2", secondsSinceRestarts)),
                failedBackup);
    }

    private Map<String, Vitals.PeerView> peersOf(String from) {
        Vitals.PeerView healthy = new Vitals.PeerView(0.2, 0, 0, 0, null, 0, 0, 20, 0);
        return NODES.stream()
                .filter(to -> !to.equals(from))
                .collect(Collectors.toMap(to -> to, to -> links.getOrDefault(from + ">" + to, healthy)));
    }

    public List<Diagnosis.Finding> findings() {
        return Rule.diagnose(evidence()).findings();
    }

    Evidence evidence() {
        ExaminedCluster healthy = new ExaminedCluster();
        healthy.pausedShare = pausedShareOfOthers;
        healthy.machine = machineOfOthers;
        healthy.absence = absence;
        healthy.problems.addAll(problemsOfOthers);
        healthy.secondsSinceRestarts = secondsSinceRestarts;
        SortedMap<String, NodeFacts> facts = new TreeMap<>(Map.of(
                "n1",
                healthy.facts(peersOf("n1"), measured.get("n1")),
                "n3",
                healthy.facts(peersOf("n3"), measured.get("n3"))));
        if (reports) {
            facts.put("n2", facts(peersOf("n2"), measured.get("n2")));
        }
        if (livenessOfN3.equals("down")) {
            facts.remove("n3");
        }
        Top.Name key = new Top.Name("carts", null, "ann", "YW5u", null, null);
        Top top = new Top(
                allPerSecond,
                allPerSecond,
                List.of(),
                List.of(new Top.HotKey(key, keyReadsPerSecond, keyWritesPerSecond)),
                List.of(),
                List.of(new Top.KeyWithSiblings(key, siblings)),
                slowRequests,
                List.of(),
                false);
        return new Evidence(status(), loads(), askingMillis, facts, top);
    }
}
