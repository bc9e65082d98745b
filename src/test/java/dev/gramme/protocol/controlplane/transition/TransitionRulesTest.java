package dev.gramme.protocol.controlplane.transition;

import static dev.gramme.protocol.controlplane.transition.TransitionRules.UNANIMITY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topologies;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads would miss writes if they used owners that lack data, or the new owners of two rival changes. */
class TransitionRulesTest {
    private final TransitionCluster four = TransitionCluster.of(4, 3);
    private final Proposal lower = four.propose(four.nodes.ids);
    private final Proposal higher = four.propose(four.nodes.ids);
    private final SortedMap<NodeId, TransitionProgress> progress = new TreeMap<>();

    @Test
    void a_member_that_lacks_a_gained_partition_does_not_go_on() {
        assertThat(UNANIMITY.next(Phase.PREPARED, true, false, new TransitionRules.Work(true, false), Phase.PREPARED))
                .isEqualTo(TransitionRules.Step.WAIT);
    }

    @Test
    void a_member_that_reads_from_the_new_owners_becomes_ready_although_another_has_forgotten_the_change() {
        assertThat(UNANIMITY.next(Phase.LOCKED, true, true, new TransitionRules.Work(true, true), null))
                .isEqualTo(TransitionRules.Step.CONFIRM);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void the_slowest_member_holds_back_all_others(int slowest) {
        four.nodes.ids.forEach(id -> report(id, lower.base(), lower, Phase.RECEIVED));
        report(four.id(slowest), lower.base(), lower, Phase.PREPARED);

        assertThat(UNANIMITY.leastPhase(lower, four.nodes.ids, progress)).isEqualTo(Phase.PREPARED);
    }

    @Test
    void a_locked_member_leaves_only_a_change_that_a_needed_member_has_left_for_a_higher_one() {
        assertThat(mayAbandon(Phase.LOCKED)).isFalse();

        report(four.id(2), lower.base(), lower, Phase.LOCKED);
        assertThat(mayAbandon(Phase.LOCKED)).isFalse();

        report(four.id(2), lower.base() + 1, higher, Phase.PREPARED);
        assertThat(mayAbandon(Phase.LOCKED)).as("that member has completed it").isFalse();

        report(four.id(2), lower.base(), higher, Phase.PREPARED);
        assertThat(mayAbandon(Phase.LOCKED)).isTrue();
        assertThat(mayAbandon(Phase.READY)).as("it reads from the new owners").isFalse();

        report(four.id(3), lower.base(), higher, Phase.PREPARED);
        assertThat(mayAbandon(Phase.READY)).as("a second member has left").isTrue();
    }

    private boolean mayAbandon(Phase phase) {
        return UNANIMITY.mayAbandon(
                Topologies.of(1, four.settled, lower, phase, true, new BitSet()),
                lower,
                higher,
                /* isLocked= */ true,
                progress);
    }

    private void report(NodeId member, long settled, Proposal proposal, Phase phase) {
        progress.put(member, new TransitionProgress(settled, proposal.id(), phase, 0, 0, 0, 0));
    }
}
