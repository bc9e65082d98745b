package dev.gramme.protocol.controlplane;

import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.ControlEvent.StorageObserved;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.protocol.controlplane.eviction.EvictionTimings;
import dev.gramme.protocol.controlplane.transition.EvictionStatus;
import dev.gramme.protocol.controlplane.transition.EvictionStatus.Stage;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.controlplane.transition.PersistedTopologyCodec;
import dev.gramme.protocol.message.Message.StorageReport;
import dev.gramme.protocol.message.cluster.StagedChange.Kind;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Control planes whose storage and transfers the test plays. */
abstract class EvictionFixture {
    static final StorageObserved HEALTHY = withFree(1L << 40);
    static final StorageObserved NOT_EMPTY = new StorageObserved(/* isEmpty= */ false, HEALTHY.report());
    static final StorageObserved REBUILDING = new StorageObserved(
            /* isEmpty= */ false, new StorageReport(1L << 40, List.of(), BitSet.valueOf(new long[] {0xffff_ffffL})));
    static final int PERIOD_SECONDS = 6;

    /** Enough to notice a failure, to wait for the period, and to change the ring. */
    static final int LONG_SECONDS = 14;

    final Map<NodeId, StorageObserved> storage = new TreeMap<>();
    ControlCluster cluster = new ControlCluster(0, 1);
    boolean transfers = true;

    static StorageObserved withFree(long bytes) {
        return new StorageObserved(/* isEmpty= */ true, new StorageReport(bytes, List.of(), new BitSet()));
    }

    /** @param zones one letter for each member */
    void start(String zones, int periodSeconds) {
        cluster = new ControlCluster(zones.length(), 1);
        for (int i = 1; i <= zones.length(); i++) {
            cluster.start(i, ControlCluster.Setup.USUAL.in(RingMember.UNKNOWN_ZONE, zones.substring(i - 1, i)));
            setPeriod(i, periodSeconds);
        }
        run(2);
    }

    void setPeriod(int number, int seconds) {
        cluster.at(number).plane.evict(new EvictionTimings(Duration.ofSeconds(seconds), Duration.ofSeconds(2)));
    }

    void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            for (ControlCluster.Process process : cluster.running()) {
                process.handle(storage.getOrDefault(process.id, HEALTHY));
                Topology topology = process.plane.view().topology();
                if (transfers && topology.transferring() && topology.proposal() instanceof Proposal proposal) {
                    IntStream.range(0, topology.settled().partitions())
                            .filter(p -> topology.receives(process.id, p))
                            .forEach(p -> process.handle(new ControlEvent.PartitionReceived(proposal.id(), p, 0, 0)));
                }
            }
            cluster.run(1_000);
        }
    }

    void kill(int... numbers) {
        IntStream.of(numbers).forEach(cluster::kill);
        run(LONG_SECONDS);
    }

    /** As n2 sees it, which is not the proposer. */
    Topology topology() {
        return cluster.at(2).plane.view().topology();
    }

    void assertWaits(Stage stage, String reason) {
        EvictionStatus status =
                Objects.requireNonNull(cluster.at(2).snapshot().ring().eviction());
        assertThat(status.stage()).isEqualTo(stage);
        assertThat(status.waitingFor()).contains(reason);
    }

    /** @param format of the files while the cluster version allows 0.9, which reads only the formats 4 and 5 */
    void assertRingFilesHaveFormat(int format) {
        for (ControlCluster.Process process : cluster.running()) {
            PersistedTopology saved = Objects.requireNonNull(process.savedTopology);
            PersistedTopology previous = saved.withVersion(ClusterVersion.V0_9);
            assertThat((int) PersistedTopologyCodec.encode(previous)[0]).isEqualTo(format);
            assertThat(List.of(saved, previous))
                    .allSatisfy(each -> assertThat(PersistedTopologyCodec.decode(PersistedTopologyCodec.encode(each)))
                            .isEqualTo(each));
        }
    }

    ClusterCommandOutcome ask(ClusterCommand command) {
        return askAt(2, command);
    }

    ClusterCommandOutcome askAt(int number, ClusterCommand command) {
        cluster.at(number).handle(new ControlEvent.Administer(1, command));
        return Objects.requireNonNull(cluster.at(number).answer());
    }

    /** Returns the refusal; empty if there is none. A new weight is 200. */
    String stage(Kind kind, int number) {
        return ask(new ClusterCommand.Stage(kind, node(number), 200, null)).refusal();
    }

    RingPlan commit() {
        return commitAt(2);
    }

    RingPlan commitAt(int number) {
        ClusterCommandOutcome planned = askAt(number, new ClusterCommand.Plan());
        RingPlan plan = Objects.requireNonNull(planned.plan(), planned.refusal());
        assertThat(askAt(number, new ClusterCommand.Commit(plan.id())).refusal())
                .isEmpty();
        run(3);
        return plan;
    }
}
