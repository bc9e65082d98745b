package dev.gramme.sim;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.sim.backups.RestoresFinish;
import dev.gramme.sim.changes.EmptiedBucket;
import dev.gramme.sim.changes.MissedBuckets;
import dev.gramme.sim.changes.MissedBucketsKeepPromises;
import dev.gramme.sim.changes.OnlyUnorderedWritesAreSaved;
import dev.gramme.sim.changes.StreamedBucket;
import dev.gramme.sim.changes.StreamsShowEveryChange;
import dev.gramme.sim.checks.ClusterConverges;
import dev.gramme.sim.checks.ErasuresFinish;
import dev.gramme.sim.checks.ReachableQuorumsSucceed;
import dev.gramme.sim.checks.UpkeepRunsByItself;
import dev.gramme.sim.checks.VersionRisesSafely;
import dev.gramme.sim.checks.history.Checker;
import dev.gramme.sim.checks.history.DotsAreUnique;
import dev.gramme.sim.clients.BucketQuorums;
import dev.gramme.sim.clients.FinalReads;
import dev.gramme.sim.clients.SteadyClient;
import dev.gramme.sim.clients.documents.AgingClient;
import dev.gramme.sim.clients.rest.CompetingClients;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.disk.RealEngineKeepsWrites;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.faults.FaultInjector;
import dev.gramme.sim.faults.ReplicaChanges;
import dev.gramme.sim.faults.pods.PodsFollowTheirSize;
import dev.gramme.sim.faults.pods.SimStatefulSet;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.PurgedStates;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Tally;
import dev.gramme.sim.history.Write;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one simulation. It starts a cluster, injects faults while clients read and write, heals everything, waits until
 * the cluster has converged, and checks every promise of the store. The order is that of FoundationDB and TigerBeetle:
 * first safety, then progress.
 */
public final class Simulation {
    private static final long WARM_UP_NANOS = 3 * Timeline.SECOND;
    private static final long DRAIN_NANOS = 6 * Timeline.SECOND;
    private static final long SETTLE_NANOS = Timeline.SECOND;
    private static final String CRASH = "a node or the simulator failed at ";
    private static final int MAX_FINDINGS = 6;
    private static final long START_LIMIT_NANOS = 120 * Timeline.SECOND;
    private static final int GROWN_NODES = 5;
    private static final long GROWTH_NANOS = 10 * Timeline.SECOND;

    /**
     * The result of a run.
     *
     * @param faults those that began before the cluster was healed
     * @param findings a description of each broken promise
     * @param hash fingerprint of all events
     * @param events number of events
     * @param acknowledgedWrites number of acknowledged writes
     * @param guaranteedRequests number of requests that had to succeed, because enough nodes were reachable
     * @param metricEvents how often nodes counted each event
     * @param rareCases how often the run reached each rare case
     */
    public record Verdict(
            long seed,
            String scenario,
            SortedSet<Fault> faults,
            List<String> findings,
            long hash,
            long events,
            int acknowledgedWrites,
            int guaranteedRequests,
            Map<MetricEvent, Long> metricEvents,
            Map<RareCase, Long> rareCases,
            Tally tally) {
        /** Returns the checker of the first finding, or the exception that ended the run; empty if the run passed. */
        public String failure() {
            if (findings.isEmpty()) {
                return "";
            }
            String[] parts = findings.getFirst().split("[:\n]");
            return parts[0].startsWith(CRASH) ? parts[1].strip() : parts[0];
        }

        /** Describes the findings and how to reproduce them, for a failed test. */
        public String report() {
            return "seed " + seed + " (" + scenario + ", faults " + faults + "):\n  " + String.join("\n  ", findings)
                    + "\nTo see every event: ./gramme seeds --replay " + seed
                    + " --scenario '" + scenario + "'";
        }
    }

    private final long seed;
    private final SimCluster cluster;
    private final FaultInjector faultInjector;
    private final List<String> findings = new ArrayList<>();

    private Simulation(long seed, Scenario scenario, Tampering tampering, Trace trace) {
        this.seed = seed;
        this.cluster = new SimCluster(scenario, seed, tampering, trace);
        this.faultInjector = new FaultInjector(cluster);
    }

    static Verdict run(long seed, Tampering tampering, @Nullable Consumer<String> lines) {
        return run(seed, Scenario.ofSeed(seed), tampering, lines);
    }

    public static Verdict run(long seed, Scenario scenario, Tampering tampering, @Nullable Consumer<String> lines) {
        return run(new Simulation(seed, scenario, tampering, new Trace(lines)), null);
    }

    /** As {@link #run}, but skips the healing if {@code checker} has a finding by then. */
    public static Verdict runUntilFound(long seed, Scenario scenario, Tampering tampering, Class<?> checker) {
        return run(new Simulation(seed, scenario, tampering, new Trace(null)), checker);
    }

    private static Verdict run(Simulation simulation, @Nullable Class<?> awaited) {
        try {
            simulation.runPhases(awaited);
        } catch (RuntimeException e) {
            String at = History.seconds(simulation.cluster.timeline().nowNanos());
            simulation.findings.addFirst(CRASH + at + ": " + e + stack(e));
            simulation.report(
                    DotsAreUnique.class, simulation.cluster.history().ledger().duplicateDots());
        }
        return simulation.verdict();
    }

    private void runPhases(@Nullable Class<?> awaited) {
        startCluster();
        List<StreamedBucket> streamed = StreamedBucket.setUp(cluster);
        advance(SETTLE_NANOS);
        report(ClusterConverges.class, awaitReadiness());
        AgingClient.run(cluster);
        Traffic traffic = new Traffic(cluster, streamed, this::report);
        if (!cluster.scenario().has(Feature.NO_BACKUPS)) {
            cluster.backups().begin();
        }
        cluster.reachableQuorums().begin();
        traffic.begin();
        ReplicaChanges replicaChanges = new ReplicaChanges(cluster, faultInjector.ringChanges());
        replicaChanges.begin();
        faultInjector.disturbMessages();
        cluster.statefulSet().ifPresent(SimStatefulSet::runInterruptions);
        Optional<MissedBucketsKeepPromises> missedBuckets = MissedBuckets.run(cluster);
        Optional<OnlyUnorderedWritesAreSaved> unorderedWrites = EmptiedBucket.begin(cluster);
        traffic.beginRecreatingTables();
        faultInjector.begin();
        SteadyClient.begin(cluster);
        ErasuresFinish erasures = new ErasuresFinish(cluster);
        erasures.begin();
        traffic.runFor(cluster.scenario().faultSeconds() * Timeline.SECOND);
        if (awaited != null && reportsEarly(awaited)) {
            return;
        }
        faultInjector.heal();
        report(ClusterConverges.class, faultInjector.ringChanges().finishGrowth());
        report(ClusterConverges.class, replicaChanges.finish());
        cluster.statefulSet().ifPresent(set -> report(PodsFollowTheirSize.class, set.settleAndCheck()));
        advance(SETTLE_NANOS);
        traffic.finish();
        cluster.backups().finish();
        advance(DRAIN_NANOS);
        if (cluster.scenario().has(Fault.DEAD_MEMBER)) {
            report(ClusterConverges.class, new ClusterConverges(cluster, faultInjector.ringChanges()).awaitSurvivors());
        }
        faultInjector.ringChanges().awaitRemovals();
        report(RestoresFinish.class, faultInjector.restores().await());
        traffic.awaitBackgroundWork();
        if (cluster.scenario().has(Feature.ERASURE)) {
            report(ErasuresFinish.class, erasures.finish());
        }
        report(ClusterConverges.class, new ClusterConverges(cluster, faultInjector.ringChanges()).await());
        streamed.forEach(bucket -> report(StreamsShowEveryChange.class, bucket.check()));
        unorderedWrites.ifPresent(checker -> report(OnlyUnorderedWritesAreSaved.class, checker.check()));

        missedBuckets.ifPresent(checker -> report(MissedBucketsKeepPromises.class, checker.check()));
        traffic.checkFeatures();
        cluster.ringChangeRules().ringSettled();
        cluster.rollbacks().converged();
        cluster.separation().checkOneId(cluster);
        report(VersionRisesSafely.class, cluster.upgrade().awaitRise());
        cluster.history().losses().recordConvergence(cluster.timeline().nowNanos());
        cluster.readability().hintsDelivered();
        traffic.checkByRequests();
        if (cluster.scenario().has(Feature.IDLE_DAY)) {
            passIdleDay(traffic);
        }
        check(new FinalReads(cluster).read());
        traffic.checkDropsAfterRemoval();
        if (cluster.scenario().has(Feature.REAL_STORAGE)) {
            report(RealEngineKeepsWrites.class, RealEngineKeepsWrites.check(cluster));
        }
    }

    /** The upkeep of a day must leave the data as it was. */
    private void passIdleDay(Traffic traffic) {
        report(UpkeepRunsByItself.class, new UpkeepRunsByItself(cluster).passDay());
        report(ClusterConverges.class, new ClusterConverges(cluster, faultInjector.ringChanges()).await());
        traffic.checkIndexesAndStrongKeysAgain();
    }

    private boolean reportsEarly(Class<?> checker) {
        List<String> found = cluster.liveCheckers().stream()
                .filter(checker::isInstance)
                .flatMap(live -> live.findings().stream())
                .toList();
        report(checker, found);
        return !found.isEmpty();
    }

    /**
     * Waits until the cluster has grown and all partitions are complete, which busy nodes may delay. Until then, nodes
     * refuse strict reads, and the loss of a single disk may leave a partition without an intact replica.
     */
    private List<String> awaitReadiness() {
        BooleanSupplier hasTime = cluster.transferProgress().timeout(START_LIMIT_NANOS);
        while (!isReady() && hasTime.getAsBoolean()) {
            advance(Timeline.SECOND);
        }
        return isReady() ? List.of() : List.of("without faults, the new cluster does not get all its replicas");
    }

    private boolean isReady() {
        boolean isGrowing = cluster.scenario().growsBeforeClientsStart()
                && cluster.rings().settled().members().size() < GROWN_NODES;
        return !isGrowing && cluster.isFullyReplicated();
    }

    private void startCluster() {
        cluster.nodes().forEach(SimNode::start);
        advance(WARM_UP_NANOS);
        if (cluster.scenario().growsBeforeClientsStart()) {
            faultInjector.ringChanges().growTo(GROWN_NODES, cluster.random().fork("growth"));
            advance(GROWTH_NANOS);
        }
        setUpBuckets();
    }

    private void setUpBuckets() {
        setUpBucket(Bucket.LAST_WRITE_WINS, ConflictPolicy.LAST_WRITE_WINS);
        for (String bucket : List.of(Bucket.SIBLINGS, Bucket.CHOSEN)) {
            if (cluster.bucketQuorums().of(bucket) != null) {
                setUpBucket(bucket, ConflictPolicy.SIBLINGS);
            }
        }
        if (cluster.scenario().has(Feature.DOCUMENTS)) {
            setUpLater(Bucket.DOCUMENTS, ConflictPolicy.MERGE);
        }
        if (cluster.scenario().has(Feature.STRONG_KEYS)) {
            setUpLater(Bucket.STRONG, ConflictPolicy.STRONG);
        }
        if (cluster.scenario().has(Feature.CONDITIONS)) {
            CompetingClients.POLICIES.forEach(policy -> setUpLater(Bucket.contested(policy), policy));
        }
    }

    /** Waits until the first node is up. */
    private void setUpLater(String bucket, ConflictPolicy policy) {
        if (cluster.nodes().getFirst().isUp()) {
            setUpBucket(bucket, policy);
        } else {
            cluster.timeline().after(SETTLE_NANOS, () -> setUpLater(bucket, policy));
        }
    }

    private void setUpBucket(String bucket, ConflictPolicy policy) {
        BucketQuorums.Choice quorums = cluster.quorums().of(bucket);
        SimNode first = cluster.nodes().getFirst();
        if (first.process() != null) {
            first.process()
                    .post(new ControlEvent.SetBucket(
                            1,
                            BucketProperties.builder(bucket)
                                    .policy(policy)
                                    .quorums(quorums.r(), quorums.w())
                                    .quorum(cluster.quorums().typeFor(policy))
                                    .build()));
        }
    }

    private void check(List<FinalState> finalStates) {
        History history = cluster.history();
        cluster.liveCheckers().forEach(checker -> report(checker.getClass(), checker.findings()));
        cluster.liveCheckers().forEach(checker -> history.tally().add(checker.tally()));
        report(PurgedStates.class, history.purgedStates().findings());
        Checker.ALL.forEach(checker -> report(checker.getClass(), checker.violations(history, finalStates)));
    }

    private void report(Class<?> checker, List<String> found) {
        cluster.history().tally().judged(checker, 0);
        found.stream().limit(MAX_FINDINGS).forEach(f -> findings.add(checker.getSimpleName() + ": " + f));
    }

    /** Counts the rare cases that only the clients' history shows. */
    private void countRareClientCases() {
        History history = cluster.history();
        for (Read read : history.reads()) {
            if (read.outcome() instanceof GetOutcome.Read answer
                    && answer.visible().siblings().size()
                            < answer.versions().siblings().size()) {
                cluster.reached(RareCase.EXPIRED_VALUE_HIDDEN);
            }
        }
        for (Write write : history.writes()) {
            if (!write.delete()
                    && write.acknowledged()
                    && write.seen().writes().stream()
                            .anyMatch(seen -> history.writes().get(seen).delete())) {
                cluster.reached(RareCase.DELETED_KEY_REWRITTEN);
            }
        }
    }

    private void advance(long nanos) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + nanos);
    }

    private Verdict verdict() {
        countRareClientCases();
        long acknowledgedWrites =
                cluster.history().writes().stream().filter(Write::acknowledged).count();
        long guaranteedRequests = cluster.history().tally().judgedBy(ReachableQuorumsSucceed.class);
        return new Verdict(
                seed,
                cluster.scenario().name(),
                faultInjector.injected(),
                findings,
                cluster.trace().hash(),
                cluster.trace().events(),
                (int) acknowledgedWrites,
                (int) guaranteedRequests,
                cluster.metricEvents(),
                cluster.rareCases(),
                cluster.history().tally());
    }

    private static String stack(RuntimeException e) {
        StringBuilder text = new StringBuilder();
        for (StackTraceElement frame : e.getStackTrace()) {
            if (frame.getClassName().startsWith("dev.gramme") && text.length() < 1_000) {
                text.append("\n      at ").append(frame);
            }
        }
        return text.toString();
    }
}
