package dev.gramme.protocol.controlplane;

import static dev.gramme.protocol.controlplane.ControlCluster.address;
import static dev.gramme.protocol.controlplane.ControlCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.ControlCluster.Setup;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.StagedChange.Kind;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All four members have locked a change, and n1 reads from the new owners. Then n4 goes back to a snapshot. */
class RollbackDuringChangeTest extends EvictionFixture {
    private static final int FIRST_WEIGHT = 200;
    private static final int RIVAL_WEIGHT = 300;

    @BeforeEach
    void start() {
        start("aaaa", /* periodSeconds= */ 0);
    }

    /** Changes the weight of n1. */
    private Proposal proposal(int number, int proposer, int weight) {
        Ring settled = topology().settled();
        List<RingMember> members = settled.members().values().stream()
                .map(member -> member.id().equals(node(1)) ? new RingMember(node(1), member.zone(), weight) : member)
                .toList();
        return new Proposal(number, node(proposer), settled.version(), Claim.change(settled, members), new TreeSet<>());
    }

    private Process startOnDisk(int number, @Nullable Proposal proposal, @Nullable Phase phase) {
        PersistedTopology saved = Objects.requireNonNull(cluster.at(number).savedTopology);
        cluster.kill(number);
        PersistedTopology disk = new PersistedTopology(
                new RingSnapshot(saved.table().settled(), proposal, List.of()),
                phase,
                new BitSet(),
                saved.bridges(),
                saved.lineage(),
                /* isLockAssumed= */ false,
                saved.identity());
        return cluster.startAt(number, address(number), Setup.USUAL, disk);
    }

    private void startOthers(Phase ofSecond, Phase ofThird) {
        Proposal first = proposal(1, 1, FIRST_WEIGHT);
        startOnDisk(1, first, Phase.READY);
        startOnDisk(2, first, ofSecond);
        startOnDisk(3, first, ofThird);
    }

    private void assertAllSettleOn(int weight) {
        run(LONG_SECONDS);
        assertThat(IntStream.rangeClosed(1, 4).mapToObj(cluster::at)).allSatisfy(process -> {
            assertThat(process.plane.view().topology().target())
                    .as("%s", process.id)
                    .isNull();
            assertThat(process.plane.view().ring().members().get(node(1)).weight())
                    .isEqualTo(weight);
        });
    }

    @Test
    void a_restarted_member_commits_nothing_until_it_has_heard_from_another() {
        startOthers(Phase.LOCKED, Phase.LOCKED);
        startOnDisk(4, /* proposal= */ null, /* phase= */ null);
        askAt(4, new ClusterCommand.Stage(Kind.WEIGHT, node(1), RIVAL_WEIGHT, null));
        String plan = Objects.requireNonNull(askAt(4, new ClusterCommand.Plan()).plan())
                .id();

        assertThat(askAt(4, new ClusterCommand.Commit(plan)).refusal()).contains("has not heard from another member");
        assertAllSettleOn(FIRST_WEIGHT);
    }

    @Test
    void a_restarted_member_does_not_cancel_a_change_that_it_may_have_locked() {
        startOthers(Phase.LOCKED, Phase.LOCKED);
        startOnDisk(4, proposal(1, 1, FIRST_WEIGHT), Phase.PREPARED);

        assertThat(askAt(4, new ClusterCommand.Cancel()).refusal()).contains("has not heard from another member");
        assertAllSettleOn(FIRST_WEIGHT);
    }

    @Test
    void a_restarted_member_can_remove_all_others_by_force() {
        kill(1, 3, 4);
        cluster.restart(2);
        run(LONG_SECONDS);
        IntStream.of(1, 3, 4)
                .forEach(dead -> assertThat(stage(Kind.REMOVE, dead)).isEmpty());
        commit();

        assertThat(topology().settled().memberIds()).containsExactly(node(2));
    }

    /** The previous release commits without asking, and so does a member whose only witness knows as little. */
    @ParameterizedTest
    @CsvSource({"LOCKED, LOCKED, 300", "READY, LOCKED, 300", "READY, READY, 200"})
    void one_of_the_two_changes_completes_if_a_rival_was_committed_there(Phase ofSecond, Phase ofThird, int weight) {
        Proposal rival = proposal(2, 4, RIVAL_WEIGHT);
        startOthers(ofSecond, ofThird);
        startOnDisk(4, rival, /* phase= */ null);

        assertAllSettleOn(weight);
    }
}
