package dev.gramme.protocol.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.ControlCluster.Setup;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node drops a bucket while it runs alone, and then enters a cluster that has a bucket of the same name. */
class ForeignDropsTest {
    private final ControlCluster cluster = new ControlCluster(3, 1);

    private void createStrongBucket() {
        cluster.run(3_000);
        cluster.at(2)
                .handle(new ControlEvent.SetBucket(
                        1,
                        BucketProperties.builder("bank")
                                .policy(ConflictPolicy.STRONG)
                                .build()));
        cluster.run(1_000);
    }

    private Process dropAlone(int number) {
        Process alone = cluster.startAlone(number);
        cluster.run(1_000);
        alone.handle(new ControlEvent.DropBucket(2, "bank"));
        cluster.run(1_000);
        assertThat(alone.published.get("bank").isBeingDropped()).isTrue();
        return alone;
    }

    private void assertThatAllHaveTheBucket() {
        assertThat(cluster.running()).allSatisfy(node -> {
            assertThat(node.published.get("bank").drop()).isNull();
            assertThat(node.published.get("bank").policy()).isEqualTo(ConflictPolicy.STRONG);
        });
    }

    @Test
    void a_node_that_joins_brings_no_drop_along() {
        cluster.startAll();
        createStrongBucket();
        Process alone = dropAlone(4);

        alone.handle(new ControlEvent.Administer(3, new ClusterCommand.Join(List.of(ControlCluster.address(1)))));
        cluster.run(5_000);

        assertThatAllHaveTheBucket();
    }

    @Test
    void a_wiped_founder_that_yields_brings_no_drop_along() {
        cluster.isolate(1);
        Process wiped = dropAlone(1);
        Ring first = wiped.plane.view().ring();
        Ring grown = Claim.change(
                first,
                IntStream.rangeClosed(1, 3)
                        .mapToObj(member -> new RingMember(ControlCluster.node(member), "", 100))
                        .toList());
        PersistedTopology kept = new PersistedTopology(
                new RingSnapshot(grown, null, List.of()),
                null,
                new BitSet(),
                cluster.listed,
                first.lineageIfFirst(),
                false,
                wiped.savedTopology.identity().withId(7));
        List.of(2, 3).forEach(member -> cluster.startAt(member, ControlCluster.address(member), Setup.UNLISTED, kept));
        createStrongBucket();

        cluster.healLinks();
        cluster.run(15_000);

        assertThatAllHaveTheBucket();
    }

    @Test
    void the_new_ring_is_saved_only_after_the_catalogue_without_the_drop() {
        cluster.startAll();
        createStrongBucket();
        Process alone = dropAlone(4);
        alone.refusesBuckets = true;

        alone.handle(new ControlEvent.Administer(3, new ClusterCommand.Join(List.of(ControlCluster.address(1)))));
        cluster.run(5_000);
        assertThat(alone.savedTopology.table().settled().memberIds()).containsExactly(alone.id);

        alone.refusesBuckets = false;
        cluster.at(2)
                .handle(new ControlEvent.SetBucket(
                        4, BucketProperties.builder("other").build()));
        cluster.run(5_000);
        assertThat(alone.savedTopology.table().settled().memberIds()).hasSize(3);
        assertThatAllHaveTheBucket();
    }
}
