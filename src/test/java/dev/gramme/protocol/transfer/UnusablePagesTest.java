package dev.gramme.protocol.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The last page of a transfer counts only if it is trustworthy and stored. */
class UnusablePagesTest extends TransferFixture {
    private static final VersionSet VALUE =
            Register.alone(new Version(new Dot(7, 1), 1, Content.value(Bytes.utf8("v"), "")));

    private final MemoryDisk disk = nodes.disks.get(joiningNode);
    private Key key;
    private int partition;

    @BeforeEach
    void holdBackPulls() {
        four.propose(nodes.ids);
        key = four.movingKey(joiningNode, null);
        partition = nodes.ring.partitionOf(key);
        nodes.lost = flight -> flight.message() instanceof Message.TransferRequest pull
                && pull.partition() == partition
                && pulls.add(flight);
    }

    @ParameterizedTest
    @EnumSource
    void only_a_page_with_the_status_ok_ends_the_transfer(ReplicaStatus status) {
        start(false);
        answer(status, VALUE);

        assertThat(received().get(partition)).isEqualTo(status == ReplicaStatus.OK);
    }

    @Test
    void the_page_of_a_source_that_has_missed_a_purge_is_not_merged() {
        disk.apply(new Mutation.Purge(partition, PurgeFence.of(9), List.of()));
        start(false);
        answer(ReplicaStatus.OK, VALUE);

        assertAsksAgain();
        assertThat(nodes.held(joiningNode, key)).isEqualTo(VersionSet.EMPTY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_page_that_meets_an_unreadable_store_is_requested_again(boolean isOfDigests) {
        start(isOfDigests);
        disk.broken = true;
        answer(ReplicaStatus.OK, isOfDigests ? VersionSet.EMPTY : VALUE);

        assertAsksAgain();
    }

    @Test
    void a_missing_key_that_could_not_be_stored_is_requested_again() {
        start(true);
        answer(ReplicaStatus.OK, VersionSet.EMPTY);
        disk.broken = true;
        answer(ReplicaStatus.OK, VALUE);
        disk.broken = false;

        assertThat(pulls.getLast().message()).extracting("keys").isEqualTo(List.of(key));
    }

    @Test
    void an_equal_digest_counts_only_once_the_own_state_is_durable() {
        start(true);
        nodes.stuckDisk = joiningNode::equals;
        nodes.deliver(four.id(1), joiningNode, new Message.ReplicaPut(1, key, VALUE, null, PurgeFence.NONE));
        answer(ReplicaStatus.OK, VersionSet.EMPTY);

        assertThat(pulls).isEmpty();
        assertThat(received().get(partition)).isFalse();
    }

    @Test
    void a_loss_during_the_transfer_begins_it_again() {
        start(false);
        disk.losses.markIncomplete(partition);
        answer(ReplicaStatus.OK, VALUE);

        assertAsksAgain();
    }

    @Test
    void an_owner_that_replaces_the_source_is_read_from_its_first_key() {
        start(false);
        NodeId source = pulls.getLast().to();
        answer(ReplicaStatus.OK, VALUE, false);
        for (int i = 0; i < 20 && pulls.getLast().to().equals(source); i++) {
            answer(ReplicaStatus.STORAGE_BROKEN, VALUE, false);
            nodes.pause(10_000);
            nodes.pass(10);
        }

        assertThat(pulls.getLast().to()).isNotEqualTo(source);

        assertAsksAgain();
    }

    @Test
    void a_missing_key_for_which_the_answer_had_no_room_is_requested_again() {
        start(true);
        answer(ReplicaStatus.OK, VersionSet.EMPTY);
        Key missing = key;
        key = Key.of("b", "another");
        answer(ReplicaStatus.OK, VALUE, false);

        assertThat(pulls.getLast().message()).extracting("keys").isEqualTo(List.of(missing));
    }

    private void start(boolean holdsData) {
        if (holdsData) {
            disk.apply(new Mutation.SetState(partition, key, VersionSet.EMPTY));
        }
        four.setPhaseOfAll(Phase.PREPARED, true);
        nodes.pass(100);
    }

    private void answer(ReplicaStatus status, VersionSet state) {
        answer(status, state, true);
        nodes.pass(300);
    }

    private void answer(ReplicaStatus status, VersionSet state, boolean isLast) {
        MiniCluster.Flight pull = pulls.getLast();
        pulls.clear();
        long id = ((Message.TransferRequest) pull.message()).id();
        nodes.deliver(
                pull.to(),
                joiningNode,
                new Message.StatesPage(
                        id, status, List.of(new Message.KeyState(key, StateDigest.of(VALUE), state)), isLast));
    }

    private void assertAsksAgain() {
        assertThat(received().get(partition)).isFalse();
        assertThat(((Message.PullPartition) pulls.getLast().message()).after()).isNull();
    }
}
