package dev.gramme.protocol.strong;

import static dev.gramme.protocol.strong.ScriptedOwners.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.StateDelta;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of {@code strong.model} for voters, checked against the real {@link Acceptor}. */
class VotingRulesTest {
    private static final Ballot LOW = new Ballot(1, 7, 1);
    private static final Ballot HIGH = new Ballot(2, 7, 1);

    private final ScriptedOwners owners = new ScriptedOwners();
    private final MiniCluster nodes = owners.nodes;
    private final MemoryDisk disk = owners.firstDisk;
    private NodeId proposer = owners.second;
    private NodeId voter = owners.first;
    private long ring = nodes.ring.version();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_promise_or_an_acceptance_rules_out_lower_ballots_even_after_a_restart(boolean hasAccepted) {
        assertThat(vote(hasAccepted ? accept(HIGH) : prepare(HIGH)).isGranted()).isTrue();
        nodes.start(voter);

        assertThat(List.of(vote(prepare(LOW)), vote(accept(LOW)))).containsOnly(Vote.outbid(1, HIGH));
    }

    @Test
    void a_promise_reports_the_accepted_state_unless_the_proposer_has_it() {
        vote(accept(LOW));
        VersionSet promised = Register.promising(accepted(LOW, "v"), HIGH);

        assertThat(vote(prepare(HIGH)).state()).isEqualTo(promised);
        assertThat(vote(new VoteRequest.Prepare(1, owners.key, ring, HIGH, StateDigest.of(promised), 0))
                        .state())
                .isEqualTo(VersionSet.EMPTY);
    }

    @Test
    void neither_a_vote_nor_its_repetition_nor_a_look_is_answered_before_the_fsync() {
        nodes.diskMillis = 20;
        List.of(accept(LOW), accept(LOW), look()).forEach(request -> nodes.deliver(proposer, voter, request));
        assertThat(owners.sent(Vote.class)).isEmpty();

        nodes.pass(20);
        assertThat(owners.sent(Vote.class)).hasSize(3).allMatch(Vote::isGranted);
    }

    @Test
    void votes_do_not_pile_up_behind_one_that_waits_for_room() {
        nodes.waitingLog = voter::equals;
        nodes.deliver(proposer, voter, accept(LOW));
        nodes.disks.get(voter).writable = false;
        assertThat(List.of(vote(accept(LOW)), vote(look())))
                .containsOnly(Vote.abstention(1, ReplicaStatus.STORAGE_FULL));

        nodes.waitingLog = node -> false;
        nodes.pass(DataPlane.TICK_MILLIS);
        assertThat(vote(accept(LOW)).isGranted()).isTrue();
    }

    @Test
    void a_look_notices_a_promise() {
        vote(accept(LOW));
        assertThat(vote(look()).unchanged()).isTrue();

        vote(prepare(HIGH));
        assertThat(vote(look()).unchanged()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copies_keep_the_higher_ballot_and_carry_promises(boolean isReversed) {
        Ballot promise = new Ballot(3, 7, 0);
        VersionSet older = Register.promising(accepted(LOW, "old"), promise);
        VersionSet newer = accepted(HIGH, "new");

        assertThat(isReversed ? newer.merge(older) : older.merge(newer)).isEqualTo(Register.promising(newer, promise));
    }

    @Test
    void an_incomplete_owner_abstains() {
        disk.losses.markIncomplete(owners.partition);
        assertAbstains(ReplicaStatus.INCOMPLETE);
    }

    @Test
    void an_owner_abstains_until_its_disk_is_checked_for_a_rollback() {
        nodes.setView(voter, Views.withUncheckedDisk(nodes.view()));
        assertAbstains(ReplicaStatus.INCOMPLETE);
    }

    @Test
    void an_owner_that_cannot_read_the_key_abstains() {
        disk.broken = true;
        assertAbstains(ReplicaStatus.STORAGE_BROKEN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_full_owner_accepts_no_value_and_promises_only_from_its_reserve(boolean hasReserve) {
        disk.writable = false;
        disk.hasReserve = hasReserve;
        nodes.publish(owners.third, Liveness.DOWN);

        assertThat(vote(prepare(LOW)).isGranted()).isEqualTo(hasReserve);
        assertThat(vote(accept(LOW))).isEqualTo(Vote.abstention(1, ReplicaStatus.STORAGE_FULL));
    }

    @Test
    void an_owner_votes_only_for_a_node_that_it_knows_as_an_owner() {
        proposer = owners.joiner;
        ring = owners.ring.target().version();
        assertAbstains(ReplicaStatus.NOT_OWNER);
    }

    @Test
    void a_node_that_is_no_owner_abstains() {
        voter = owners.joiner;
        nodes.setTopology(voter, Topologies.settled(nodes.ring));
        assertAbstains(ReplicaStatus.NOT_OWNER);
    }

    @Test
    void an_owner_that_knows_of_a_ring_change_refuses_the_old_ring() {
        owners.announceChange(voter);
        assertAbstains(ReplicaStatus.NOT_OWNER);

        ring = owners.ring.target().version();
        assertThat(vote(prepare(LOW)).isGranted()).isTrue();
    }

    @Test
    void a_gaining_owner_votes_once_it_knows_the_floor_and_says_if_it_is_incomplete() {
        voter = owners.joiner;
        ring = owners.ring.target().version();
        owners.announceChange(voter);
        assertAbstains(ReplicaStatus.NOT_OWNER);

        owners.ring.setPhaseOfAll(null, false);
        nodes.pass(200);
        nodes.disks.get(voter).losses.markIncomplete(owners.partition);
        assertThat(vote(accept(LOW))).returns(true, Vote::isGranted).returns(ReplicaStatus.INCOMPLETE, Vote::status);
    }

    @Test
    void no_ballot_from_before_a_purge_gets_a_vote() {
        PurgeFence fence = PurgeFence.NONE.next(nodes.wallMillis(), 0);
        disk.apply(new Mutation.Purge(owners.partition, fence, List.of()));
        long floor = HybridLogicalClock.firstOf(fence.millis());
        Ballot earlier = new Ballot(floor - 1, 7, 1);

        assertThat(List.of(vote(prepare(earlier)), vote(accept(earlier)))).allMatch(Vote::isOutbid);
        assertThat(vote(accept(new Ballot(floor, 7, 1))).isGranted()).isTrue();
    }

    @Test
    void a_delta_from_another_state_is_not_accepted() {
        vote(accept(LOW));
        StateDelta delta = StateDeltas.naming(accepted(HIGH, "x".repeat(100_000)));

        assertThat(vote(new VoteRequest.AcceptDelta(1, owners.key, ring, delta)))
                .isEqualTo(Vote.withoutBase(1, HIGH));
        assertThat(nodes.held(voter, owners.key)).isEqualTo(accepted(LOW, "v"));
    }

    @Test
    void a_proposer_that_has_missed_the_beginning_of_a_history_can_only_look() {
        nodes.bucket(BucketProperties.builder(owners.key.bucket()).policy(ConflictPolicy.STRONG).stream(
                        new ChangeStream(true, 1, 5))
                .time(5)
                .build());

        assertThat(List.of(vote(prepare(LOW)), vote(accept(LOW)))).noneMatch(Vote::isGranted);
        assertThat(vote(look()).isGranted()).isTrue();
        assertThat(vote(new VoteRequest.Prepare(1, owners.key, ring, LOW, 0, 5)).isGranted())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_member_that_does_not_own_the_key_neither_gets_nor_casts_a_vote(boolean isVoter) {
        MiniCluster four = new MiniCluster(4, 3);
        four.bucket(owners.key.bucket(), ConflictPolicy.STRONG);
        NodeId owner = four.owners(owners.key).getFirst();
        NodeId other = four.nonOwner(owners.key);
        List<Message> votes = new ArrayList<>();
        four.lost = flight -> flight.message() instanceof Vote && votes.add(flight.message());

        four.deliver(isVoter ? owner : other, isVoter ? other : owner, accept(LOW));

        assertThat(votes).containsExactly(Vote.abstention(1, ReplicaStatus.NOT_OWNER));
    }

    private void assertAbstains(ReplicaStatus why) {
        assertThat(List.of(vote(look()), vote(prepare(LOW)), vote(accept(LOW)))).containsOnly(Vote.abstention(1, why));
        assertThat(nodes.held(voter, owners.key)).isEqualTo(VersionSet.EMPTY);
    }

    private Vote vote(VoteRequest request) {
        owners.flights.clear();
        nodes.deliver(proposer, voter, request);
        return owners.last(Vote.class);
    }

    private VoteRequest look() {
        return new VoteRequest.Look(1, owners.key, ring, StateDigest.of(accepted(LOW, "v")));
    }

    private VoteRequest prepare(Ballot ballot) {
        return new VoteRequest.Prepare(1, owners.key, ring, ballot, 0, 0);
    }

    private VoteRequest accept(Ballot ballot) {
        return new VoteRequest.Accept(1, owners.key, ring, accepted(ballot, "v"));
    }
}
