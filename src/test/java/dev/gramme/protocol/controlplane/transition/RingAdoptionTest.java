package dev.gramme.protocol.controlplane.transition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.controlplane.ControlCluster;
import dev.gramme.protocol.controlplane.transition.RingAdoption.Decision;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The fourth member hears of a later ring. If it was left out, it must hand off its data before it drops it. If it has
 * forgotten a change, its partitions lack writes and must not count in quorums.
 */
class RingAdoptionTest {
    private static final Decision LEFT_OUT = new Decision.AdoptLater(true);
    private static final Decision IN_ORDER = new Decision.AdoptLater(false);
    private static final Decision FORGOTTEN = new Decision.AdoptWithoutMemory(true);

    private static final Ring FOUR = Claim.first(8, 3, members(1, 2, 3, 4));
    private static final Ring WITHOUT_IT = Claim.change(FOUR, members(1, 2, 3));
    private static final Ring FIVE = Claim.change(FOUR, members(1, 2, 3, 4, 5));

    private RingTransition transition = new RingTransition(node(4), 1, FOUR, TransitionRules.UNANIMITY);

    @Test
    void a_member_that_knows_nothing_of_its_removal_was_left_out() {
        assertThat(judge(WITHOUT_IT)).isEqualTo(LEFT_OUT);
    }

    @ParameterizedTest
    @EnumSource
    void a_leaving_member_was_left_out_unless_it_has_finished_its_part(Phase phase) {
        changesTo(WITHOUT_IT, phase);

        assertThat(judge(WITHOUT_IT)).isEqualTo(phase == Phase.READY ? IN_ORDER : LEFT_OUT);
    }

    @Test
    void a_member_that_was_removed_after_it_had_finished_another_change_was_left_out() {
        changesTo(FIVE, Phase.READY);

        assertThat(judge(Claim.change(FIVE, members(1, 2, 3, 5)))).isEqualTo(LEFT_OUT);
    }

    @Test
    void a_node_that_was_never_a_member_was_not_left_out() {
        transition = new RingTransition(node(4), 1, WITHOUT_IT, TransitionRules.UNANIMITY);

        assertThat(judge(Claim.change(WITHOUT_IT, members(1, 2, 3, 5)))).isEqualTo(IN_ORDER);
    }

    @ParameterizedTest
    @EnumSource
    void a_member_has_forgotten_a_completed_change_unless_it_has_finished_its_part(Phase phase) {
        changesTo(FIVE, phase);

        assertThat(judge(FIVE)).isEqualTo(phase == Phase.READY ? IN_ORDER : FORGOTTEN);
    }

    @Test
    void a_member_that_has_finished_one_change_has_still_forgotten_the_next() {
        changesTo(FIVE, Phase.READY);

        assertThat(judge(Claim.change(FIVE, members(1, 2, 4, 5)))).isEqualTo(FORGOTTEN);
    }

    @Test
    void a_member_that_proposed_the_change_in_progress_and_does_not_know_it_has_forgotten_it() {
        RingSnapshot inProgress = new RingSnapshot(FOUR, proposalOf(FIVE), List.of());
        assertThat(judge(inProgress)).isEqualTo(FORGOTTEN);

        changesTo(FIVE, Phase.PREPARED);
        assertThat(judge(inProgress)).isEqualTo(new Decision.KeepOwn());
    }

    @Test
    void an_evicted_member_was_left_out_and_has_forgotten_nothing() {
        assertThat(judge(WITHOUT_IT.withEviction(Eviction.of(node(4), FOUR)))).isEqualTo(LEFT_OUT);
    }

    @Test
    void a_member_that_lags_behind_is_not_refused() {
        transition = new RingTransition(node(4), 1, FIVE, TransitionRules.UNANIMITY);

        assertThat(judge(FOUR)).isEqualTo(new Decision.KeepOwn());
    }

    @Test
    void a_node_that_was_evicted_after_it_had_missed_the_end_of_its_join_was_left_out() {
        Ring joined = Claim.change(WITHOUT_IT, members(1, 2, 3, 4));
        transition.settle(WITHOUT_IT);
        transition.offer(new Proposal(1, node(1), WITHOUT_IT.version(), joined, new TreeSet<>()), new TreeMap<>());

        assertThat(judge(Claim.change(joined, members(1, 2, 3)).withEviction(Eviction.of(node(4), joined))))
                .isEqualTo(LEFT_OUT);
    }

    /** With its previous disk, it may have locked a rival that the members are completing. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_without_a_ring_adopts_no_transition_from_a_member_that_it_excludes(boolean isSenderExcluded) {
        transition = new RingTransition(node(4), 1, Ring.empty(8, 3), TransitionRules.UNANIMITY);
        Proposal proposal = new Proposal(
                1,
                node(2),
                WITHOUT_IT.version(),
                Claim.change(WITHOUT_IT, members(2, 3, 4)),
                new TreeSet<>(isSenderExcluded ? List.of(node(1)) : List.of()));

        assertThat(judge(new RingSnapshot(WITHOUT_IT, proposal, List.of())))
                .isEqualTo(isSenderExcluded ? new Decision.Ignore() : new Decision.AdoptWithoutMemory(false));
    }

    @Test
    void a_wiped_sole_member_adopts_no_transition_while_a_node_reads_from_another_with_the_same_number() {
        Ring alone = Claim.first(8, 3, members(4));
        Proposal offered = new Proposal(1, node(4), 1, Claim.change(alone, members(1, 2, 4)), new TreeSet<>());
        Proposal twin = new Proposal(1, node(4), 1, Claim.change(alone, members(2, 4)), new TreeSet<>());

        assertThat(mayAdopt(alone, offered, twin)).isFalse();
        assertThat(mayAdopt(alone, offered, offered)).isTrue();
        assertThat(mayAdopt(alone, offered.without(new TreeSet<>(List.of(node(2)))), offered))
                .as("the node has died, and does not know of its exclusion")
                .isTrue();
    }

    private static boolean mayAdopt(Ring settled, Proposal offered, Proposal readBySecond) {
        TransitionProgress ready = new TransitionProgress(1, readBySecond.id(), Phase.READY, 0, 0, 0, 0);
        MemberDescriptor second = new MemberDescriptor(
                node(2), 1, 1, MemberDescriptor.ServingState.SERVING, "b", "h", "z", 100, true, 1, "test", 0, ready);
        return new RingBootstrap(node(4), null, new StagedChanges(1, List.of()))
                .mayAdoptTransitionFrom(node(1), settled, offered, new TreeMap<>(Map.of(node(2), second)));
    }

    private void changesTo(Ring target, Phase phase) {
        RingSnapshot table = new RingSnapshot(FOUR, proposalOf(target), List.of());
        transition.resume(new PersistedTopology(
                table, phase, new BitSet(), new TreeMap<>(), 0, false, ClusterIdentity.NONE.predatingIds()));
    }

    private static Proposal proposalOf(Ring target) {
        return new Proposal(1, node(4), FOUR.version(), target, new TreeSet<>());
    }

    private Decision judge(Ring later) {
        return judge(new RingSnapshot(later, null, List.of()));
    }

    private Decision judge(RingSnapshot theirs) {
        RingBootstrap bootstrap = new RingBootstrap(node(4), null, new StagedChanges(1, List.of()));
        return new RingAdoption(node(4), transition, bootstrap, 0).judge(theirs, 0, node(1), new TreeMap<>());
    }

    private static List<RingMember> members(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number -> new RingMember(node(number), "z", 100))
                .toList();
    }

    private static NodeId node(int number) {
        return ControlCluster.node(number);
    }
}
