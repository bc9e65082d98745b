package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of {@code strong.model} for proposers, and what clients hear when a {@link Round} fails. */
class ProposingRulesTest {
    private final ScriptedOwners owners = new ScriptedOwners();
    private final MiniCluster nodes = owners.nodes;
    private final MemoryDisk disk = owners.firstDisk;
    private final Ballot rival = new Ballot(HybridLogicalClock.firstOf(nodes.wallMillis() + 30_000), 7, 0);
    private long lastId;

    enum Interruption {
        NONE,
        NEW_ACTOR,
        PROMISE_TO_RIVAL,
        END_OF_LEASE
    }

    enum Handicap {
        INCOMPLETE,
        LOST,
        FULL,
        UNREADABLE,
        UNCONFIRMED_RING
    }

    @ParameterizedTest
    @EnumSource
    void only_an_undisturbed_proposer_skips_the_prepare(Interruption interruption) {
        propose();
        owners.votes(owners.second);
        switch (interruption) {
            case NONE -> {}
            case NEW_ACTOR -> disk.renewActor();
            case PROMISE_TO_RIVAL -> promiseToRival(owners.first);
            case END_OF_LEASE -> nodes.sleep(ChangeStream.LEASE_MILLIS);
        }
        begin();

        assertThat(owners.last(VoteRequest.class))
                .isInstanceOf(interruption == Interruption.NONE ? VoteRequest.Accept.class : VoteRequest.Prepare.class);
    }

    @ParameterizedTest
    @EnumSource
    void an_owner_whose_own_vote_cannot_count_asks_nobody(Handicap handicap) {
        switch (handicap) {
            case INCOMPLETE -> disk.losses.markIncomplete(owners.partition);
            case LOST -> losePartition();
            case FULL -> nodes.fillUpToReserve(owners.first);
            case UNREADABLE -> disk.broken = true;
            case UNCONFIRMED_RING ->
                nodes.setView(
                        owners.first,
                        new ClusterView(
                                nodes.view().topology(),
                                nodes.view().liveness(),
                                new TreeSet<>(),
                                ClusterVersion.V1_0,
                                new TreeMap<>(),
                                false,
                                Sites.ONE));
        }
        begin();

        assertThat(owners.sent(VoteRequest.class)).isEmpty();
        assertThat(outcomes()).hasExactlyElementsOfTypes(PutOutcome.Failed.class);
    }

    @Test
    void a_gaining_owner_neither_proposes_nor_looks() {
        owners.ring.setPhaseOfAll(Phase.READY, true);
        forward(owners.joiner, put());
        forward(owners.joiner, new GetCommand(owners.key, RequestOptions.DEFAULT));

        assertThat(owners.sent(VoteRequest.class)).isEmpty();
        assertThat(outcomes()).hasSize(2).hasOnlyElementsOfType(PutOutcome.Failed.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_write_builds_on_the_highest_ballot_among_the_promises(boolean isOwnHigher) {
        VersionSet latest = ScriptedOwners.accepted(new Ballot(2, 7, 1), "new");
        owners.store(isOwnHigher ? owners.first : owners.second, latest);
        owners.store(isOwnHigher ? owners.second : owners.first, ScriptedOwners.accepted(new Ballot(1, 7, 1), "old"));
        forward(
                owners.first,
                put().withMode(Preconditions.replacing(latest.latestValue().dot())));
        owners.votes(owners.second);
        owners.votes(owners.second);

        assertThat(outcomes()).hasExactlyElementsOfTypes(PutOutcome.Written.class);
    }

    @Test
    void a_late_promise_does_not_count_as_an_acceptance() {
        propose();
        nodes.deliver(owners.third, owners.first, owners.last(Vote.class));

        assertThat(outcomes()).isEmpty();
    }

    @Test
    void nothing_is_decided_without_the_own_vote_on_disk() {
        begin();
        nodes.stuckDisk = owners.first::equals;
        owners.votes(owners.second);
        owners.votes(owners.second);
        owners.votes(owners.third);

        assertThat(owners.sent(VoteRequest.Accept.class)).isNotEmpty();
        assertThat(outcomes()).isEmpty();
    }

    @Test
    void a_proposer_whose_actor_changes_begins_again_and_writes_once() {
        propose();
        Dot proposed = nodes.held(owners.first, owners.key).latestValue().dot();
        disk.renewActor();
        owners.votes(owners.second);
        assertThat(outcomes()).isEmpty();

        nodes.pass(10);
        assertThat(owners.last(VoteRequest.Prepare.class).ballot().actor()).isEqualTo(disk.actor);
        owners.votes(owners.second);
        owners.votes(owners.second);
        assertThat(outcomes()).singleElement().extracting("dot").isEqualTo(proposed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_proposer_that_is_outbid_prepares_above_its_rival(boolean byOwnPromise) {
        begin();
        VoteRequest prepare = owners.last(VoteRequest.class);
        promiseToRival(byOwnPromise ? owners.first : owners.second);
        owners.votes(owners.second);
        nodes.pass(50);

        assertThat(owners.sent(VoteRequest.Accept.class)).isEmpty();
        assertThat(owners.last(VoteRequest.Prepare.class))
                .isNotEqualTo(prepare)
                .matches(next -> next.ballot().isAbove(rival));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_proposer_whose_ballot_a_purge_has_outdated_prepares_at_once_and_keeps_its_offers(boolean isOwnPurge) {
        propose();
        owners.votes(owners.second);
        PurgeFence fence = PurgeFence.NONE.next(nodes.wallMillis(), 0);
        nodes.disks
                .get(isOwnPurge ? owners.first : owners.second)
                .apply(new Mutation.Purge(owners.partition, fence, List.of()));
        nodes.deliver(
                owners.third,
                owners.first,
                new Message.CoordinatePut(++lastId, put(), fence, 0, nodes.wallMillis() + 1));
        if (!isOwnPurge) {
            owners.votes(owners.second);
        }
        nodes.pass(10);

        assertThat(owners.sent(Message.Declined.class)).isEmpty();
        assertThat(owners.last(VoteRequest.class)).isInstanceOf(VoteRequest.Prepare.class);
        owners.votes(owners.second);
        owners.votes(owners.second);
        assertThat(outcomes()).hasExactlyElementsOfTypes(PutOutcome.Written.class, PutOutcome.Written.class);
        assertThat(nodes.count(MetricEvent.STRONG_OUTBID)).isZero();
    }

    @Test
    void a_proposer_that_cannot_accept_its_proposal_does_not_send_it() {
        begin();
        disk.writable = false;
        owners.votes(owners.second);

        assertThat(owners.sent(VoteRequest.Accept.class)).isEmpty();
        assertThat(outcomes()).singleElement().extracting("failure").isEqualTo(Failure.STORAGE_FULL);
    }

    @Test
    void a_proposer_that_cannot_read_its_state_again_leaves_the_outcome_unknown() {
        propose();
        owners.abstains(owners.second, ReplicaStatus.OVERLOADED);
        owners.abstains(owners.third, ReplicaStatus.OVERLOADED);
        disk.broken = true;
        nodes.pass(50);

        assertThat(outcomes()).hasExactlyElementsOfTypes(PutOutcome.Indeterminate.class);
    }

    @Test
    void a_partition_that_is_lost_during_the_prepare_takes_no_write() {
        begin();
        losePartition();
        owners.votes(owners.second);
        owners.votes(owners.second);

        assertThat(nodes.held(owners.first, owners.key).values()).isEmpty();
        assertThat(outcomes()).singleElement().isNotInstanceOf(PutOutcome.Written.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_write_that_times_out_has_failed_only_if_it_was_never_proposed(boolean isProposed) {
        begin();
        if (isProposed) {
            owners.votes(owners.second);
        }
        nodes.pass(1_010);

        assertThat(outcomes())
                .hasExactlyElementsOfTypes(isProposed ? PutOutcome.Indeterminate.class : PutOutcome.Failed.class);
    }

    @Test
    void a_write_whose_deadline_passes_in_a_pause_is_not_proposed() {
        begin();
        nodes.pause(1_010);
        owners.votes(owners.second);

        assertThat(owners.sent(VoteRequest.Accept.class)).isEmpty();
        assertThat(outcomes()).hasExactlyElementsOfTypes(PutOutcome.Failed.class);
    }

    @Test
    void a_write_that_times_out_does_not_pass_its_outcome_to_the_next() {
        forward(owners.first, put().withTimeoutMillis(50));
        forward(owners.first, put().withMode(Preconditions.replacing(null)));
        owners.votes(owners.second);
        nodes.pass(300);
        owners.votes(owners.second);

        assertThat(outcomes()).hasExactlyElementsOfTypes(PutOutcome.Indeterminate.class, PutOutcome.Failed.class);
    }

    @ParameterizedTest
    @CsvSource({"STORAGE_FULL, STORAGE_FULL", "INCOMPLETE, UNAVAILABLE", "STORAGE_BROKEN, UNAVAILABLE"})
    void a_write_fails_before_its_deadline_if_the_others_keep_abstaining(ReplicaStatus why, Failure failure) {
        begin();
        keepAbstaining(why);

        assertThat(outcomes()).singleElement().extracting("failure").isEqualTo(failure);
    }

    @Test
    void a_proposal_that_only_its_proposer_has_accepted_is_indeterminate() {
        propose();
        keepAbstaining(ReplicaStatus.STORAGE_FULL);

        assertThat(outcomes()).hasExactlyElementsOfTypes(PutOutcome.Indeterminate.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_proposer_that_resigns_says_whether_it_has_proposed(boolean hasProposed) {
        nodes.stuckDisk = node -> !hasProposed && node.equals(owners.first);
        nodes.deliver(
                owners.third,
                owners.first,
                new Message.CoordinatePut(1, put(), PurgeFence.NONE, 0, nodes.wallMillis() + 500));
        nodes.stuckDisk = owners.first::equals;
        owners.votes(owners.second);
        owners.votes(owners.second);
        owners.votes(owners.third);
        nodes.pass(400);

        assertThat(owners.sent(Message.Declined.class)).containsExactly(new Message.Declined(1, true, hasProposed));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_proposer_that_is_outbid_after_its_offer_has_ended_says_whether_it_has_proposed(boolean hasProposed) {
        nodes.deliver(
                owners.third,
                owners.first,
                new Message.CoordinatePut(1, put(), PurgeFence.NONE, 0, nodes.wallMillis() + 20));
        if (hasProposed) {
            owners.votes(owners.second);
        }
        nodes.pass(30);
        promiseToRival(owners.second);
        owners.votes(owners.second);
        nodes.pass(100);

        assertThat(owners.sent(Message.Declined.class)).containsExactly(new Message.Declined(1, false, hasProposed));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_proposer_whose_outbid_round_has_ended_undecided_prepares_above_the_rival(boolean isHandedBack) {
        propose();
        owners.votes(owners.second);
        promiseToRival(owners.second);
        if (isHandedBack) {
            nodes.deliver(
                    owners.third,
                    owners.first,
                    new Message.CoordinatePut(++lastId, put(), PurgeFence.NONE, 0, nodes.wallMillis() + 20));
        } else {
            forward(owners.first, put().withTimeoutMillis(31));
        }
        nodes.pass(30);
        owners.votes(owners.second);
        nodes.pass(100);
        assertThat(owners.last(VoteRequest.class)).isNotInstanceOf(VoteRequest.Prepare.class);

        begin();

        assertThat(owners.last(VoteRequest.Prepare.class).ballot().isAbove(rival))
                .isTrue();
        owners.votes(owners.second);
        owners.votes(owners.second);
        assertThat(outcomes().getLast()).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_node_is_not_prepared_while_a_round_asks_the_old_owners_alone() {
        propose();
        nodes.reports.clear();
        owners.announceChange(owners.first);
        nodes.pass(20);
        assertThat(nodes.reports(owners.first, DataEffect.CaughtUp.class)).isEmpty();

        owners.votes(owners.second);
        nodes.pass(20);
        assertThat(nodes.reports(owners.first, DataEffect.CaughtUp.class)).isNotEmpty();
    }

    @Test
    void a_restore_that_a_purge_overtakes_writes_nothing() {
        Action restore =
                new Action.Restore(ScriptedOwners.accepted(new Ballot(1, 7, 1), "deleted"), PurgeFence.NONE, false);
        forward(
                owners.first,
                new PutCommand(owners.key, CausalContext.EMPTY, 0, restore, RequestOptions.DEFAULT)
                        .withMode(Preconditions.NONE));
        disk.apply(new Mutation.Purge(owners.partition, PurgeFence.of(9), List.of()));
        owners.votes(owners.second);
        owners.votes(owners.second);

        assertThat(nodes.held(owners.first, owners.key).values()).isEmpty();
        assertThat(outcomes()).singleElement().isNotInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_write_that_comes_after_the_lease_of_a_slow_prepare_needs_another_prepare() {
        forward(owners.first, put().withTimeoutMillis(10_000));
        nodes.sleep(ChangeStream.LEASE_MILLIS + 10);
        begin();
        owners.votes(owners.second);
        owners.votes(owners.second);

        assertThat(outcomes()).hasSize(1);
    }

    @Test
    void a_write_that_waits_for_a_lock_until_its_deadline_is_indeterminate() {
        Dot dot = new Dot(7, 1);
        owners.store(
                owners.first,
                Register.proposed(
                        new Ballot(1, 7, 1),
                        new Version(dot, 1, Content.delete()),
                        Bytes.EMPTY,
                        new KeyLock(Bytes.utf8("t"), dot, dot),
                        Bytes.EMPTY));
        propose();
        owners.votes(owners.second);
        nodes.pass(1_010);

        assertThat(outcomes()).hasExactlyElementsOfTypes(PutOutcome.Indeterminate.class);
    }

    @Test
    void a_client_of_a_proposer_that_resigns_is_not_told_that_its_proposed_write_has_failed() {
        long request = nodes.send(owners.first, put());
        nodes.stuckDisk = owners.first::equals;
        owners.votes(owners.second);
        owners.votes(owners.second);
        owners.votes(owners.third);
        nodes.refused = flight -> flight.message() instanceof Message.CoordinatePut;
        disk.writable = false;
        nodes.pass(500);

        assertThat(nodes.count(MetricEvent.PROPOSER_RESIGNED)).isOne();
        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Indeterminate.class);
    }

    @Test
    void a_write_whose_proposal_a_rival_has_replaced_is_carried_out_again_before_it_is_acknowledged() {
        propose();
        owners.store(owners.second, ScriptedOwners.accepted(rival.next(), "rival"));
        owners.votes(owners.second);
        nodes.pass(50);
        owners.votes(owners.second);
        owners.votes(owners.second);

        assertThat(outcomes()).hasExactlyElementsOfTypes(PutOutcome.Written.class);
        assertThat(MiniCluster.texts(nodes.held(owners.second, owners.key))).containsExactly("v");
    }

    /** The sender may tell its client that the write has failed. */
    @Test
    void a_write_that_was_declined_as_never_proposed_is_not_proposed_afterwards() {
        nodes.deliver(
                owners.third,
                owners.first,
                new Message.CoordinatePut(1, put(), PurgeFence.NONE, 0, nodes.wallMillis() + 20));
        nodes.pass(30);
        promiseToRival(owners.second);
        owners.votes(owners.second);
        nodes.pass(100);
        owners.votes(owners.third);

        assertThat(owners.sent(Message.Declined.class)).containsExactly(new Message.Declined(1, false, false));
        assertThat(nodes.held(owners.first, owners.key).values()).isEmpty();
    }

    /** Only a Prepare would show that a history has begun, which must not lack the next write. */
    @Test
    void a_poll_that_is_not_won_does_not_extend_the_lease() {
        propose();
        owners.votes(owners.second);
        nodes.sleep(ChangeStream.LEASE_MILLIS - 500);
        begin();
        assertThat(owners.last(VoteRequest.class)).isInstanceOf(VoteRequest.Accept.class);
        nodes.sleep(1_010);

        begin();

        assertThat(owners.last(VoteRequest.class)).isInstanceOf(VoteRequest.Prepare.class);
    }

    private void keepAbstaining(ReplicaStatus why) {
        for (int i = 0; i < 12; i++) {
            owners.abstains(owners.second, why);
            owners.abstains(owners.third, ReplicaStatus.STORAGE_FULL);
            nodes.pass(50);
        }
    }

    private void losePartition() {
        disk.losses.setDamaged(owners.partition, IncompletePartitions.NONE, true);
    }

    private void promiseToRival(NodeId node) {
        owners.store(node, Register.promising(nodes.held(node, owners.key), rival));
    }

    private PutCommand put() {
        return nodes.command(owners.key, CausalContext.EMPTY, "v")
                .withMode(Preconditions.NONE)
                .withTimeoutMillis(1_000);
    }

    private void forward(NodeId to, KeyCommand command) {
        nodes.deliver(owners.third, to, new Message.CoordinatePut(++lastId, command, PurgeFence.NONE, 0));
    }

    private void begin() {
        forward(owners.first, put());
    }

    /** Begins a write, and lets it get as far as its Accept. */
    private void propose() {
        begin();
        owners.votes(owners.second);
    }

    private List<PutOutcome> outcomes() {
        return owners.sent(Message.CoordinatePutReply.class).stream()
                .map(Message.CoordinatePutReply::outcome)
                .toList();
    }
}
