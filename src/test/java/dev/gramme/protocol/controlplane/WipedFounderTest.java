package dev.gramme.protocol.controlplane;

import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.ControlCluster.Setup;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.identity.RejectedPeers;
import dev.gramme.protocol.readiness.QuorumRule;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster begins with n1 alone. That node loses its disk, and starts again without seeds. */
class WipedFounderTest extends EvictionFixture {
    /** How far n2 and n3 have come. */
    enum Growth {
        COPYING,
        CANCELLED,
        SETTLED
    }

    private String firstId = "";

    @BeforeEach
    void found() {
        cluster = new ControlCluster(1, 1);
        cluster.start(1);
        cluster.startToJoin(2, AccessKeyTable.OPEN);
        cluster.startToJoin(3, AccessKeyTable.OPEN);
        run(3);
        firstId = cluster.at(1).snapshot().clusterId();
    }

    private void grow(Growth growth) {
        transfers = growth == Growth.SETTLED;
        commitAt(1);
        if (growth == Growth.CANCELLED) {
            assertThat(askAt(1, new ClusterCommand.Cancel()).refusal()).isEmpty();
        }
        run(3);
    }

    private Process foundAgain(Setup setup, long storedBytes) {
        cluster.kill(1);
        Process wiped = cluster.start(1, setup);
        wiped.handle(new ControlEvent.StoredBytesChanged(storedBytes));
        run(8);
        return wiped;
    }

    private void assertIsOneCluster(String id) {
        assertThat(cluster.running()).hasSize(3).allSatisfy(process -> {
            assertThat(process.snapshot().clusterId()).isNotEmpty().isEqualTo(id);
            assertThat(process.snapshot().rejectedPeers()).isEqualTo(RejectedPeers.NONE);
            assertThat(process.plane.view().ring())
                    .isEqualTo(cluster.at(2).plane.view().ring());
        });
    }

    @ParameterizedTest
    @EnumSource
    void an_empty_founder_returns_to_its_cluster_and_marks_its_loss(Growth growth) {
        grow(growth);
        Process wiped = foundAgain(Setup.USUAL, /* storedBytes= */ 0);

        assertIsOneCluster(firstId);
        assertThat(wiped.effects)
                .anyMatch(effect -> effect instanceof ControlEffect.PersistTopology write
                        && write.incompleteBefore() > 0
                        && write.topology().table().settled().version() > 0);
    }

    @Test
    void an_empty_founder_returns_although_it_is_configured_with_another_n_now() {
        grow(Growth.SETTLED);
        foundAgain(new Setup("test", 32, /* replicas= */ 2, 100, /* isListed= */ true), /* storedBytes= */ 0);

        assertIsOneCluster(firstId);
    }

    @ParameterizedTest
    @EnumSource
    void a_founder_with_data_stays_apart_and_all_name_the_remedy(Growth growth) {
        grow(growth);
        Process wiped = foundAgain(Setup.USUAL, /* storedBytes= */ 1);

        assertThat(wiped.plane.view().topology().members()).containsExactly(node(1));
        assertThat(cluster.running()).hasSize(3).allSatisfy(process -> {
            RejectedPeers rejected = process.snapshot().rejectedPeers();
            assertThat(rejected.problem().orElseThrow()).contains("If n1 has lost its disk", "export", "--seeds");
        });
    }

    @Test
    void the_founder_is_unready_while_it_stays_apart() {
        assertThat(givesWay(cluster.at(1))).isFalse();
        grow(Growth.SETTLED);
        Process wiped = foundAgain(Setup.USUAL, /* storedBytes= */ 1);

        assertThat(givesWay(wiped)).isTrue();
        assertThat(cluster.running())
                .filteredOn(process -> process.snapshot().rejectedPeers().isShutOut())
                .containsExactly(wiped);
    }

    private boolean givesWay(Process process) {
        long nanos = cluster.now().nanos();
        return !new QuorumRule(process.id, nanos)
                .sample(process.plane.view(), process.snapshot(), new TreeMap<>(), /* pingIntervalNanos= */ 0, nanos)
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void the_remedy_works_even_if_the_others_have_restarted(Growth growth) {
        grow(growth);
        foundAgain(Setup.USUAL, /* storedBytes= */ 1);
        List.of(2, 3).forEach(cluster::restart);
        run(5);

        cluster.kill(1);
        cluster.start(1, Setup.UNLISTED).handle(new ControlEvent.SeedsResolved(List.of(ControlCluster.address(2))));
        run(3);

        assertIsOneCluster(firstId);
    }

    @Test
    void nodes_that_only_wait_to_join_follow_the_founder_into_its_new_cluster() {
        Process wiped = foundAgain(Setup.USUAL, /* storedBytes= */ 1);

        assertThat(wiped.snapshot().clusterId()).isNotEqualTo(firstId);
        assertIsOneCluster(wiped.snapshot().clusterId());
        assertThat(Objects.requireNonNull(askAt(1, new ClusterCommand.Plan()).plan())
                        .after()
                        .memberIds())
                .map(NodeId::name)
                .containsExactly("n1", "n2", "n3");
    }
}
