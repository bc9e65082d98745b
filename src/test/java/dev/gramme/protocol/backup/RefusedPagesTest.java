package dev.gramme.protocol.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.VoteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A page that can't be read for a backup, or stored by a restore, is reported and not passed over. */
class RefusedPagesTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Version VALUE = new Version(new Dot(7, 1), 1, Content.value(Bytes.utf8("v"), ""));
    private static final VersionSet PLAIN = Register.alone(VALUE);
    private static final VersionSet STRONG =
            Register.proposed(new Ballot(1, 7, 1), VALUE, Bytes.EMPTY, null, Bytes.EMPTY);

    private final MiniCluster nodes = new MiniCluster(3, 3);
    private final int partition = nodes.ring.partitionOf(KEY);
    private final NodeId asked = nodes.owners(KEY).getFirst();
    private final MemoryDisk disk = nodes.disks.get(asked);

    @ParameterizedTest
    @EnumSource
    void an_unreadable_section_is_refused(BackupSection section) {
        disk.apply(new Mutation.SetHint(partition, KEY, nodes.owners(KEY).getLast(), PLAIN));
        disk.broken = true;
        disk.hintsUnreadable = true;

        assertThat(nodes.backUp(asked, partition, section, null).status()).isEqualTo(ReplicaStatus.STORAGE_BROKEN);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"HINTS", "SNAPSHOT"})
    void a_lost_partition_is_refused(BackupSection section) {
        disk.losses.setDamaged(partition, IncompletePartitions.NONE, true);

        assertThat(nodes.backUp(asked, partition, section, null).status()).isNotEqualTo(ReplicaStatus.OK);
    }

    @Test
    void present_states_are_not_passed_off_as_a_snapshot() {
        assertThat(nodes.backUp(asked, partition, BackupSection.SNAPSHOT, null).status())
                .isEqualTo(ReplicaStatus.NOT_OWNER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_strong_key_is_not_restored_without_the_acceptance_of_a_majority(boolean isProposed) {
        nodes.bucket(KEY.bucket(), ConflictPolicy.STRONG);
        nodes.refused = flight -> flight.message() instanceof VoteRequest.Accept
                || (flight.message() instanceof VoteRequest && !isProposed);

        assertThat(outcomeOf(restore(STRONG, false)).failure()).isEqualTo(Failure.UNAVAILABLE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_key_that_cannot_be_read_is_neither_merged_nor_verified(boolean isCheck) {
        nodes.owners(KEY).subList(1, 3).forEach(nodes::down);

        assertThat(outcomeOf(restore(PLAIN, isCheck)).failure()).isEqualTo(Failure.UNAVAILABLE);
        assertThat(disk.owned).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_check_fails_for_a_value_that_is_not_there(boolean isStrong) {
        nodes.bucket(KEY.bucket(), isStrong ? ConflictPolicy.STRONG : ConflictPolicy.SIBLINGS);

        assertThat(outcomeOf(restore(isStrong ? STRONG : PLAIN, true)).failure())
                .isEqualTo(Failure.CONDITION_FAILED);
    }

    @Test
    void a_store_that_breaks_before_the_merge_fails_the_page() {
        long request = restore(PLAIN, false);
        disk.broken = true;

        assertThat(outcomeOf(request).failure()).isEqualTo(Failure.STORAGE_BROKEN);
    }

    @Test
    void a_purge_before_the_merge_outdates_the_page() {
        long request = restore(PLAIN, false);
        disk.apply(new Mutation.Purge(partition, PurgeFence.of(9), List.of()));

        assertThat(outcomeOf(request))
                .returns(true, RestoreOutcome::outdated)
                .returns(false, RestoreOutcome::isRestored);
        assertThat(disk.owned).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"STATES, NOT_OWNER", "HINTS, OK"})
    void a_node_that_is_no_owner_gives_only_its_hints(BackupSection section, ReplicaStatus status) {
        MiniCluster two = new MiniCluster(2, 1);

        assertThat(two.backUp(two.nonOwner(KEY), partition, section, null).status())
                .isEqualTo(status);
    }

    private long restore(VersionSet state, boolean isCheck) {
        return nodes.restore(
                asked,
                new RestoreOptions(PurgeFence.NONE, false, isCheck),
                List.of(new Message.KeyState(KEY, StateDigest.of(state), state)));
    }

    private RestoreOutcome outcomeOf(long request) {
        nodes.pass(1_500);
        return nodes.restores.get(request);
    }
}
