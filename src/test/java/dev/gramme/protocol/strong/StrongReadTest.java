package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a read may answer without a round. */
class StrongReadTest {
    private static final VersionSet OLD = ScriptedOwners.accepted(new Ballot(1, 7, 1), "old");
    private static final VersionSet NEW = ScriptedOwners.accepted(new Ballot(2, 7, 1), "new");

    private final ScriptedOwners owners = new ScriptedOwners();
    private final MiniCluster nodes = owners.nodes;

    @BeforeEach
    void storeValue() {
        nodes.owners(owners.key).forEach(owner -> owners.store(owner, OLD));
    }

    @Test
    void one_agreeing_owner_makes_up_for_one_that_abstains() {
        read();
        owners.abstains(lastAsked(), ReplicaStatus.INCOMPLETE);
        assertThat(nodes.gets).isEmpty();

        owners.votes(lastAsked());
        assertFound("old");
        assertThat(owners.sent(VoteRequest.Prepare.class)).isEmpty();
    }

    @Test
    void an_owner_that_has_missed_a_write_reads_it_in_a_round() {
        owners.store(owners.second, NEW);
        owners.store(owners.third, NEW);
        read();
        owners.votes(lastAsked());
        owners.votes(lastAsked());

        assertFoundInRound("new");
    }

    @Test
    void a_value_that_only_the_reader_has_is_decided_before_it_is_returned() {
        owners.store(owners.first, NEW);
        read();
        owners.votes(lastAsked());
        owners.votes(lastAsked());

        assertFoundInRound("new");
    }

    @Test
    void equal_states_with_a_higher_promise_are_not_decided() {
        nodes.owners(owners.key).forEach(owner -> owners.store(owner, Register.promising(OLD, new Ballot(3, 7, 0))));
        read();

        assertFoundInRound("old");
    }

    @Test
    void a_reader_whose_actor_changes_no_longer_trusts_its_state() {
        read();
        owners.firstDisk.renewActor();
        owners.votes(lastAsked());

        assertFoundInRound("old");
    }

    @Test
    void an_owner_that_cannot_be_reached_does_not_agree() {
        nodes.refused = flight -> flight.message() instanceof VoteRequest.Look;
        read();

        assertFoundInRound("old");
    }

    @Test
    void an_owner_that_goes_down_does_not_agree() {
        read();
        nodes.publish(lastAsked(), Liveness.DOWN);
        assertThat(nodes.gets).isEmpty();

        owners.votes(lastAsked());
        assertFound("old");
    }

    @Test
    void silent_owners_do_not_agree() {
        read();
        nodes.pass(1_010);

        assertThat(nodes.gets.values()).hasExactlyElementsOfTypes(GetOutcome.Failed.class);
    }

    @Test
    void an_equal_state_of_an_incomplete_owner_does_not_count() {
        read();
        long id = owners.last(VoteRequest.class).id();
        nodes.deliver(
                lastAsked(),
                owners.first,
                new Vote(id, ReplicaStatus.INCOMPLETE, true, Ballot.NONE, true, VersionSet.EMPTY));

        assertThat(nodes.gets).isEmpty();
    }

    @Test
    void the_own_state_counts_only_once_it_is_durable() {
        nodes.stuckDisk = owners.first::equals;
        nodes.deliver(owners.second, owners.first, new VoteRequest.Accept(1, owners.key, nodes.ring.version(), NEW));
        owners.store(owners.second, NEW);
        owners.store(owners.third, NEW);
        read();
        nodes.deliver(owners.first, owners.second, owners.last(VoteRequest.Look.class));
        nodes.deliver(owners.second, owners.first, owners.last(Vote.class));
        nodes.deliver(owners.third, owners.first, owners.last(Vote.class));

        assertThat(nodes.gets).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_owner_that_may_have_lost_data_does_not_look(boolean isCertain) {
        if (isCertain) {
            owners.firstDisk.losses.setDamaged(owners.partition, IncompletePartitions.NONE, true);
        } else {
            owners.firstDisk.losses.markIncomplete(owners.partition);
        }
        read();

        assertThat(owners.sent(VoteRequest.class)).isEmpty();
        assertThat(nodes.gets.values()).noneMatch(GetOutcome.Read.class::isInstance);
    }

    @Test
    void an_unordered_write_is_adopted_before_it_is_returned() {
        nodes.owners(owners.key).forEach(owner -> owners.store(owner, Register.alone(NEW.latestValue())));
        read();

        assertFoundInRound("new");
    }

    /** Otherwise an owner whose clock is behind could return the value after this read has denied it. */
    @Test
    void an_expired_value_is_deleted_by_a_majority_before_it_is_denied() {
        Version expired =
                new Version(new Dot(7, 2), 1, NEW.latestValue().content().withExpiry(nodes.wallMillis() - 1));
        VersionSet state = Register.proposed(new Ballot(2, 7, 1), expired, Bytes.EMPTY, null, Bytes.EMPTY);
        nodes.owners(owners.key).forEach(owner -> owners.store(owner, state));
        read();
        owners.votes(owners.second);
        owners.votes(owners.second);

        assertThat(nodes.gets.values()).hasExactlyElementsOfTypes(GetOutcome.Read.class);
        assertThat(nodes.held(owners.second, owners.key).values()).isEmpty();
    }

    @Test
    void a_read_that_another_owner_hands_over_asks_all_owners_at_once() {
        readFor(owners.second);
        assertThat(owners.flights).map(MiniCluster.Flight::to).containsExactlyInAnyOrder(owners.second, owners.third);

        owners.votes(owners.third);
        assertThat(owners.sent(Message.CoordinatePutReply.class)).hasSize(1);
        assertThat(owners.sent(VoteRequest.Prepare.class)).isEmpty();
    }

    @Test
    void a_read_from_a_future_owner_asks_only_a_majority() {
        owners.announceChange(owners.first);
        readFor(owners.joiner);

        assertThat(owners.sent(VoteRequest.Look.class)).hasSizeBetween(1, 2);
    }

    private void readFor(NodeId sender) {
        GetCommand get = new GetCommand(owners.key, RequestOptions.DEFAULT.withTimeoutMillis(1_000));
        nodes.deliver(sender, owners.first, new Message.CoordinatePut(1, get, PurgeFence.NONE, 0));
    }

    private void read() {
        nodes.send(owners.first, new GetCommand(owners.key, RequestOptions.DEFAULT.withTimeoutMillis(1_000)));
    }

    private NodeId lastAsked() {
        return owners.flights.getLast().to();
    }

    private void assertFoundInRound(String value) {
        assertThat(owners.last(VoteRequest.class)).isInstanceOf(VoteRequest.Prepare.class);
        owners.votes(owners.second);
        assertThat(nodes.gets).isEmpty();
        owners.votes(owners.second);
        assertFound(value);
    }

    private void assertFound(String value) {
        assertThat(nodes.gets.values())
                .map(outcome -> ((GetOutcome.Read) outcome).latestValue().text())
                .containsExactly(value);
    }
}
