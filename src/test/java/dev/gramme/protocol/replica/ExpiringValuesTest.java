package dev.gramme.protocol.replica;

import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Actions;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ExpiringValuesTest {
    private static final Key KEY = Key.of("b", "k");
    private static final CausalContext NOTHING = CausalContext.EMPTY;

    private final MiniCluster four = new MiniCluster(4, 3);
    private final NodeId outsider = four.nonOwner(KEY);
    private final NodeId owner = four.owners(KEY).getFirst();

    @Test
    void the_expiry_is_set_once_and_equal_at_every_replica() {
        long before = four.wallMillis();
        PutOutcome.Written written = put(outsider, NOTHING, "v", 60);
        assertTrue(written.expiresMillis() >= before + 60_000 && written.expiresMillis() <= four.wallMillis() + 60_000);
        for (NodeId replica : four.owners(KEY)) {
            VersionSet held = four.held(replica, KEY);
            assertEquals(
                    written.expiresMillis(),
                    held.siblings().getFirst().content().expiresMillis());
        }
    }

    @Test
    void a_client_may_name_the_end_itself() {
        long end = four.wallMillis() + 12_345;
        PutCommand command = four.command(KEY, NOTHING, "v");
        Content content = Actions.contentOf(command).withExpiry(end);
        PutCommand ending = new PutCommand(KEY, NOTHING, 0, content, command.options());
        assertEquals(end, ((PutOutcome.Written) four.put(outsider, ending)).expiresMillis());
        assertEquals(end, four.held(owner, KEY).siblings().getFirst().content().expiresMillis());
    }

    @Test
    void a_retry_does_not_postpone_the_expiry() {
        PutCommand command = with(four.command(KEY, NOTHING, "v"), RequestOptions.DEFAULT.withTtlSeconds(60));
        PutOutcome.Written first = (PutOutcome.Written) four.put(owner, command);
        four.pass(10_000);
        PutOutcome.Written again = (PutOutcome.Written) four.put(owner, command);
        assertEquals(first.dot(), again.dot());
        assertEquals(first.expiresMillis(), again.expiresMillis());
    }

    @Test
    void an_expired_value_is_absent_at_every_node_and_its_state_stays() {
        put(owner, NOTHING, "v", 10);
        four.pass(11_000);
        for (NodeId node : four.ids) {
            GetOutcome.Read read = four.get(node, KEY);
            assertEquals(List.of(), texts(read.visible()));
            assertEquals(List.of("v"), texts(read.versions()));
        }
        four.owners(KEY).forEach(replica -> assertEquals(List.of("v"), texts(four.held(replica, KEY))));
    }

    @Test
    void read_repair_copies_an_expired_state_but_does_not_revive_the_value() {
        NodeId late = four.owners(KEY).getLast();
        four.silentlyDown(late);
        put(owner, NOTHING, "v", 10);
        four.pass(11_000);
        four.heal();
        four.get(owner, KEY, MiniCluster.options(3, 0, true, 1_000));
        assertEquals(List.of("v"), texts(four.held(late, KEY)));
        assertEquals(List.of(), texts(four.get(late, KEY).visible()));
    }

    @Test
    void a_replacing_put_has_an_expiry_of_its_own() {
        PutOutcome.Written first = put(owner, NOTHING, "short", 10);
        PutOutcome.Written second = put(owner, first.context(), "for ever", TimeToLive.BUCKET_DEFAULT);
        assertEquals(0, second.expiresMillis());
        four.pass(11_000);
        assertEquals(List.of("for ever"), texts(four.get(outsider, KEY).visible()));
    }

    @Test
    void a_writer_that_read_the_value_as_absent_replaces_it() {
        put(owner, NOTHING, "old", 10);
        four.pass(11_000);
        GetOutcome.Read read = four.get(outsider, KEY);
        four.put(outsider, KEY, read.versions().context(), "new");
        assertEquals(List.of("new"), texts(four.get(owner, KEY).versions()));
    }

    @Test
    @Tag("slow")
    void expired_values_do_not_block_a_key_and_vanish_with_the_next_write() {
        for (int i = 0; i < 128; i++) {
            put(owner, NOTHING, "short " + i, 1);
        }
        four.pass(2_000);
        put(owner, NOTHING, "new", TimeToLive.BUCKET_DEFAULT);
        for (NodeId replica : four.owners(KEY)) {
            assertEquals(List.of("new"), texts(four.held(replica, KEY)));
            assertEquals(four.held(owner, KEY), four.held(replica, KEY));
        }
    }

    @Test
    void a_put_without_an_expiry_gets_that_of_the_bucket() {
        four.bucket(BucketProperties.builder("b")
                .quorums(2, 2)
                .ttlSeconds(30)
                .time(1)
                .build());
        PutOutcome.Written ofBucket = put(outsider, NOTHING, "v", TimeToLive.BUCKET_DEFAULT);
        assertNotEquals(0, ofBucket.expiresMillis());
        PutOutcome.Written longer = put(outsider, ofBucket.context(), "v", 300);
        assertTrue(longer.expiresMillis() > ofBucket.expiresMillis() + 200_000);
        assertEquals(
                0, put(outsider, longer.context(), "v", TimeToLive.UNLIMITED).expiresMillis());
    }

    @Test
    void a_delete_does_not_expire() {
        four.bucket(BucketProperties.builder("b")
                .quorums(2, 2)
                .ttlSeconds(30)
                .time(1)
                .build());
        PutOutcome.Written written = put(outsider, NOTHING, "v", TimeToLive.BUCKET_DEFAULT);
        PutCommand delete = four.command(KEY, written.context(), "");
        Content tombstone = Content.delete().withIdempotencyKey(delete.action().idempotencyKey());
        PutOutcome.Written deleted = (PutOutcome.Written)
                four.put(owner, new PutCommand(KEY, delete.seen(), delete.seenTime(), tombstone, delete.options()));
        assertEquals(0, deleted.expiresMillis());
        assertTrue(four.held(owner, KEY).siblings().getFirst().content().tombstone());
    }

    @Test
    void a_time_to_live_counts_from_the_latest_time_that_may_be_right() {
        VersionMinter minter = new VersionMinter(new MemoryDisk(1), new HybridLogicalClock());
        PutCommand put = new PutCommand(
                Key.of("b", "k"),
                CausalContext.EMPTY,
                0,
                Content.value(Bytes.EMPTY, ""),
                RequestOptions.DEFAULT.withTtlSeconds(1));

        PutCommand dated = minter.withRequestTime(
                put, BucketProperties.defaults("b", 3), new Now(0, 10_000, 70_000, Now.Trust.UNCONFIRMED));

        assertEquals(71_000, dated.action().expiresMillis());
    }

    private PutOutcome.Written put(NodeId at, CausalContext seen, String value, int ttlSeconds) {
        PutCommand command = four.command(KEY, seen, value);
        return (PutOutcome.Written) four.put(at, with(command, RequestOptions.DEFAULT.withTtlSeconds(ttlSeconds)));
    }
}
