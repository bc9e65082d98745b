package dev.gramme.protocol.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.KnownStorage;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.controlplane.transition.PersistedTopologyCodec;
import dev.gramme.protocol.controlplane.transition.RingGossip;
import dev.gramme.protocol.controlplane.version.VersionSettings;
import dev.gramme.protocol.membership.Timings;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A member that knows nothing about the making of its ring has lost its disk. The disk marks the loss before the node
 * uses the ring.
 */
class RingLostWithDiskTest {
    private static final Now NOW = new Now(1, 1);
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");

    private final Ring alone = ring(1);
    private final Ring two = Claim.change(alone, members(2));
    private final Ring three = Claim.change(two, members(3));

    private static List<RingMember> members(int count) {
        List<RingMember> members = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            members.add(new RingMember(new NodeId("n" + i), "", 100));
        }
        return members;
    }

    private static Ring ring(int count) {
        return Claim.first(16, 3, members(count));
    }

    /** @param initial the configured first ring */
    private static RingAgreement agreement(@Nullable Ring initial, @Nullable PersistedTopology persist) {
        ControlSettings settings = new ControlSettings(
                N1,
                1,
                "test",
                16,
                3,
                "",
                100,
                "b",
                "h",
                "test",
                1,
                Timings.DEFAULT,
                initial,
                new TreeMap<>(),
                false,
                VersionSettings.THIS_RELEASE);
        return new RingAgreement(settings, persist, () -> Catalogue.EMPTY);
    }

    private static ControlEffect.PersistTopology topologyToPersist(RingAgreement agreement) {
        for (ControlEffect effect : agreement.effects()) {
            if (effect instanceof ControlEffect.PersistTopology keep) {
                return keep;
            }
        }
        throw new AssertionError("there is no topology to store");
    }

    private static void persist(RingAgreement agreement, ControlEffect.PersistTopology keep) {
        agreement.handle(new ControlEvent.TopologyPersisted(keep.sequence(), ""), NOW);
    }

    private RingAgreement firstOfAll() {
        RingAgreement wiped = agreement(alone, null);
        ControlEffect.PersistTopology begun = topologyToPersist(wiped);
        assertEquals(0, begun.incompleteBefore(), "a node that starts a cluster marks no loss");
        persist(wiped, begun);
        assertEquals(alone, wiped.topology().settled());
        return wiped;
    }

    @Test
    void a_wiped_first_node_marks_its_loss_before_it_uses_the_ring_of_the_grown_cluster() {
        RingAgreement wiped = firstOfAll();
        long before = wiped.topology().epoch();
        assertEquals(Optional.empty(), wiped.merge(new RingSnapshot(three, null, List.of()), 0, N2));
        ControlEffect.PersistTopology keep = topologyToPersist(wiped);
        assertTrue(keep.incompleteBefore() > before);
        assertEquals(alone, wiped.topology().settled(), "the new ring is not used before the disk marks the loss");
        persist(wiped, keep);
        assertEquals(three, wiped.topology().settled());
        assertTrue(wiped.topology().epoch() >= keep.incompleteBefore());
    }

    @Test
    void a_loss_that_could_not_be_written_is_written_with_the_next_topology() {
        RingAgreement wiped = firstOfAll();
        wiped.merge(new RingSnapshot(three, null, List.of()), 0, N2);
        ControlEffect.PersistTopology keep = topologyToPersist(wiped);
        wiped.handle(new ControlEvent.TopologyPersisted(keep.sequence(), "the disk is full"), NOW);
        wiped.progress(new Now(2_000_000_000L, 2_000));
        ControlEffect.PersistTopology again = topologyToPersist(wiped);
        assertEquals(keep.incompleteBefore(), again.incompleteBefore());
        persist(wiped, again);
        wiped.merge(new RingSnapshot(three, proposal(three, 4), List.of()), 0, N2);
        assertEquals(0, topologyToPersist(wiped).incompleteBefore());
    }

    private static Proposal proposal(Ring base, int members) {
        Ring target = Claim.change(base, members(members));
        return new Proposal(1, N2, base.version(), target, new TreeSet<>());
    }

    @Test
    void a_member_marks_a_loss_unless_it_had_finished_its_part_in_the_transition() {
        RingAgreement member = firstOfAll();
        member.merge(new RingSnapshot(alone, proposal(alone, 2), List.of()), 0, N2);
        ControlEffect.PersistTopology changing = topologyToPersist(member);
        assertEquals(0, changing.incompleteBefore());
        persist(member, changing);
        for (Phase phase : Phase.values()) {
            RingAgreement again = agreement(
                    alone,
                    new PersistedTopology(
                            changing.topology().table(),
                            phase,
                            new BitSet(),
                            new TreeMap<>(),
                            0,
                            false,
                            ClusterIdentity.NONE.predatingIds()));
            again.merge(new RingSnapshot(two, proposal(two, 3), List.of()), 0, N2);
            assertEquals(phase != Phase.READY, topologyToPersist(again).incompleteBefore() > 0, phase.name());
        }
    }

    @Test
    void a_node_with_an_empty_disk_marks_a_loss_only_if_it_is_a_member() {
        RingAgreement wiped = agreement(null, null);
        wiped.merge(new RingSnapshot(three, null, List.of()), 0, N2);
        assertTrue(topologyToPersist(wiped).incompleteBefore() > 0);
        Ring without = Claim.change(three, List.of(members(3).get(1), members(3).get(2)));
        RingAgreement outsider = agreement(null, null);
        outsider.merge(new RingSnapshot(without, null, List.of()), 0, N2);
        assertEquals(0, topologyToPersist(outsider).incompleteBefore());
    }

    @Test
    void a_wiped_node_that_joins_a_transition_does_not_leave_it_for_a_rival() {
        RingAgreement wiped = firstOfAll();
        Proposal inProgress = proposal(three, 4);
        wiped.merge(new RingSnapshot(three, inProgress, List.of()), 0, N2);
        persist(wiped, topologyToPersist(wiped));
        Proposal rival = new Proposal(2, N2, three.version(), Claim.change(three, members(5)), new TreeSet<>());
        wiped.merge(new RingSnapshot(three, rival, List.of()), 0, new NodeId("n3"));
        assertTrue(wiped.effects().stream().noneMatch(ControlEffect.PersistTopology.class::isInstance), "it stays");
        assertEquals(inProgress, wiped.topology().proposal());
    }

    @Test
    void a_member_that_was_left_out_of_a_change_hands_on_what_it_holds() {
        Ring without = Claim.change(three, List.of(members(3).get(1), members(3).get(2)));
        Proposal leaving = new Proposal(1, N2, three.version(), without, new TreeSet<>());
        for (Phase phase : Phase.values()) {
            RingSnapshot table = new RingSnapshot(three, leaving, List.of());
            RingAgreement back = agreement(
                    null,
                    new PersistedTopology(
                            table,
                            phase,
                            new BitSet(),
                            new TreeMap<>(),
                            0,
                            false,
                            ClusterIdentity.NONE.predatingIds()));
            back.merge(new RingSnapshot(without, null, List.of()), 0, N2);
            assertEquals(phase != Phase.READY, topologyToPersist(back).incompleteBefore() > 0, phase.name());
        }
    }

    @Test
    void a_member_removed_after_a_change_in_which_it_stayed_hands_on_what_it_holds() {
        RingSnapshot table = new RingSnapshot(three, proposal(three, 4), List.of());
        RingAgreement back = agreement(
                null,
                new PersistedTopology(
                        table,
                        Phase.READY,
                        new BitSet(),
                        new TreeMap<>(),
                        0,
                        false,
                        ClusterIdentity.NONE.predatingIds()));
        Ring without = Claim.change(Claim.change(three, members(4)), members(4).subList(1, 4));
        back.merge(new RingSnapshot(without, null, List.of()), 0, N2);
        assertTrue(topologyToPersist(back).incompleteBefore() > 0);
    }

    @Test
    void a_wiped_node_decides_nothing_about_a_transition_that_it_may_have_locked() {
        RingAgreement wiped = firstOfAll();
        wiped.merge(new RingSnapshot(three, proposal(three, 4), List.of()), 0, N2);
        persist(wiped, topologyToPersist(wiped));
        for (ClusterCommand command : List.of(new ClusterCommand.Plan(), new ClusterCommand.Cancel())) {
            String refusal = wiped.administer(command, new TreeMap<>(), new TreeMap<>(), KnownStorage.NONE)
                    .refusal();
            assertTrue(refusal.contains("ask another member"), refusal);
        }
    }

    @Test
    void a_node_that_gives_up_its_own_ring_hands_on_what_it_was_given_in_the_last_moment() {
        RingAgreement first = firstOfAll();
        first.giveUpRing();
        assertTrue(topologyToPersist(first).incompleteBefore() > 0);
    }

    @Test
    void a_wiped_first_node_recognises_a_transition_that_it_had_proposed() {
        RingAgreement wiped = firstOfAll();
        Ring target = Claim.change(alone, members(3));
        Proposal own = new Proposal(1, N1, alone.version(), target, new TreeSet<>());
        wiped.merge(new RingSnapshot(alone, own, List.of()), 0, N2);
        assertTrue(
                topologyToPersist(wiped).incompleteBefore() > 0, "it proposed the transition and does not remember it");
    }

    @Test
    void a_new_first_node_marks_no_loss_when_others_join() {
        RingAgreement first = firstOfAll();
        first.membersChanged(descriptors(0));
        first.membersChanged(descriptors(1));
        first.merge(new RingSnapshot(alone, proposal(alone, 3), List.of()), 0, N2);
        assertEquals(0, topologyToPersist(first).incompleteBefore());
    }

    /** The descriptors of this node and of another that uses a ring of this version. */
    private static SortedMap<NodeId, MemberDescriptor> descriptors(long settled) {
        SortedMap<NodeId, MemberDescriptor> descriptors = new TreeMap<>();
        for (NodeId id : List.of(N1, N2)) {
            TransitionProgress progress = new TransitionProgress(id.equals(N1) ? 1 : settled, null, null, 0, 0, 0, 0);
            descriptors.put(
                    id,
                    new MemberDescriptor(
                            id,
                            1,
                            1,
                            MemberDescriptor.ServingState.IDLE,
                            "b",
                            "h",
                            "",
                            100,
                            true,
                            1,
                            "test",
                            0,
                            progress));
        }
        return descriptors;
    }

    @Test
    void a_wiped_only_member_can_return_into_its_first_transition() {
        RingAgreement wiped = agreement(null, null);
        wiped.merge(new RingSnapshot(alone, proposal(alone, 3), List.of()), 0, N2);
        persist(wiped, topologyToPersist(wiped));
        assertEquals(alone, wiped.topology().settled(), "there is no other member that could confirm the transition");
    }

    @Test
    void a_wiped_node_still_decides_nothing_about_the_transition_after_another_restart() {
        RingAgreement wiped = firstOfAll();
        wiped.merge(new RingSnapshot(three, proposal(three, 4), List.of()), 0, N2);
        byte[] disk = PersistedTopologyCodec.encode(topologyToPersist(wiped).topology());
        RingAgreement again = agreement(alone, PersistedTopologyCodec.decode(disk));
        String refusal = again.administer(
                        new ClusterCommand.Cancel(), new TreeMap<>(), new TreeMap<>(), KnownStorage.NONE)
                .refusal();
        assertTrue(refusal.contains("ask another member"), refusal);
    }

    @Test
    void a_wiped_node_ends_the_transition_if_the_other_member_is_gone() {
        RingAgreement wiped = firstOfAll();
        wiped.giveUpRing();
        persist(wiped, topologyToPersist(wiped));
        wiped.membersChanged(descriptors(1));
        wiped.merge(new RingSnapshot(alone, proposal(alone, 2), List.of()), 0, N2);
        persist(wiped, topologyToPersist(wiped));
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>(Map.of(N1, Liveness.UP, N2, Liveness.DOWN));

        String cancelled = wiped.administer(new ClusterCommand.Cancel(), descriptors(1), liveness, KnownStorage.NONE)
                .refusal();
        assertTrue(cancelled.contains("can't be cancelled any more"), cancelled);
        ClusterCommand remove = new ClusterCommand.Stage(StagedChange.Kind.REMOVE, N2, 0, null);
        assertEquals(
                "",
                wiped.administer(remove, descriptors(1), liveness, KnownStorage.NONE)
                        .refusal());
        ClusterCommandOutcome plan =
                wiped.administer(new ClusterCommand.Plan(), descriptors(1), liveness, KnownStorage.NONE);
        assertEquals("", plan.refusal());
        ClusterCommand commit =
                new ClusterCommand.Commit(Objects.requireNonNull(plan.plan()).id());
        assertEquals(
                "",
                wiped.administer(commit, descriptors(1), liveness, KnownStorage.NONE)
                        .refusal());
        persist(wiped, topologyToPersist(wiped));
        assertEquals(
                Set.of(N2), Objects.requireNonNull(wiped.topology().proposal()).excluded());
    }

    @Test
    void a_ring_that_is_still_being_written_does_not_confirm_the_one_in_use() {
        RingSnapshot inUse = new RingSnapshot(three, null, List.of());
        Ring without = Claim.change(three, members(3).subList(1, 3));
        Proposal removal = new Proposal(1, N2, three.version(), without, new TreeSet<>(List.of(N1)));

        assertTrue(isConfirmed(inUse, new RingSnapshot(three, proposal(three, 4), List.of()), true));
        assertFalse(isConfirmed(inUse, new RingSnapshot(three, proposal(three, 4), List.of()), false));
        assertFalse(isConfirmed(inUse, new RingSnapshot(without, null, List.of()), true));
        assertFalse(isConfirmed(inUse, new RingSnapshot(three, removal, List.of()), true));
    }

    private static boolean isConfirmed(RingSnapshot inUse, RingSnapshot theirs, boolean isMerged) {
        RingAgreement member = restarted(inUse, null);
        if (isMerged) {
            member.merge(theirs, 0, N2);
        }
        return member.isConfirmedBy(RingGossip.hash(theirs));
    }

    private static RingAgreement restarted(RingSnapshot table, @Nullable Phase phase) {
        return agreement(
                null,
                new PersistedTopology(
                        table, phase, new BitSet(), new TreeMap<>(), 0, false, ClusterIdentity.NONE.predatingIds()));
    }

    @Test
    void a_phase_is_published_only_once_it_is_on_the_disk() {
        RingAgreement member = restarted(new RingSnapshot(three, proposal(three, 4), List.of()), null);

        member.handle(new ControlEvent.LoopCaughtUp(0, member.topology().epoch()), NOW);
        assertThat(member.progress(NOW).phase()).isNull();

        persist(member, topologyToPersist(member));
        assertEquals(Phase.PREPARED, member.progress(NOW).phase());
    }

    @Test
    void a_node_does_not_start_with_a_ring_of_other_partitions_than_its_files() {
        RingSnapshot other = new RingSnapshot(Claim.first(8, 3, members(3)), null, List.of());

        assertThatIllegalArgumentException().isThrownBy(() -> restarted(other, null));
    }
}
