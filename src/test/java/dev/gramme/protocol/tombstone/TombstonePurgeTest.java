package dev.gramme.protocol.tombstone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.ConditionLock;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.dataplane.background.Gates;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tombstones are purged when all members have promised, and the deleted values do not return. */
class TombstonePurgeTest {
    private static final int AGE_MILLIS = 20_000;
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(
            5,
            5,
            3,
            PlaneSettings.builder().purges(new PurgeLimits(AGE_MILLIS, 50, 5)).build());
    private final List<NodeId> owners = nodes.owners(KEY);
    private final int partition = nodes.view().ring().partitionOf(KEY);

    /** Returns the state of the key before the delete. */
    private VersionSet writeAndDelete() {
        nodes.put(owners.get(0), KEY, CausalContext.EMPTY, "v");
        VersionSet before = nodes.held(owners.get(1), KEY);
        delete(before.context());
        return before;
    }

    private void delete(CausalContext seen) {
        PutCommand put = nodes.command(KEY, seen, "");
        Content delete = Content.delete().withIdempotencyKey(put.action().idempotencyKey());
        assertTrue(
                nodes.put(owners.get(0), new PutCommand(KEY, seen, put.seenTime(), delete, put.options()))
                        instanceof PutOutcome.Written);
    }

    private void assertForgotten() {
        owners.forEach(owner -> assertTrue(nodes.held(owner, KEY).isEmpty(), "at " + owner));
    }

    private void assertKept() {
        owners.forEach(owner -> assertFalse(nodes.held(owner, KEY).isEmpty(), "at " + owner));
    }

    @Test
    void all_owners_purge_a_tombstone_when_it_is_old_enough() {
        writeAndDelete();
        nodes.pass(AGE_MILLIS / 2);
        assertKept();

        nodes.pass(2 * AGE_MILLIS);

        assertForgotten();
        nodes.ids.forEach(member -> assertTrue(
                !nodes.disks.get(member).promisedFence(partition).isNone(), member + " has made no promise"));
    }

    @Test
    @Tag("slow")
    void one_pass_purges_all_tombstones_of_a_partition_however_many() {
        MiniCluster alone = new MiniCluster(
                1,
                1,
                1,
                PlaneSettings.builder().purges(new PurgeLimits(1_500, 2_000, 5)).build());
        int keys = 2_400;
        for (int i = 0; i < keys; i++) {
            Key key = Key.of("b", "k" + i);
            PutCommand put = alone.command(key, CausalContext.EMPTY, "");
            Content delete = Content.delete().withIdempotencyKey(put.action().idempotencyKey());
            alone.send(alone.ids.getFirst(), new PutCommand(key, CausalContext.EMPTY, 0, delete, put.options()));
        }
        // The first pass finds them too young. The second begins after two seconds, the third after four.
        alone.pass(3_500);
        assertEquals(keys, alone.count(MetricEvent.KEY_PURGED));
    }

    @Test
    @Tag("slow")
    void many_rounds_do_not_take_the_fence_ahead_of_the_clock() {
        int keys = tombstonesForRounds(8);
        long writtenMillis = nodes.wallMillis();

        nodes.pass(1_000);

        assertEquals(3 * keys, nodes.count(MetricEvent.KEY_PURGED));
        assertThat(nodes.disks.get(owners.getFirst()).purgedFence(partition).millis())
                .isLessThanOrEqualTo(writtenMillis - AGE_MILLIS + 1_000);
    }

    @Test
    @Tag("slow")
    void a_pass_that_falls_behind_no_longer_waits_for_its_budget() {
        Gates gates = new Gates();
        nodes.control = node -> gates;
        nodes.ids.forEach(nodes::start);
        nodes.diskMillis = 10;
        int keys = tombstonesForRounds(4);
        for (int i = 0; i < 200 && nodes.count(MetricEvent.KEY_PURGED) == 0; i++) {
            nodes.pass(5);
        }
        assertThat(nodes.count(MetricEvent.KEY_PURGED)).isLessThan(3 * keys);

        gates.gate(BackgroundWork.PURGES).open = false;
        nodes.pass(1_000);

        assertEquals(3 * keys, nodes.count(MetricEvent.KEY_PURGED));
    }

    /** Gives the owners old tombstones of records beneath one key, and returns their number. */
    private int tombstonesForRounds(int rounds) {
        int keys = rounds * PurgeRound.KEYS_PER_ROUND.usual();
        VersionSet deleted = Register.alone(new Version(
                new Dot(7, 1), HybridLogicalClock.firstOf(nodes.wallMillis() - AGE_MILLIS), Content.delete()));
        for (int i = 0; i < keys; i++) {
            Key record = Key.of(KEY.bucket(), new FullName(KEY.name(), Bytes.utf8("r" + i)), nodes.ring.partitions());
            owners.forEach(owner -> nodes.disks.get(owner).apply(new Mutation.SetState(partition, record, deleted)));
        }
        return keys;
    }

    @Test
    @Tag("slow")
    void purges_wait_for_a_budget_of_their_own() {
        Gates gates = new Gates();
        nodes.control = node -> gates;
        nodes.ids.forEach(nodes::start);
        gates.gate(BackgroundWork.PURGES).open = false;
        writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        assertKept();
        gates.gate(BackgroundWork.PURGES).open = true;
        nodes.pass(AGE_MILLIS);
        assertForgotten();
    }

    @Test
    void a_key_with_a_value_is_not_purged() {
        nodes.put(owners.get(0), KEY, CausalContext.EMPTY, "v");

        nodes.pass(5 * AGE_MILLIS);

        assertEquals(
                List.of("v"), MiniCluster.texts(nodes.get(owners.get(0), KEY).versions()));
    }

    @Test
    void a_late_copy_of_a_deleted_value_is_refused_after_the_purge() {
        VersionSet before = writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        assertForgotten();

        nodes.deliver(owners.get(2), owners.get(1), new Message.ReplicaPut(77, KEY, before, null, PurgeFence.NONE));
        nodes.pass(100);

        assertForgotten();
        assertTrue(nodes.count(MetricEvent.OUTDATED_REFUSED) > 0);
    }

    @Test
    void a_late_copy_is_not_kept_as_a_hint_either() {
        VersionSet before = writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        NodeId outsider = nodes.nonOwner(KEY);

        nodes.deliver(owners.get(0), outsider, new Message.ReplicaPut(77, KEY, before, owners.get(1), PurgeFence.NONE));
        nodes.pass(1_000);

        assertForgotten();
        assertEquals(0, nodes.hints());
    }

    @Test
    void a_late_put_of_a_deleted_value_is_refused_after_the_purge() {
        PutCommand command = nodes.command(KEY, CausalContext.EMPTY, "v");
        nodes.put(owners.get(0), command);
        delete(nodes.held(owners.get(0), KEY).context());
        nodes.pass(3 * AGE_MILLIS);
        assertForgotten();

        nodes.deliver(nodes.nonOwner(KEY), owners.get(0), new Message.CoordinatePut(77, command, PurgeFence.NONE, 0));

        assertForgotten();
    }

    @Test
    void a_strong_read_from_a_node_that_has_missed_the_purge_is_served() {
        writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        assertForgotten();
        nodes.bucket(KEY.bucket(), ConflictPolicy.STRONG);
        List<Message> answers = new ArrayList<>();
        nodes.lost = flight -> flight.to().equals(nodes.nonOwner(KEY)) && answers.add(flight.message());
        GetCommand read = new GetCommand(KEY, RequestOptions.DEFAULT);

        nodes.deliver(nodes.nonOwner(KEY), owners.get(0), new Message.CoordinatePut(77, read, PurgeFence.NONE, 0));

        assertThat(answers).singleElement().extracting("outcome").isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void no_tombstone_is_purged_while_a_member_is_down() {
        writeAndDelete();
        nodes.down(nodes.nonOwner(KEY));

        nodes.pass(5 * AGE_MILLIS);
        assertKept();

        nodes.heal();
        nodes.pass(AGE_MILLIS);
        assertForgotten();
    }

    @Test
    void a_purged_key_can_be_written_again() {
        writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        assertForgotten();

        nodes.put(nodes.nonOwner(KEY), KEY, CausalContext.EMPTY, "new");

        assertEquals(
                List.of("new"), MiniCluster.texts(nodes.get(owners.get(2), KEY).versions()));
    }

    @Test
    void an_owner_with_a_disk_from_before_its_promise_moves_the_partition_to_quarantine() {
        VersionSet before = writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        NodeId forgetful = owners.get(2);
        MemoryDisk old = new MemoryDisk(9);
        old.apply(new Mutation.SetState(partition, KEY, before));
        nodes.disks.put(forgetful, old);
        nodes.start(forgetful);

        nodes.pass(3 * AGE_MILLIS);
        nodes.get(forgetful, KEY);
        nodes.pass(1_000);

        assertForgotten();
        assertTrue(nodes.count(MetricEvent.PURGE_MISSED) > 0);
    }

    @Test
    void a_read_does_not_return_a_deleted_value_from_an_owner_with_a_disk_from_before_the_purge() {
        VersionSet before = writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        NodeId forgetful = owners.get(2);
        MemoryDisk old = new MemoryDisk(9);
        old.apply(new Mutation.SetState(partition, KEY, before));
        nodes.disks.put(forgetful, old);
        nodes.start(forgetful);
        nodes.down(owners.get(0));

        assertEquals(
                List.of(), MiniCluster.texts(nodes.get(nodes.nonOwner(KEY), KEY).versions()));
    }

    @Test
    void an_owner_ignores_answers_of_an_owner_with_a_disk_from_before_the_purge() {
        VersionSet before = writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        NodeId forgetful = owners.get(2);
        MemoryDisk old = new MemoryDisk(9);
        old.apply(new Mutation.SetState(partition, KEY, before));
        nodes.disks.put(forgetful, old);
        nodes.start(forgetful);
        nodes.down(owners.get(1));

        assertEquals(List.of(), MiniCluster.texts(nodes.get(owners.get(0), KEY).versions()));
    }

    @Test
    void a_write_may_be_based_on_a_read_through_an_owner_that_has_missed_the_purge() {
        writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        assertForgotten();
        nodes.put(owners.get(0), KEY, CausalContext.EMPTY, "new");
        NodeId wiped = owners.get(2);
        nodes.disks.put(wiped, new MemoryDisk(9));
        nodes.start(wiped);

        GetOutcome.Read read = nodes.get(wiped, KEY);

        assertThat(nodes.renew(owners.get(0), KEY, read, 60)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void an_expired_value_is_purged_like_a_tombstone() {
        PutCommand put = nodes.command(KEY, CausalContext.EMPTY, "v");
        nodes.put(owners.get(0), MiniCluster.with(put, put.options().withTtlSeconds(10)));
        VersionSet expiring = nodes.held(owners.get(1), KEY);
        nodes.pass(10_000 + AGE_MILLIS / 2);
        assertKept();

        nodes.pass(2 * AGE_MILLIS);

        assertForgotten();
        nodes.deliver(owners.get(2), owners.get(1), new Message.ReplicaPut(77, KEY, expiring, null, PurgeFence.NONE));
        nodes.pass(100);
        assertForgotten();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_condition_lock_is_purged_after_its_release_or_a_day_after_it_was_abandoned(boolean isReleased) {
        Key lock = KEY.conditionLock();
        PutCommand take = nodes.command(lock, CausalContext.EMPTY, "holder").withMode(Preconditions.NONE);
        nodes.put(owners.get(0), take.withOptions(take.options().withTtlSeconds(ConditionLock.TTL_SECONDS)));
        if (isReleased) {
            Content free = Content.delete().withIdempotencyKey(Bytes.utf8("release"));
            nodes.put(
                    owners.get(0),
                    new PutCommand(lock, CausalContext.EMPTY, 0, free, take.options()).withMode(Preconditions.NONE));
        } else {
            nodes.pause(RetryWindow.DAY_MILLIS);
        }
        assertFalse(nodes.held(owners.get(1), lock).isEmpty());

        nodes.sleep(6 * AGE_MILLIS);

        owners.forEach(owner -> assertTrue(nodes.held(owner, lock).isEmpty(), "at " + owner));
    }

    @Test
    void a_backup_from_before_a_purge_is_refused() {
        nodes.put(owners.get(0), KEY, CausalContext.EMPTY, "v");
        BackupReply backup = nodes.backUp(owners.get(1), partition, BackupSection.STATES, null);
        delete(nodes.held(owners.get(1), KEY).context());
        nodes.pass(3 * AGE_MILLIS);
        assertForgotten();

        for (NodeId taker : nodes.ids) {
            long refused = nodes.restore(taker, backup.fence(), backup.page().keyStates());
            assertTrue(nodes.restores.get(refused).outdated(), "at " + taker);
        }
        nodes.pass(1_000);
        assertForgotten();

        long taken =
                nodes.restore(owners.get(0), PurgeFence.HIGHEST, backup.page().keyStates());
        nodes.pass(1_000);
        assertTrue(nodes.restores.get(taken).isRestored());
        assertEquals(
                List.of("v"), MiniCluster.texts(nodes.get(owners.get(2), KEY).versions()));
    }

    @Test
    void a_backup_from_after_all_purges_is_accepted() {
        writeAndDelete();
        nodes.pass(3 * AGE_MILLIS);
        nodes.put(owners.get(0), KEY, CausalContext.EMPTY, "new");
        BackupReply backup = nodes.backUp(owners.get(1), partition, BackupSection.STATES, null);
        assertTrue(!backup.fence().isNone());

        long taken =
                nodes.restore(nodes.nonOwner(KEY), backup.fence(), backup.page().keyStates());
        nodes.pass(1_000);

        assertTrue(nodes.restores.get(taken).isRestored());
        assertEquals(
                List.of("new"), MiniCluster.texts(nodes.get(owners.get(2), KEY).versions()));
    }
}
