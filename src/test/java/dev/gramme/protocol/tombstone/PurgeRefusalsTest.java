package dev.gramme.protocol.tombstone;

import static dev.gramme.protocol.tombstone.PurgeFixture.FOUR_MEMBERS;
import static dev.gramme.protocol.tombstone.PurgeFixture.KEY;
import static dev.gramme.protocol.tombstone.PurgeFixture.P;
import static dev.gramme.protocol.tombstone.PurgeFixture.RING;
import static dev.gramme.protocol.tombstone.PurgeFixture.nonOwner;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of {@code tombstone.model} by which a member withholds a confirmation, a promise or a purge. */
class PurgeRefusalsTest {
    private static final List<KeyDigest> KEYS = List.of(new KeyDigest(KEY, 3));
    private static final PurgeFence FENCE = PurgeFence.of(9);
    private static final NodeId LEADER = FOUR_MEMBERS.owners(P).getFirst();
    private static final NodeId OWNER = FOUR_MEMBERS.owners(P).getLast();

    private final PurgeFixture fixture = new PurgeFixture();
    private final RecordingPurgeStore store = fixture.store;
    private PurgeFixture.Node member = start(OWNER);
    private PurgeFence lastPurge = PurgeFence.NONE;
    private long bootId;

    enum Obstacle {
        HINT,
        FULL_DISK,
        RESTART,
        LOSS,
        MISSED_PURGE,
        RING_CHANGE,
        UNKNOWN_NODE,
        HIGHER_FENCE
    }

    @Test
    void an_owner_confirms_only_keys_that_it_could_purge_itself() {
        assertThat(confirm().keys()).containsExactly(0);
        store.isPurgeable = false;
        assertThat(confirm().keys()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"LOSS", "RING_CHANGE", "UNKNOWN_NODE"})
    void an_obstacle_prevents_the_confirmation(Obstacle obstacle) {
        cause(obstacle);
        assertThat(confirm().status()).isNotEqualTo(ReplicaStatus.OK);
    }

    @ParameterizedTest
    @EnumSource
    void an_obstacle_after_the_confirmation_prevents_the_promise(Obstacle obstacle) {
        confirm();
        cause(obstacle);
        raise();

        assertThat(store.logEntries).isEmpty();
        assertThat(store.sent).doesNotContain(done(false));
    }

    @ParameterizedTest
    @EnumSource(names = {"FULL_DISK", "RING_CHANGE", "UNKNOWN_NODE"})
    void an_obstacle_after_the_promise_prevents_the_purge(Obstacle obstacle) {
        promise();
        cause(obstacle);
        commit();

        assertThat(member.fences.purgedFence(P)).isEqualTo(PurgeFence.NONE);
        assertThat(store.sent).doesNotContain(done(true));
    }

    @Test
    void a_former_owner_promises_only_when_it_has_dropped_its_replica() {
        member = start(nonOwner());
        store.holds = true;
        raise();
        assertThat(store.logEntries).isEmpty();

        store.holds = false;
        raise();
        assertThat(store.logEntries).hasSize(1);
    }

    @Test
    void a_promise_holds_at_once_but_is_reported_only_when_it_is_durable() {
        confirm();
        raise();
        assertThat(member.fences.minimumHintFence(P)).isEqualTo(FENCE);
        raise();
        assertThat(store.sent).doesNotContain(done(false));
        assertThat(store.logEntries).hasSize(1);

        member.lastWriteFinished();
        raise();
        assertThat(store.sent).endsWith(done(false), done(false));
    }

    @Test
    void a_purge_is_written_once_and_reported_only_when_it_is_durable() {
        promise();
        commit();
        commit();
        assertThat(store.sent).doesNotContain(done(true));

        member.lastWriteFinished();
        commit();
        assertThat(store.sent).endsWith(done(true), done(true));
        assertThat(store.logEntries).containsOnlyOnce(List.of(new Mutation.Purge(P, FENCE, KEYS)));
    }

    @Test
    void an_owner_that_has_forgotten_its_promise_has_missed_the_purge() {
        commit();

        assertThat(store.logEntries).isEmpty();
        assertThat(member.fences.missedPurges()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void only_a_node_that_is_no_owner_adopts_a_fence_unasked(boolean isOwner) {
        member = start(isOwner ? OWNER : nonOwner());
        member.fences.observe(P, FENCE, PurgeFence.NONE);

        assertThat(member.fences.fence(P)).isEqualTo(isOwner ? PurgeFence.NONE : FENCE);
    }

    @Test
    void a_node_that_gains_the_partition_forgets_a_fence_that_it_has_not_promised() {
        member = start(nonOwner());
        member.fences.observe(P, FENCE, PurgeFence.NONE);
        cause(Obstacle.RING_CHANGE);

        assertThat(member.fences.fence(P)).isEqualTo(PurgeFence.NONE);
    }

    @Test
    void an_owner_tells_its_fences_only_to_a_node_that_knows_the_same_ring() {
        member.purge.handle(LEADER, new PurgeRequest.Ask(1, P, RING.hash(), List.of()), member.event());

        assertThat(store.sent).last().extracting("status").isEqualTo(ReplicaStatus.NOT_OWNER);
    }

    @Test
    void nothing_is_quarantined_until_the_partition_is_marked_as_incomplete() {
        store.holds = true;
        store.canMarkIncomplete = false;
        member.hearsOfPurge(FENCE);
        assertThat(store.logEntries).isEmpty();

        store.canMarkIncomplete = true;
        member.retry();
        assertThat(store.logEntries.getLast()).contains(new Mutation.QuarantinePartition(P, FENCE));
    }

    @Test
    void a_witness_tells_how_much_it_knows_of_a_purge() {
        assertThat(purgeStatus()).isEqualTo(PurgeReply.Knowledge.NONE);
        store.holds = true;
        assertThat(purgeStatus()).isEqualTo(PurgeReply.Knowledge.MISSED);
        promise();
        assertThat(purgeStatus()).isEqualTo(PurgeReply.Knowledge.PROMISED);
        commit();
        assertThat(purgeStatus()).isEqualTo(PurgeReply.Knowledge.CARRIED_OUT);
    }

    @Test
    void purge_statuses_about_an_earlier_purge_do_not_confirm_a_later_one() {
        store.holds = true;
        List<Long> inquiries = new ArrayList<>();
        for (PurgeFence fence : List.of(PurgeFence.of(5), FENCE)) {
            member.fences.observe(P, PurgeFence.NONE, fence);
            member.purge.eventEnded(member.event());
            inquiries.add(((PurgeRequest.Inquiry) store.sent.getLast()).id());
        }
        FOUR_MEMBERS
                .owners(P)
                .forEach(owner -> member.purge.replied(
                        owner,
                        new PurgeReply.PurgeStatus(inquiries.getFirst(), PurgeReply.Knowledge.CARRIED_OUT),
                        member.event()));
        member.purge.eventEnded(member.event());

        assertThat(store.logEntries).isEmpty();
    }

    @Test
    void an_empty_owner_that_has_missed_a_purge_becomes_incomplete_and_takes_its_fence_without_witnesses() {
        member.down.addAll(FOUR_MEMBERS.memberIds());
        member.hearsOfPurge(FENCE);

        assertThat(store.timesMarkedIncomplete).isOne();
        assertThat(member.fences.purgedFence(P)).isEqualTo(FENCE);
    }

    @Test
    void a_node_that_is_no_owner_is_no_second_witness_against_a_purge() {
        store.keepsHints = true;
        member = start(nonOwner());
        member.knowledge.put(OWNER, PurgeReply.Knowledge.MISSED);
        member.hearsOfPurge(FENCE);

        assertThat(store.logEntries.getLast())
                .hasExactlyElementsOfTypes(Mutation.DropHint.class, Mutation.PromiseFence.class);
    }

    /** A joining node would take the answer for the owners' fence, and accept values that were deleted and purged. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void only_an_owner_tells_the_fence_of_the_last_purge_even_if_it_has_lost_data(boolean isOwner) {
        promise();
        commit();
        member = start(isOwner ? OWNER : nonOwner());
        cause(Obstacle.LOSS);

        member.purge.handle(LEADER, new PurgeRequest.Ask(1, P, FOUR_MEMBERS.hash(), List.of()), member.event());

        PurgeReply.Keys reply = (PurgeReply.Keys) store.sent.getLast();
        assertThat(reply.status()).isEqualTo(isOwner ? ReplicaStatus.OK : ReplicaStatus.NOT_OWNER);
        assertThat(reply.purgedFence()).isEqualTo(isOwner ? FENCE : PurgeFence.NONE);
    }

    @Test
    void a_node_that_is_no_member_leads_no_purge() {
        promise();

        member.purge.handle(
                new NodeId("e"), new PurgeRequest.Commit(1, P, FOUR_MEMBERS.hash(), FENCE, KEYS), member.event());

        assertThat(member.fences.purgedFence(P)).isEqualTo(PurgeFence.NONE);
    }

    @Test
    void a_request_for_a_promise_reveals_a_missed_purge_whose_deleted_values_this_node_may_hold() {
        confirm();
        cause(Obstacle.MISSED_PURGE);

        raise();

        assertThat(member.fences.missedPurges()).isOne();
    }

    @Test
    void requests_that_begin_while_a_promise_waits_carry_its_fence() {
        confirm();
        cause(Obstacle.HINT);

        raise();

        assertThat(member.fences.fence(P)).isEqualTo(FENCE);
    }

    @Test
    void a_member_with_nothing_but_hints_keeps_them_if_two_owners_have_missed_the_purge() {
        store.keepsHints = true;
        member = start(nonOwner());
        member.knowledge.put(OWNER, PurgeReply.Knowledge.MISSED);
        member.knowledge.put(LEADER, PurgeReply.Knowledge.MISSED);

        member.hearsOfPurge(FENCE);

        assertThat(store.logEntries.getLast()).hasExactlyElementsOfTypes(Mutation.PromiseFence.class);
    }

    @Test
    void an_owner_that_has_kept_its_data_once_is_still_a_witness_of_earlier_and_later_purges() {
        store.promised = PurgeFence.of(5);
        store.holds = true;
        member = start(OWNER);
        member.knowledge.put(LEADER, PurgeReply.Knowledge.MISSED);
        member.hearsOfPurge(PurgeFence.of(7));
        member.lastWriteFinished();
        promise();

        assertThat(purgeStatus(PurgeFence.of(5))).isEqualTo(PurgeReply.Knowledge.PROMISED);
        assertThat(purgeStatus(PurgeFence.of(7))).isEqualTo(PurgeReply.Knowledge.MISSED);
        assertThat(purgeStatus(FENCE)).isEqualTo(PurgeReply.Knowledge.PROMISED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_promise_bars_older_backups_unless_no_client_wrote_the_purged_keys(boolean isInternal) {
        confirm();

        member.purge.handle(
                LEADER,
                new PurgeRequest.Raise(1, P, FOUR_MEMBERS.hash(), FENCE, lastPurge, bootId, isInternal),
                member.event());

        assertThat(member.fences.restoreFence(P)).isEqualTo(isInternal ? PurgeFence.NONE : FENCE);
    }

    @Test
    void a_purge_that_this_node_has_promised_is_not_missed_and_quarantines_nothing() {
        promise();

        member.fences.observe(P, PurgeFence.NONE, FENCE);

        assertThat(member.fences.missedPurges()).isZero();
    }

    @Test
    void a_late_message_does_not_lower_the_fence_of_a_node_that_is_no_owner() {
        member = start(nonOwner());

        member.fences.observe(P, FENCE, PurgeFence.NONE);
        member.fences.observe(P, PurgeFence.of(5), PurgeFence.NONE);

        assertThat(member.fences.fence(P)).isEqualTo(FENCE);
    }

    @Test
    void an_owner_promises_no_fence_below_that_of_the_puts_that_it_forwards() {
        PurgeFence abandoned = PurgeFence.of(FENCE.value() + 1);
        member.fences.observe(P, abandoned, PurgeFence.NONE);

        confirm();
        raise();

        assertThat(store.logEntries).isEmpty();
        assertThat(store.sent).endsWith(new PurgeReply.Done(1, ReplicaStatus.OK, abandoned, /* committed= */ false));
    }

    @Test
    void a_node_that_gains_the_partition_still_forwards_under_the_fence_that_its_full_disk_could_not_promise() {
        member = start(nonOwner());
        cause(Obstacle.FULL_DISK);
        raise();
        assertThat(member.fences.fence(P)).isEqualTo(FENCE);

        cause(Obstacle.RING_CHANGE);

        assertThat(member.fences.fence(P)).isEqualTo(PurgeFence.NONE);
        assertThat(member.fences.forwardingFence(P)).isEqualTo(FENCE);
    }

    @Test
    void a_node_that_has_missed_the_change_that_made_it_an_owner_forgets_a_fence_that_it_has_not_promised() {
        member = start(nonOwner());
        member.fences.observe(P, FENCE, PurgeFence.NONE);

        member.adopts(Topologies.settled(
                Claim.change(FOUR_MEMBERS, 4, FOUR_MEMBERS.members().values())));

        assertThat(member.fences.fence(P)).isEqualTo(PurgeFence.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void only_hints_of_an_earlier_run_may_hold_purged_values_and_wait_for_owners_that_are_down(
            boolean isFromEarlierRun) {
        store.keepsHints = isFromEarlierRun;
        member = start(nonOwner());
        store.keepsHints = true;
        member.down.addAll(FOUR_MEMBERS.owners(P));

        member.hearsOfPurge(FENCE);

        assertThat(member.fences.promisedFence(P)).isEqualTo(isFromEarlierRun ? PurgeFence.NONE : FENCE);
    }

    @Test
    void a_member_that_is_being_removed_by_force_quarantines_its_data_whatever_the_owners_know() {
        store.holds = true;
        member = fixture.node(OWNER, removalByForce());
        member.knowledge.put(LEADER, PurgeReply.Knowledge.MISSED);

        member.hearsOfPurge(FENCE);

        assertThat(store.logEntries.getLast()).contains(new Mutation.QuarantinePartition(P, FENCE));
    }

    @Test
    void a_missed_purge_is_not_forgotten_while_its_witnesses_are_down() {
        store.holds = true;
        member = start(OWNER);
        member.down.addAll(FOUR_MEMBERS.owners(P).subList(0, 2));
        member.hearsOfPurge(FENCE);
        assertThat(store.logEntries).isEmpty();

        member.down.clear();
        member.retry();

        assertThat(store.logEntries.getLast()).contains(new Mutation.QuarantinePartition(P, FENCE));
    }

    @Test
    void a_missed_purge_is_not_forgotten_during_the_pause_after_a_failed_quarantine() {
        store.holds = true;
        store.canMarkIncomplete = false;
        member.hearsOfPurge(FENCE);
        member.pass(50);

        store.canMarkIncomplete = true;
        member.retry();

        assertThat(store.logEntries)
                .singleElement()
                .matches(entry -> entry.contains(new Mutation.QuarantinePartition(P, FENCE)));
    }

    @Test
    void a_node_that_is_no_settled_owner_is_marked_as_incomplete_too_before_it_loses_data() {
        store.holds = true;
        store.canMarkIncomplete = false;
        member = start(nonOwner());

        member.hearsOfPurge(FENCE);

        assertThat(store.logEntries).isEmpty();
    }

    @Test
    void an_owner_that_purges_no_more_still_tells_the_fence_of_the_last_purge() {
        promise();
        commit();
        fixture.limits = PurgeLimits.DEFAULT.withAge(0);
        member = start(OWNER);

        member.purge.handle(LEADER, new PurgeRequest.Ask(1, P, FOUR_MEMBERS.hash(), List.of()), member.event());

        assertThat(store.sent).last().extracting("status", "purgedFence").containsExactly(ReplicaStatus.OK, FENCE);
    }

    /** A backup that missed such a hinted tombstone would be dated after its purge, and bring the value back. */
    @Test
    void a_former_member_may_keep_hints_until_it_has_taken_part_in_a_purge() {
        assertThat(mayNonMembersKeepHints()).isFalse();
        promise();
        commit();

        cause(Obstacle.UNKNOWN_NODE);
        assertThat(mayNonMembersKeepHints()).isTrue();

        long participants = PurgeRoundNodes.hash(member.event().cluster().view());
        member.purge.handle(LEADER, new PurgeRequest.Commit(2, P, participants, FENCE, KEYS), member.event());
        assertThat(mayNonMembersKeepHints()).isFalse();
    }

    private boolean mayNonMembersKeepHints() {
        return member.purge.mayNonMembersKeepHints(P, member.event().cluster().view());
    }

    private static Topology removalByForce() {
        List<RingMember> others = FOUR_MEMBERS.members().values().stream()
                .filter(other -> !other.id().equals(OWNER))
                .toList();
        return PurgeFixture.changing(
                FOUR_MEMBERS,
                new Proposal(
                        1,
                        LEADER,
                        FOUR_MEMBERS.version(),
                        Claim.change(FOUR_MEMBERS, others),
                        new TreeSet<>(List.of(OWNER))));
    }

    private PurgeReply.Knowledge purgeStatus() {
        return purgeStatus(FENCE);
    }

    private PurgeReply.Knowledge purgeStatus(PurgeFence fence) {
        member.purge.handle(LEADER, new PurgeRequest.Inquiry(2, P, fence), member.event());
        return ((PurgeReply.PurgeStatus) store.sent.getLast()).knowledge();
    }

    private void cause(Obstacle obstacle) {
        switch (obstacle) {
            case HINT -> store.keepsHints = true;
            case FULL_DISK -> store.writable = false;
            case RESTART -> member = start(OWNER);
            case LOSS -> store.isIncomplete = true;
            case MISSED_PURGE -> lastPurge = PurgeFence.of(5);
            case UNKNOWN_NODE -> member.nonMembers.add(new NodeId("e"));
            case HIGHER_FENCE -> member.fences.adopt(P, PurgeFence.of(10));
            case RING_CHANGE -> {
                Ring target =
                        Claim.change(FOUR_MEMBERS, 4, FOUR_MEMBERS.members().values());
                member.adopts(PurgeFixture.changing(
                        FOUR_MEMBERS, new Proposal(1, LEADER, FOUR_MEMBERS.version(), target, new TreeSet<>())));
            }
        }
    }

    private PurgeFixture.Node start(NodeId id) {
        return fixture.node(id, Topologies.settled(FOUR_MEMBERS));
    }

    private PurgeReply.Keys confirm() {
        member.purge.handle(LEADER, new PurgeRequest.Ask(1, P, FOUR_MEMBERS.hash(), KEYS), member.event());
        PurgeReply.Keys reply = (PurgeReply.Keys) store.sent.getLast();
        bootId = reply.bootId();
        return reply;
    }

    private void raise() {
        member.purge.handle(
                LEADER,
                new PurgeRequest.Raise(1, P, FOUR_MEMBERS.hash(), FENCE, lastPurge, bootId, false),
                member.event());
    }

    private void promise() {
        confirm();
        raise();
        member.lastWriteFinished();
    }

    private void commit() {
        member.purge.handle(LEADER, new PurgeRequest.Commit(1, P, FOUR_MEMBERS.hash(), FENCE, KEYS), member.event());
    }

    private static PurgeReply done(boolean isCommitted) {
        return new PurgeReply.Done(1, ReplicaStatus.OK, FENCE, isCommitted);
    }
}
