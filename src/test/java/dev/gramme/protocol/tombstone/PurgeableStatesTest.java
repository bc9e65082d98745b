package dev.gramme.protocol.tombstone;

import static dev.gramme.protocol.tombstone.PurgeFixture.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which states an owner confirms for a purge. */
class PurgeableStatesTest {
    private static final Ballot BALLOT = new Ballot(1, 7, 1);
    private static final Dot DOT = new Dot(7, 1);
    private static final Version TOMBSTONE = new Version(DOT, 1, Content.delete());
    private static final VersionSet DELETED = Register.alone(TOMBSTONE);

    private final MiniCluster nodes = new MiniCluster(3, 3);
    private final int partition = nodes.ring.partitionOf(KEY);
    private final NodeId leader = nodes.owners(KEY).getFirst();
    private final NodeId owner = nodes.owners(KEY).getLast();
    private final MemoryDisk disk = nodes.disks.get(owner);
    private final long now = HybridLogicalClock.firstOf(nodes.wallMillis());

    @Test
    void a_tombstone_is_confirmed_only_if_it_is_old_and_the_very_state_that_the_leader_has() {
        assertThat(confirmsOwn(DELETED)).isTrue();
        assertThat(confirms(Register.alone(new Version(new Dot(7, 2), 2, Content.delete()))))
                .isFalse();
        assertThat(confirmsOwn(Register.alone(new Version(DOT, now, Content.delete()))))
                .isFalse();
        assertThat(confirmsOwn(VersionSet.EMPTY)).isFalse();
    }

    @Test
    void a_strong_delete_must_be_decided_unlocked_and_without_a_recent_ballot() {
        assertThat(confirmsOwn(strong(BALLOT, null))).isTrue();
        assertThat(confirmsOwn(Register.promising(strong(BALLOT, null), new Ballot(2, 7, 0))))
                .isFalse();
        assertThat(confirmsOwn(strong(BALLOT, new KeyLock(Bytes.utf8("t"), DOT, DOT))))
                .isFalse();
        assertThat(confirmsOwn(strong(new Ballot(now, 7, 1), null))).isFalse();
    }

    @Test
    void a_delete_or_an_expiry_that_a_history_has_not_shown_stays() {
        BucketProperties bucket = BucketProperties.defaults(KEY.bucket(), 3).withStream(new ChangeStream(true, 1, 5));
        nodes.bucket(bucket);
        Version expired = new Version(DOT, 1, Content.value(Bytes.utf8("v"), "").withExpiry(1));
        UnsentChanges unsent = new UnsentChanges(VersionSet.EMPTY, bucket);
        unsent.add(new ValueChange(DOT, 1, false, expired, TOMBSTONE));

        assertThat(confirmsOwn(Register.proposed(BALLOT, TOMBSTONE, Bytes.EMPTY, null, unsent.encode())))
                .isFalse();
        assertThat(confirmsOwn(Register.proposed(BALLOT, expired, Bytes.EMPTY, null, Bytes.EMPTY)))
                .isFalse();
    }

    @Test
    void a_tombstone_that_is_not_durable_is_not_confirmed() {
        nodes.stuckDisk = owner::equals;
        nodes.deliver(leader, owner, new Message.ReplicaPut(1, KEY, DELETED, null, PurgeFence.NONE));

        assertThat(confirms(nodes.held(owner, KEY))).isFalse();
    }

    @Test
    void an_unreadable_tombstone_is_not_confirmed() {
        disk.broken = true;
        assertThat(confirmsOwn(DELETED)).isFalse();
    }

    @Test
    void nothing_is_confirmed_in_a_lost_partition() {
        disk.losses.setDamaged(partition, IncompletePartitions.NONE, true);
        assertThat(confirmsOwn(DELETED)).isFalse();
    }

    @Test
    void nothing_is_confirmed_by_an_unconfirmed_clock() {
        nodes.unconfirmedTime = owner::equals;
        assertThat(confirmsOwn(DELETED)).isFalse();
    }

    private static VersionSet strong(Ballot ballot, @Nullable KeyLock lock) {
        return Register.proposed(ballot, TOMBSTONE, Bytes.EMPTY, lock, Bytes.EMPTY);
    }

    private boolean confirmsOwn(VersionSet state) {
        disk.apply(new Mutation.SetState(partition, KEY, state));
        return confirms(state);
    }

    private boolean confirms(VersionSet state) {
        List<PurgeReply.Keys> replies = new ArrayList<>();
        nodes.lost = flight -> flight.message() instanceof PurgeReply.Keys keys && keys.id() == 1 && replies.add(keys);
        nodes.deliver(
                leader,
                owner,
                new PurgeRequest.Ask(
                        1, partition, nodes.ring.hash(), List.of(new KeyDigest(KEY, StateDigest.of(state)))));
        return !replies.getFirst().keys().isEmpty();
    }
}
