package dev.gramme.sim.cost;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One run of a {@link CostCase}. Odd seeds have slow links, and even ones slow disks. */
final class CostSimulation {
    private static final long SLOW_LINK_BYTES_PER_SECOND = 2_500_000;
    private static final long SLOW_DISK_BYTES_PER_SECOND = 10_000_000;
    private static final long FAST_BYTES_PER_SECOND = 100_000_000;
    private static final int STEP_MILLIS = 50;
    private static final int MAX_WAIT_SECONDS = 200;

    /** A run beyond its bounds may never end by itself. No case needs this much. */
    private static final long MAX_TRAFFIC_BYTES = 500_000_000;

    /** @param findings each begins with the name of its checker */
    record Verdict(String figures, List<String> findings) {}

    private static final class Abandoned extends RuntimeException {
        private static final long serialVersionUID = 1;

        Abandoned(String why) {
            super(why);
        }
    }

    final SimCluster cluster;
    final Randomness dice;
    final MemoryIsBounded memory;
    private final CostCase costCase;
    private final long seed;
    private final BystanderIsServed bystander;
    private final List<String> findings = new ArrayList<>();
    private @Nullable TrafficIsBounded traffic;
    private long volumeBytes;
    private long measuredAtBytes;

    CostSimulation(CostCase costCase, long seed, Tampering tampering) {
        this.costCase = costCase;
        this.seed = seed;
        this.dice = new Randomness(seed);
        this.cluster = SimCluster.forCosts(
                dice, tampering, new Trace(Boolean.getBoolean("cost.trace") ? System.out::println : null));
        this.memory = new MemoryIsBounded(cluster);
        this.bystander = new BystanderIsServed(cluster);
    }

    Verdict run() {
        cluster.nodes().forEach(SimNode::start);
        await("the start", cluster::isFullyReplicated);
        set(BucketProperties.builder(Bucket.STRONG)
                .policy(ConflictPolicy.STRONG)
                .quorums(2, 2)
                .build());
        int busySeconds = -1;
        try {
            costCase.play(this);
            ClusterBecomesQuiet quiet = new ClusterBecomesQuiet(cluster, traffic);
            report(ClusterBecomesQuiet.class, quiet.await(() -> pass(1_000)));
            busySeconds = quiet.busySeconds();
        } catch (Abandoned e) {
            report(ClusterBecomesQuiet.class, List.of(e.getMessage()));
        }
        Objects.requireNonNull(traffic, () -> costCase + " could not be prepared: " + findings);
        report(TrafficIsBounded.class, traffic.findings(volumeBytes, costCase.multiple));
        report(MemoryIsBounded.class, memory.findings());
        report(BystanderIsServed.class, bystander.findings());
        return new Verdict(
                String.format(
                        Locale.ROOT,
                        "%s, seed %d: volume %.1f MB, sent %.1f, written %.1f, held %.1f; quiet after %d s; bystander %d ms",
                        costCase,
                        seed,
                        volumeBytes / 1e6,
                        traffic.sentBytes() / 1e6,
                        traffic.writtenBytes() / 1e6,
                        memory.mostBytes() / 1e6,
                        busySeconds,
                        bystander.slowestMillis()),
                findings);
    }

    private void report(Class<?> checker, List<String> found) {
        found.stream().limit(2).forEach(finding -> findings.add(checker.getSimpleName() + ": " + finding));
    }

    /** Ends the preparation of a case: limits the bandwidth, and starts the checkers. */
    void measureFromHere() {
        pass(2_000);
        cluster.network().limitBandwidth(seed % 2 == 1 ? SLOW_LINK_BYTES_PER_SECOND : FAST_BYTES_PER_SECOND);
        cluster.nodes()
                .forEach(node ->
                        node.disk().limitBandwidth(seed % 2 == 0 ? SLOW_DISK_BYTES_PER_SECOND : FAST_BYTES_PER_SECOND));
        traffic = new TrafficIsBounded(cluster);
        volumeBytes = 0;
        bystander.begin();
    }

    /** Counts bytes that a client has sent or received, or that a fault has destroyed or moved. */
    void addVolume(long bytes) {
        volumeBytes += bytes;
    }

    /** The node that the case's clients ask. */
    SimNode first() {
        return cluster.nodes().getFirst();
    }

    /** The node that a case may stop. */
    SimNode last() {
        return cluster.nodes().getLast();
    }

    /** Sets a bucket's properties, and returns them once all nodes have them. */
    BucketProperties set(BucketProperties bucket) {
        first().process().post(new ControlEvent.SetBucket(1, bucket));
        pass(STEP_MILLIS);
        await(
                "the change of a bucket",
                () -> cluster.nodes().stream().allMatch(node -> node.buckets().equals(first().buckets())));
        return first().buckets().get(bucket.bucket());
    }

    void await(String what, BooleanSupplier isDone) {
        await(what, MAX_WAIT_SECONDS, isDone);
    }

    void await(String what, int maxSeconds, BooleanSupplier isDone) {
        for (int millis = 0; !isDone.getAsBoolean(); millis += STEP_MILLIS) {
            if (millis > maxSeconds * 1_000) {
                throw new Abandoned(what + " has not ended after " + maxSeconds + " s");
            }
            pass(STEP_MILLIS);
        }
    }

    void pass(int millis) {
        for (int passed = 0; passed < millis; passed += STEP_MILLIS) {
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + STEP_MILLIS * Timeline.MILLI);
            if (traffic != null) {
                check(traffic);
            }
        }
    }

    /** Memory is measured after each megabyte of traffic, because that takes time. */
    private void check(TrafficIsBounded counted) {
        long bytes = counted.sentBytes() + counted.writtenBytes();
        if (bytes - measuredAtBytes > HeavyClient.MEGABYTE) {
            measuredAtBytes = bytes;
            memory.measureAll();
        }
        boolean isHopeless = bytes > MAX_TRAFFIC_BYTES
                || (bytes > MAX_TRAFFIC_BYTES / 4
                        && !counted.findings(volumeBytes, costCase.multiple).isEmpty());
        if (isHopeless || !memory.findings().isEmpty()) {
            throw new Abandoned("the run was ended beyond its bounds");
        }
    }
}
