package dev.gramme.sim.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.identity.RejectedPeers;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.disk.SimDisk;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A simulated cluster whose volumes an operator copies, swaps and wipes. */
final class Installation {

    private static final int KEYS = 24;

    /** All that a node had on its disk at one moment. */
    record Volume(
            SimNode node,
            Consumer<SimDisk> image,
            PersistedTopology ring,
            SortedMap<String, BucketProperties> buckets) {

        static Volume of(SimNode node) {
            return new Volume(
                    node,
                    node.disk().image(),
                    Objects.requireNonNull(node.topologyFile().content()),
                    node.buckets());
        }

        /** Returns it as version 0.5 would have left it. */
        Volume withoutId() {
            return new Volume(
                    node,
                    image,
                    new PersistedTopology(
                            ring.table(),
                            ring.phase(),
                            ring.received(),
                            ring.bridges(),
                            ring.lineage(),
                            false,
                            ClusterIdentity.NONE.predatingIds()),
                    buckets);
        }
    }

    final SimCluster cluster;
    final List<SimNode> founders;
    private final Randomness dice;
    private final DrivenCluster client;

    Installation(long seed, int nodes, int replicas, Tampering tampering) {
        dice = new Randomness(seed).fork("volumes");
        cluster = SimCluster.forVolumes(dice, nodes, replicas, tampering);
        founders = cluster.nodes();
        client = new DrivenCluster(cluster, dice, this::pass);
        pass(4_000);
    }

    void pass(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
        // The runtime reports this, and the simulator has no need to otherwise.
        cluster.nodes().stream().filter(SimNode::isUp).forEach(Installation::reportSize);
    }

    private static void reportSize(SimNode node) {
        process(node)
                .post(new ControlEvent.StoredBytesChanged(
                        node.disk().visible().partitionsWithStates().size()));
    }

    static NodeProcess process(SimNode node) {
        return Objects.requireNonNull(node.process());
    }

    SimNode grow() {
        SimNode added = cluster.pool().add(dice);
        added.start();
        pass(2_000);
        changeRing(List.of());
        return added;
    }

    void changeRing(List<ClusterCommand.Stage> changes) {
        NodeProcess first = process(founders.getFirst());
        long before = first.topology().settled().version();
        changes.forEach(change -> first.administer(change, answer -> {}));
        first.administer(
                new ClusterCommand.Plan(),
                planned -> first.administer(
                        new ClusterCommand.Commit(Objects.requireNonNull(planned.plan(), planned.refusal())
                                .id()),
                        answer -> {}));
        for (int i = 0; i < 60 && first.topology().settled().version() == before; i++) {
            pass(1_000);
        }
        assertThat(first.topology().settled().version())
                .as("%s", first.status().ring().waitingFor())
                .isEqualTo(before + 1);
        pass(1_000);
    }

    /** Purges a tombstone in most partitions. */
    void purge() {
        long before = cluster.metricEvents().getOrDefault(MetricEvent.KEY_PURGED, 0L);
        put("deleted", Content.delete());
        pass(9_000);
        assertThat(cluster.metricEvents().get(MetricEvent.KEY_PURGED)).isGreaterThan(before);
    }

    void write(String bucket) {
        put(bucket, Content.value(Bytes.utf8("paid"), "text/plain"));
        process(founders.getFirst())
                .post(new ControlEvent.SetBucket(
                        1, BucketProperties.builder(bucket).quorums(1, 1).build()));
        pass(500);
    }

    private void put(String bucket, Content content) {
        keys(bucket)
                .forEach(key -> assertThat(client.put(
                                new PutCommand(key, CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT)))
                        .isInstanceOf(PutOutcome.Written.class));
    }

    private static Stream<Key> keys(String bucket) {
        return IntStream.range(0, KEYS).mapToObj(i -> Key.of(bucket, "k" + i));
    }

    /** Checks that strict reads through this node find all that {@link #write} has written. */
    void assertServes(SimNode node, String bucket) {
        List<GetOutcome> answers = new ArrayList<>();
        keys(bucket).forEach(key -> process(node).get(new GetCommand(key, RequestOptions.FROM_MAJORITY), answers::add));
        pass(1_000);
        assertThat(answers)
                .as("lost or unavailable")
                .hasSize(KEYS)
                .allMatch(answer ->
                        answer instanceof GetOutcome.Read read && read.visible().latestValue() != null);
    }

    void assertLacks(SimNode node, String bucket) {
        assertThat(node.buckets()).as("foreign data").doesNotContainKey(bucket);
        assertThat(keys(bucket))
                .as("foreign data")
                .allMatch(key -> node.disk().visible().mergedState(key).isEmpty());
    }

    List<Volume> snapshots() {
        return cluster.nodes().stream().map(Volume::of).toList();
    }

    void stopAll() {
        cluster.nodes().forEach(SimNode::stopCleanly);
        pass(1_000);
    }

    /** Starts the nodes of these volumes on them, in any order. */
    void startOn(List<Volume> volumes) {
        List<Volume> shuffled = new ArrayList<>(volumes);
        dice.shuffle(shuffled);
        for (Volume volume : shuffled) {
            SimNode node = volume.node();
            node.wipeDisk();
            volume.image().accept(node.disk());
            node.topologyFile().restore(volume.ring());
            node.catalogueFile().restore(volume.buckets());
            node.start();
            reportSize(node);
            pass(dice.below(1_000));
        }
        pass(8_000);
    }

    void startEmpty(List<SimNode> nodes) {
        nodes.forEach(SimNode::wipeDisk);
        nodes.forEach(SimNode::start);
        pass(6_000);
    }

    /** A quarantine spares what a node has written since its start, so only a restart shows what it would lose. */
    void restart(List<SimNode> nodes) {
        nodes.forEach(SimNode::stopCleanly);
        nodes.forEach(SimNode::start);
        nodes.forEach(Installation::reportSize);
        pass(2_000);
    }

    /** Checks that all nodes serve the bucket, under one id and without rejected peers. */
    void assertIsWhole(String bucket) {
        cluster.nodes()
                .forEach(node ->
                        assertThat(process(node).status().rejectedPeers()).isEqualTo(RejectedPeers.NONE));
        client.settle();

        String id = process(founders.getFirst()).status().clusterId();
        for (SimNode node : cluster.nodes()) {
            assertThat(process(node).status().clusterId()).isNotEmpty().isEqualTo(id);
            assertServes(node, bucket);
        }
    }
}
