package dev.gramme.protocol.controlplane.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.ControlSettings;
import dev.gramme.protocol.controlplane.RingAgreement;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.controlplane.transition.PersistedTopologyCodec;
import dev.gramme.protocol.controlplane.version.VersionSettings;
import dev.gramme.protocol.membership.CompatibilityCheck;
import dev.gramme.protocol.membership.Timings;
import dev.gramme.protocol.message.Message.StorageReport;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import dev.gramme.protocol.replica.DiskReserve;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterAdminTest {
    /** The bytes that nodes outside the ring store. */
    private long bytesOfOthers;

    private static final Now NOW = new Now(1, 1);
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N4 = new NodeId("n4");
    private static final NodeId N5 = new NodeId("n5");
    private static final NodeId N6 = new NodeId("n6");

    private final TreeMap<NodeId, MemberDescriptor> descriptors = new TreeMap<>();
    private final TreeMap<NodeId, Liveness> liveness = new TreeMap<>();
    private Catalogue buckets = Catalogue.EMPTY;
    private final Ring first;
    private final RingAgreement agreement;

    ClusterAdminTest() {
        List<RingMember> members = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            NodeId id = new NodeId("n" + i);
            members.add(new RingMember(id, "zone-" + i % 3, 100));
            up(id, "zone-" + i % 3, 100);
        }
        first = Claim.first(64, 3, members);
        agreement = agreement(null);
        agreement.memberAnswered();
        carryOut();
    }

    private RingAgreement agreement(@Nullable PersistedTopology persisted) {
        return new RingAgreement(
                new ControlSettings(
                        N1,
                        1,
                        "test",
                        64,
                        3,
                        "zone-1",
                        100,
                        "b",
                        "h",
                        "test",
                        1,
                        Timings.DEFAULT,
                        first,
                        new TreeMap<>(),
                        false,
                        VersionSettings.THIS_RELEASE),
                persisted,
                () -> buckets);
    }

    private void up(NodeId id, String zone, int weight) {
        publishes(id, zone, weight, TransitionProgress.NONE);
        liveness.put(id, Liveness.UP);
    }

    private void publishes(NodeId id, String zone, int weight, TransitionProgress progress) {
        descriptors.put(
                id,
                new MemberDescriptor(
                        id,
                        1,
                        1,
                        MemberDescriptor.ServingState.SERVING,
                        "b",
                        "h",
                        zone,
                        weight,
                        true,
                        MessageCodec.FORMAT,
                        "test",
                        id.compareTo(N4) > 0 ? bytesOfOthers : 48_000,
                        progress));
    }

    private void down(NodeId id) {
        liveness.put(id, Liveness.DOWN);
    }

    /** Every write to the disk succeeds, and every data plane catches up. */
    private void carryOut() {
        agreement.handle(new ControlEvent.LoopCaughtUp(0, agreement.topology().epoch()), NOW);
        for (ControlEffect.PersistTopology keep = topologyToPersist(agreement);
                keep != null;
                keep = topologyToPersist(agreement)) {
            agreement.handle(new ControlEvent.TopologyPersisted(keep.sequence(), ""), NOW);
            agreement.handle(
                    new ControlEvent.LoopCaughtUp(0, agreement.topology().epoch()), NOW);
        }
    }

    private static ControlEffect.@Nullable PersistTopology topologyToPersist(RingAgreement agreement) {
        ControlEffect.PersistTopology keep = null;
        for (ControlEffect effect : agreement.effects()) {
            keep = effect instanceof ControlEffect.PersistTopology found ? found : keep;
        }
        return keep;
    }

    private static ControlEffect.PersistTopology requireTopologyToPersist(RingAgreement agreement) {
        ControlEffect.PersistTopology keep = topologyToPersist(agreement);
        if (keep == null) {
            throw new AssertionError("there is no topology to store");
        }
        return keep;
    }

    private ClusterCommandOutcome ask(ClusterCommand command) {
        SortedMap<NodeId, StorageReport> reports = new TreeMap<>();
        descriptors.keySet().forEach(id -> reports.put(id, StorageReport.UNKNOWN));
        ClusterCommandOutcome answer =
                agreement.administer(command, descriptors, liveness, new KnownStorage(reports, new TreeMap<>()));
        agreement.membersChanged(descriptors);
        carryOut();
        return answer;
    }

    private String stage(StagedChange.Kind kind, NodeId node, int weight, @Nullable NodeId successor) {
        return ask(new ClusterCommand.Stage(kind, node, weight, successor)).refusal();
    }

    private RingPlan plan() {
        ClusterCommandOutcome answer = ask(new ClusterCommand.Plan());
        RingPlan plan = answer.plan();
        if (plan == null) {
            throw new AssertionError(answer.refusal());
        }
        return plan;
    }

    private RingPlan commit() {
        RingPlan plan = plan();
        assertEquals("", ask(new ClusterCommand.Commit(plan.id())).refusal());
        return plan;
    }

    private Proposal proposal() {
        Proposal proposal = agreement.topology().proposal();
        if (proposal == null) {
            throw new AssertionError("no change is in progress");
        }
        return proposal;
    }

    private void allPublish(Phase phase, NodeId... but) {
        for (NodeId node : agreement.topology().requiredMembers()) {
            if (!List.of(but).contains(node) && !node.equals(N1)) {
                publishes(
                        node,
                        "zone-1",
                        100,
                        new TransitionProgress(1, proposal().id(), phase, 0, 0, 0, 0));
            }
        }
        agreement.membersChanged(descriptors);
        carryOut();
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), "'" + part + "' is not in: " + text);
        }
    }

    @Test
    void a_followed_size_commits_nothing_that_an_operator_has_staged() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));

        assertEquals("", followLeaveOfN4(1_000_000));

        Ring target = agreement.topology().latest();
        assertThat(target.members().values()).hasSize(3).allMatch(member -> member.weight() == 100);
        assertThat(followLeaveOfN4(1_000_000)).contains("another change");
    }

    @Test
    void a_followed_size_is_refused_if_it_would_fill_a_disk() {
        assertThat(followLeaveOfN4(33_000)).contains("n1 would receive", "Enlarge its disk");
        assertThat(agreement.topology().target()).isNull();
    }

    @Test
    void a_plan_warns_of_each_receiver_whose_free_space_is_only_its_reserve() {
        stage(StagedChange.Kind.LEAVE, N4, 0, null);
        RingPlan plan = Objects.requireNonNull(ask(new ClusterCommand.Plan()).plan());

        // n3 has not reported, and n4 receives nothing.
        assertThat(PlanSpace.warnings(plan, Map.of(N1, DiskReserve.BASE_BYTES, N2, 1L << 30, N4, 0L)))
                .singleElement()
                .asString()
                .contains("n1 would receive", "room for only 0", "enlarge");
    }

    private String followLeaveOfN4(long bytesAboveReserve) {
        SortedMap<NodeId, Long> free = new TreeMap<>();
        descriptors.keySet().forEach(id -> free.put(id, DiskReserve.BASE_BYTES + bytesAboveReserve));
        StagedChange leave = new StagedChange(N4, 0, 1, StagedChange.Kind.LEAVE, 0, null);
        return ask(new ClusterCommand.Follow(1, List.of(leave), free)).refusal();
    }

    @Test
    void a_join_is_planned_with_shares_moves_and_bytes() {
        up(N5, "zone-2", 100);
        assertEquals("", stage(StagedChange.Kind.JOIN, N5, 0, null));
        RingPlan plan = plan();
        RingPlan.Share joiningNode = plan.shares().get(4);
        assertEquals(0, joiningNode.before());
        assertEquals(joiningNode.after(), joiningNode.gains());
        assertEquals(plan.after().ownedPartitions(N5), joiningNode.after());
        assertEquals(2, plan.after().version());
        assertTrue(plan.moves() >= plan.leastMoves() && plan.leastMoves() > 0, plan.moves() + " moves");
        // Four members with 48 of the 192 places each hold 48,000 bytes each.
        assertEquals(1_000L * plan.moves(), plan.bytesToMove());
        assertNull(agreement.topology().proposal());
    }

    @Test
    void a_commit_starts_what_was_shown_and_nothing_else() {
        assertContains(ask(new ClusterCommand.Plan()).refusal(), "nothing is staged", "gramme cluster join");
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        RingPlan shown = plan();
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 50, null));
        assertContains(ask(new ClusterCommand.Commit(shown.id())).refusal(), "stale plan", "gramme cluster plan");
        assertNull(agreement.topology().proposal());
        RingPlan committed = commit();
        assertEquals(committed.after(), proposal().target());
        assertContains(ask(new ClusterCommand.Commit(committed.id())).refusal(), "already in progress");
        assertEquals(proposal(), agreement.table().proposal());
    }

    @Test
    void a_second_commit_includes_the_first_and_replaces_it() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        commit();
        Proposal one = proposal();
        up(N5, "zone-2", 100);
        assertEquals("", stage(StagedChange.Kind.JOIN, N5, 0, null));
        RingPlan second = commit();
        assertEquals(2, second.changes().size());
        assertEquals(200, second.after().members().get(N2).weight());
        assertTrue(proposal().supersedes(one));
    }

    @Test
    void a_proposer_whose_disk_was_rolled_back_agrees_with_those_who_have_its_forgotten_proposal() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        commit();
        RingAgreement rolledBack = agreement(null);
        rolledBack.memberAnswered();
        rolledBack.administer(
                new ClusterCommand.Stage(StagedChange.Kind.LEAVE, N4, 0, null),
                descriptors,
                liveness,
                KnownStorage.NONE);
        RingPlan plan = Objects.requireNonNull(rolledBack
                .administer(new ClusterCommand.Plan(), descriptors, liveness, KnownStorage.NONE)
                .plan());
        rolledBack.administer(new ClusterCommand.Commit(plan.id()), descriptors, liveness, KnownStorage.NONE);
        Proposal second = Objects.requireNonNull(rolledBack.newestTopology().proposal());
        assertEquals(plan.after(), second.target());

        rolledBack.merge(agreement.table(), 0, N2);
        agreement.merge(new RingSnapshot(first, second, List.of()), 0, N2);

        assertEquals(
                agreement.newestTopology().proposal(),
                rolledBack.newestTopology().proposal());
    }

    @Test
    void a_change_is_shown_with_the_next_number_after_that_of_an_older_version() {
        agreement.merge(
                new RingSnapshot(first, new Proposal(2, N2, first.version(), null, new TreeSet<>()), List.of()), 0, N2);
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        commit();
        assertEquals(3, proposal().number());
    }

    @Test
    void a_leave_is_refused_if_fewer_than_n_would_be_left() {
        assertEquals("", stage(StagedChange.Kind.LEAVE, N4, 0, null));
        assertContains(stage(StagedChange.Kind.LEAVE, N2, 0, null), "n2 can't leave: 2 members would be left", "N = 3");
        up(N5, "zone-1", 100);
        assertEquals("", stage(StagedChange.Kind.JOIN, N5, 0, null));
        assertEquals("", stage(StagedChange.Kind.LEAVE, N2, 0, null));
        assertEquals(3, plan().after().members().size());
    }

    @Test
    void a_leave_does_not_count_on_a_joining_node_that_is_down() {
        assertEquals("", stage(StagedChange.Kind.LEAVE, N4, 0, null));
        up(N5, "zone-1", 100);
        assertEquals("", stage(StagedChange.Kind.JOIN, N5, 0, null));
        assertEquals("", stage(StagedChange.Kind.LEAVE, N2, 0, null));
        RingPlan shown = plan();
        down(N5);
        assertContains(ask(new ClusterCommand.Commit(shown.id())).refusal(), "can't leave: 2 members would be left");
        assertContains(stage(StagedChange.Kind.LEAVE, N2, 0, null), "n2 can't leave: 2 members would be left", "N = 3");
        assertNull(agreement.topology().proposal());
    }

    @Test
    void a_live_member_can_be_neither_removed_nor_replaced() {
        up(N5, "zone-1", 100);
        assertContains(stage(StagedChange.Kind.REMOVE, N2, 0, null), "n2 is alive", "gramme cluster leave n2");
        assertContains(stage(StagedChange.Kind.REPLACE, N2, 0, N5), "n2 is alive", "let n5 join and n2 leave");
        down(N2);
        assertEquals("", stage(StagedChange.Kind.REMOVE, N2, 0, null));
        RingPlan plan = plan();
        assertEquals(new TreeSet<>(List.of(N2)), plan.excluded());
        assertContains(plan.warnings().toString(), "n2 is removed permanently");
        liveness.put(N2, Liveness.UP);
        assertContains(ask(new ClusterCommand.Commit(plan.id())).refusal(), "n2 is alive", "gramme cluster cancel");
        assertNull(agreement.topology().proposal());
    }

    @Test
    void a_successor_takes_exactly_the_places_of_the_removed_member() {
        down(N4);
        assertContains(stage(StagedChange.Kind.REPLACE, N4, 0, N2), "n2 is in the ring already");
        assertContains(stage(StagedChange.Kind.REPLACE, N4, 0, N4), "n4 is in the ring already");
        assertContains(stage(StagedChange.Kind.REPLACE, N4, 0, null), "no successor for n4 was named");
        assertContains(stage(StagedChange.Kind.REPLACE, N4, 0, N6), "n6 is not known here", "--seeds");
        assertContains(stage(StagedChange.Kind.REPLACE, N6, 0, N5), "n6 is not in ring 1");
        up(N5, "zone-1", 300);
        assertEquals("", stage(StagedChange.Kind.JOIN, N5, 0, null));
        assertEquals("", stage(StagedChange.Kind.REPLACE, N4, 0, N5));
        RingPlan plan = plan();
        for (int p = 0; p < 64; p++) {
            List<NodeId> before = first.owners(p);
            List<NodeId> expected =
                    before.stream().map(id -> id.equals(N4) ? N5 : id).toList();
            assertEquals(expected, plan.after().owners(p));
        }
        assertEquals(100, plan.after().members().get(N5).weight());
        assertEquals(plan.leastMoves(), plan.moves());
        assertEquals(1, plan.changes().size());
    }

    @Test
    void a_successor_in_another_zone_causes_a_warning() {
        down(N4);
        up(N5, "zone-2", 100);
        assertEquals("", stage(StagedChange.Kind.REPLACE, N4, 0, N5));
        assertContains(plan().warnings().toString(), "in fewer zones than the 3 that are possible");
    }

    @Test
    void invalid_changes_are_refused_with_advice() {
        assertContains(stage(StagedChange.Kind.WEIGHT, N2, 0, null), "the weight of n2 must be 1 to 1000");
        assertContains(stage(StagedChange.Kind.WEIGHT, N2, 1_001, null), "must be 1 to 1000", "not 1001");
        assertContains(stage(StagedChange.Kind.WEIGHT, N6, 100, null), "n6 is not in ring 1", "[n1, n2, n3, n4]");
        assertContains(stage(StagedChange.Kind.LEAVE, N6, 0, null), "n6 is not in ring 1");
        assertContains(stage(StagedChange.Kind.JOIN, N2, 0, null), "n2 is in the ring already");
        up(N5, "a zone\nof two lines", 100);
        assertContains(stage(StagedChange.Kind.JOIN, N5, 0, null), "the zone of n5");
        up(N6, "zone-1", 0);
        assertContains(stage(StagedChange.Kind.JOIN, N6, 0, null), "the weight of n6 must be 1 to 1000");
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 100, null));
        assertContains(ask(new ClusterCommand.Plan()).refusal(), "nothing would change");
        assertContains(ask(new ClusterCommand.Join(List.of())).refusal(), "n1 is in a cluster");
    }

    @Test
    void a_cancel_forgets_staged_changes_and_withdraws_the_transition() {
        assertContains(ask(new ClusterCommand.Cancel()).refusal(), "nothing to cancel");
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        assertEquals("", ask(new ClusterCommand.Cancel()).refusal());
        assertContains(ask(new ClusterCommand.Plan()).refusal(), "nothing is staged");
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        commit();
        Proposal one = proposal();
        assertEquals("", ask(new ClusterCommand.Cancel()).refusal());
        assertNull(agreement.topology().proposal());
        Proposal withdrawal = agreement.table().proposal();
        assertTrue(withdrawal != null && withdrawal.isWithdrawal() && withdrawal.compareTo(one) > 0);
    }

    @Test
    void a_locked_transition_can_only_exclude_dead_members() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 130, null));
        commit();
        allPublish(Phase.PREPARED);
        for (int p = 0; p < 64; p++) {
            agreement.handle(new ControlEvent.PartitionReceived(proposal().id(), p, 1, 1), NOW);
        }
        carryOut();
        allPublish(Phase.RECEIVED);
        assertEquals(Phase.LOCKED, agreement.topology().phase());
        Proposal locked = proposal();
        assertContains(ask(new ClusterCommand.Cancel()).refusal(), "about to complete");
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 300, null));
        String whileAllAreUp = ask(new ClusterCommand.Plan()).refusal();
        assertContains(whileAllAreUp, "about to complete");
        assertFalse(whileAllAreUp.contains("remove"), whileAllAreUp);
        allPublish(Phase.LOCKED, N4);
        assertEquals(Phase.LOCKED, agreement.topology().phase());
        down(N4);
        assertContains(waitingFor(), "n4 (down)", "gramme cluster remove --force n4");
        assertContains(ask(new ClusterCommand.Plan()).refusal(), "If n4 is permanently gone", "remove --force n4");
        assertEquals("", stage(StagedChange.Kind.REMOVE, N4, 0, null));
        assertContains(commit().warnings().toString(), "completes without waiting for [n4]", "n4 is still in ring 2");
        assertTrue(proposal().isSameChange(locked));
        assertNotEquals(locked.id(), proposal().id());
        assertEquals(Phase.LOCKED, agreement.topology().phase());
        allPublish(Phase.LOCKED, N4);
        assertEquals(Phase.READY, agreement.topology().phase());
        allPublish(Phase.READY, N4);
        assertEquals(2, agreement.topology().settled().version());
        assertEquals(locked.target(), agreement.topology().settled());
    }

    @Test
    void a_change_that_only_another_member_has_locked_is_neither_cancelled_nor_replaced() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        commit();
        Proposal locked = proposal();
        publishesPhase(N4, locked.id(), Phase.LOCKED);
        assertEquals(Phase.PREPARED, agreement.topology().phase());

        assertContains(ask(new ClusterCommand.Cancel()).refusal(), "about to complete");
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 300, null));
        assertContains(ask(new ClusterCommand.Plan()).refusal(), "about to complete");
        assertEquals(locked, proposal());

        publishesPhase(N4, locked.id(), Phase.RECEIVED);
        assertEquals("", ask(new ClusterCommand.Cancel()).refusal());
    }

    @Test
    void nothing_is_committed_while_another_member_has_locked_an_unknown_change() {
        Proposal.Id unknown = new Proposal.Id(1, N4, 7);
        publishesPhase(N4, unknown, Phase.LOCKED);
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));

        assertContains(ask(new ClusterCommand.Commit(plan().id())).refusal(), "n4 has locked a change");
        assertNull(agreement.table().proposal());

        publishesPhase(N4, unknown, Phase.RECEIVED);
        commit();
    }

    @Test
    void a_change_is_not_cancelled_while_another_member_has_locked_a_higher_one() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        commit();
        Proposal lower = proposal();
        publishesPhase(N4, new Proposal.Id(lower.number(), N4, 7), Phase.LOCKED);

        assertContains(ask(new ClusterCommand.Cancel()).refusal(), "n4 has locked a change");
        assertEquals(lower, agreement.table().proposal());
    }

    private void publishesPhase(NodeId node, Proposal.Id proposal, Phase phase) {
        publishes(node, "zone-1", 100, new TransitionProgress(1, proposal, phase, 0, 0, 0, 0));
    }

    private String waitingFor() {
        return agreement.status(descriptors, liveness, NOW).waitingFor().toString();
    }

    @Test
    void the_status_shows_what_the_transition_waits_for() {
        up(N5, "zone-2", 100);
        assertEquals("", stage(StagedChange.Kind.JOIN, N5, 0, null));
        commit();
        assertContains(waitingFor(), "n5 has not acknowledged ring 2 yet");
        down(N5);
        assertContains(
                waitingFor(), "n5 (down) has not acknowledged ring 2: bring it back, or run `gramme cluster cancel`");
        liveness.put(N5, Liveness.UP);
        allPublish(Phase.PREPARED);
        publishes(N5, "zone-2", 100, new TransitionProgress(1, proposal().id(), Phase.PREPARED, 77, 40, 0, 0));
        agreement.membersChanged(descriptors);
        carryOut();
        assertContains(waitingFor(), "transfers: n5 has 40 of 77 partitions");
    }

    @Test
    void the_bytes_of_a_received_partition_are_reported_without_waiting_for_a_sample() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N1, 200, null));
        commit();
        assertEquals(0, agreement.progress(NOW).receivedBytes());

        agreement.handle(new ControlEvent.TransferProgressed(proposal().id(), 10, 500), NOW);
        assertEquals(0, agreement.progress(NOW).receivedBytes(), "a page alone causes no gossip");
        agreement.handle(new ControlEvent.PartitionReceived(proposal().id(), 10, 5, 500), NOW);

        assertEquals(500, agreement.progress(NOW).receivedBytes());
    }

    @Test
    void the_status_names_members_that_cannot_send_partitions() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N1, 200, null));
        commit();
        for (int partition = 10; partition < 20; partition++) {
            agreement.handle(
                    new ControlEvent.TransferRefused(proposal().id(), partition, N2, ReplicaStatus.STORAGE_BROKEN),
                    NOW);
        }
        agreement.handle(
                new ControlEvent.TransferRefused(new Proposal.Id(99, N4, 1), 30, N4, ReplicaStatus.STORAGE_BROKEN),
                NOW);
        agreement.handle(new ControlEvent.TransferProgressed(proposal().id(), 10, 5), NOW);
        agreement.handle(new ControlEvent.PartitionReceived(proposal().id(), 11, 5, 5), NOW);
        assertContains(
                waitingFor(),
                "n2 can't read its store of partitions [12, 13, 14, 15, 16, 17, 18, 19],",
                "repair its disk");
        for (int partition = 20; partition < 23; partition++) {
            agreement.handle(
                    new ControlEvent.TransferRefused(proposal().id(), partition, N2, ReplicaStatus.STORAGE_BROKEN),
                    NOW);
        }
        assertContains(waitingFor(), "[12, 13, 14, 15, 16, 17, 18, 19] and 3 more");
        agreement.handle(new ControlEvent.TransferRefused(proposal().id(), 12, N4, ReplicaStatus.INCOMPLETE), NOW);
        assertContains(waitingFor(), "n4 may have lost some of partitions [12],", "room on its disk");
        assertEquals(
                "",
                agreement
                        .administer(new ClusterCommand.Cancel(), descriptors, liveness, KnownStorage.NONE)
                        .refusal());
        assertEquals("[]", waitingFor());
    }

    @Test
    void a_partition_that_arrives_for_an_earlier_change_does_not_hide_a_refusal() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N1, 200, null));
        commit();
        agreement.handle(new ControlEvent.TransferRefused(proposal().id(), 10, N2, ReplicaStatus.STORAGE_BROKEN), NOW);

        agreement.handle(new ControlEvent.PartitionReceived(new Proposal.Id(99, N4, 1), 10, 5, 5), NOW);

        assertContains(waitingFor(), "n2 can't read its store of partitions [10],");
    }

    @Test
    void a_failed_write_holds_the_phase_back_and_is_repeated() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        RingPlan plan = plan();
        agreement.administer(new ClusterCommand.Commit(plan.id()), descriptors, liveness, KnownStorage.NONE);
        ControlEffect.PersistTopology keep = requireTopologyToPersist(agreement);
        agreement.handle(new ControlEvent.TopologyPersisted(keep.sequence(), "the disk is full"), NOW);
        assertNull(topologyToPersist(agreement));
        assertNull(agreement.progress(NOW).proposal());
        assertNull(agreement.table().proposal());
        assertContains(waitingFor(), "this node can't store the ring on its disk", "the disk is full");
        Now later = new Now(2_000_000_000L, 2_000);
        agreement.progress(later);
        ControlEffect.PersistTopology again = requireTopologyToPersist(agreement);
        assertTrue(again.sequence() > keep.sequence());
        agreement.handle(new ControlEvent.TopologyPersisted(again.sequence(), ""), later);
        assertEquals(proposal().id(), agreement.progress(later).proposal());
    }

    @Test
    void a_restarted_node_continues_in_its_phase() {
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        commit();
        allPublish(Phase.PREPARED);
        PersistedTopology persisted = new PersistedTopology(
                agreement.table(),
                Phase.PREPARED,
                agreement.topology().received(),
                new TreeMap<>(),
                agreement.lineage(),
                false,
                ClusterIdentity.NONE.predatingIds());
        RingAgreement again = agreement(PersistedTopologyCodec.decode(PersistedTopologyCodec.encode(persisted)));
        assertEquals(Phase.PREPARED, again.progress(NOW).phase());
        assertEquals(proposal().id(), again.progress(NOW).proposal());
        assertNull(topologyToPersist(again));
    }

    @Test
    void a_node_that_still_holds_data_joins_when_it_has_handed_that_on() {
        bytesOfOthers = 5;
        up(N5, "zone-2", 100);
        assertContains(stage(StagedChange.Kind.JOIN, N5, 0, null), "n5 still holds data");
        bytesOfOthers = 0;
        up(N5, "zone-2", 100);
        assertEquals("", stage(StagedChange.Kind.JOIN, N5, 0, null));
        commit();
        bytesOfOthers = 5;
        up(N5, "zone-2", 100);
        assertEquals("", stage(StagedChange.Kind.WEIGHT, N2, 200, null));
        assertEquals(2, commit().changes().size(), "it holds what it has received in this change");
    }

    @Test
    void one_plan_lowers_n_lets_members_leave_and_changes_a_zone() {
        stage(StagedChange.Kind.LEAVE, N4, 0, null);
        assertContains(stage(StagedChange.Kind.LEAVE, N2, 0, null), "fewer than N = 3", "gramme cluster replicas");
        ask(ClusterCommand.Stage.replicas(2));
        assertEquals("", stage(StagedChange.Kind.LEAVE, N2, 0, null));
        ask(ClusterCommand.Stage.zone(N1, "rome"));

        RingPlan plan = commit();

        assertEquals(2, plan.after().replicas());
        assertEquals("rome", plan.after().zoneOf(N1));
        assertContains(
                plan.warnings().toString(),
                "N falls from 3 to 2",
                "n1 will be in zone rome, but was started in zone zone-1");
        assertEquals(plan.after(), proposal().target());
    }

    @Test
    void a_plan_lists_chosen_quorums_and_is_refused_while_one_exceeds_n() {
        buckets = Catalogue.EMPTY.with(BucketProperties.builder("accounts")
                .policy(ConflictPolicy.STRONG)
                .quorums(2, 2)
                .time(1)
                .build());
        ask(ClusterCommand.Stage.replicas(1));
        assertContains(plan().warnings().toString(), "N is only 1 although the ring has 4 members");

        buckets = buckets.with(
                BucketProperties.builder("carts").quorums(1, 3).time(1).build());
        assertContains(ask(new ClusterCommand.Plan()).refusal(), "bucket carts (w=3)", "--w 0");

        ask(ClusterCommand.Stage.replicas(6));
        assertContains(
                plan().warnings().toString(),
                "bucket carts (r=1, w=3) were set explicitly",
                "4 owners instead of N = 6");
    }

    @Test
    void a_node_with_another_n_is_accepted_because_it_takes_n_from_the_ring() {
        assertEquals(
                Optional.empty(),
                CompatibilityCheck.rejectionOfReplicas(2, descriptors.get(N2), agreement.table(), true));
    }

    @Test
    void a_forced_removal_settles_only_when_every_other_member_reports_the_last_phase() {
        down(N2);
        assertEquals("", stage(StagedChange.Kind.REMOVE, N2, 0, null));
        commit();
        Proposal.Id removal = proposal().id();
        allPublish(Phase.PREPARED);
        for (int p = 0; p < 64; p++) {
            agreement.handle(new ControlEvent.PartitionReceived(removal, p, 1, 1), NOW);
        }
        allPublish(Phase.LOCKED);
        allPublish(Phase.READY, N4);
        assertEquals(first, agreement.topology().settled());

        allPublish(Phase.READY);
        assertEquals(2, agreement.topology().settled().version());
    }
}
