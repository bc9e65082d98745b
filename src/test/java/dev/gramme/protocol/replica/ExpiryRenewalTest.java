package dev.gramme.protocol.replica;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A renewal changes nothing but the expiry of a value; deletes and replacements made meanwhile hold. */
class ExpiryRenewalTest {
    private static final Key KEY = Key.of("b", "k");
    private static final CausalContext NOTHING = CausalContext.EMPTY;

    private final MiniCluster four = new MiniCluster(4, 3);
    private final NodeId outsider = four.nonOwner(KEY);
    private final NodeId owner = four.owners(KEY).getFirst();

    @Test
    void a_renewed_value_expires_later_at_every_replica() {
        for (NodeId asked : List.of(owner, outsider)) {
            put(owner, four.get(owner, KEY).versions().context(), "v", 20);
            four.pass(6_000);
            PutOutcome.Written renewed = (PutOutcome.Written) four.renew(asked, KEY, four.get(asked, KEY), 20);
            assertTrue(renewed.expiresMillis() > four.wallMillis() + 17_000);
            four.pass(10_000);
            for (NodeId replica : four.owners(KEY)) {
                assertEquals(
                        renewed.expiresMillis(),
                        four.held(replica, KEY).siblings().getFirst().content().expiresMillis());
            }
            assertEquals(List.of("v"), texts(four.get(outsider, KEY).visible()));
            four.pass(20_000);
            assertEquals(List.of(), texts(four.get(outsider, KEY).visible()));
        }
        assertEquals(0, four.count(MetricEvent.VERSION_ALTERED));
    }

    @Test
    void a_read_state_can_be_stored_at_more_nodes() {
        put(owner, NOTHING, "v", 60);
        GetOutcome.Read read = four.get(outsider, KEY);
        assertInstanceOf(PutOutcome.Written.class, four.renew(outsider, KEY, read, TimeToLive.UNLIMITED));
        assertEquals(0, four.count(MetricEvent.VERSION_ALTERED));
    }

    @Test
    void a_value_deleted_since_it_was_read_stays_deleted() {
        PutOutcome.Written written = put(owner, NOTHING, "v", 60);
        GetOutcome.Read read = four.get(outsider, KEY);
        PutCommand delete = four.command(KEY, written.context(), "");
        Content tombstone = Content.delete().withIdempotencyKey(delete.action().idempotencyKey());
        four.put(owner, new PutCommand(KEY, delete.seen(), 0, tombstone, delete.options()));
        assertInstanceOf(PutOutcome.Written.class, four.renew(outsider, KEY, read, 600));
        for (NodeId node : four.ids) {
            assertEquals(1, four.get(node, KEY).versions().siblings().size());
            assertTrue(four.get(node, KEY)
                    .versions()
                    .siblings()
                    .getFirst()
                    .content()
                    .tombstone());
        }
    }

    @Test
    void a_value_replaced_since_it_was_read_stays_replaced_and_keeps_its_own_expiry() {
        PutOutcome.Written old = put(owner, NOTHING, "old", 60);
        GetOutcome.Read read = four.get(outsider, KEY);
        PutOutcome.Written now = put(owner, old.context(), "new", 30);
        four.renew(outsider, KEY, read, 600);
        GetOutcome.Read after = four.get(owner, KEY);
        assertEquals(List.of("new"), texts(after.versions()));
        assertEquals(
                now.expiresMillis(),
                after.versions().siblings().getFirst().content().expiresMillis());
    }

    @Test
    void a_write_that_saw_the_value_before_it_was_renewed_replaces_it() {
        PutOutcome.Written old = put(owner, NOTHING, "old", 60);
        four.renew(outsider, KEY, four.get(outsider, KEY), 600);
        put(owner, old.context(), "new", 60);
        assertEquals(List.of("new"), texts(four.get(outsider, KEY).versions()));
    }

    @Test
    void a_value_expired_since_it_was_read_stays_expired() {
        put(owner, NOTHING, "v", 10);
        GetOutcome.Read read = four.get(outsider, KEY);
        four.pass(10_000);
        PutOutcome.Written answer = (PutOutcome.Written) four.renew(outsider, KEY, read, 600);
        assertTrue(answer.expiresMillis() < four.wallMillis());
        assertEquals(List.of(), texts(four.get(owner, KEY).visible()));
    }

    @Test
    void a_renewal_never_makes_a_value_expire_earlier() {
        PutOutcome.Written longer = put(owner, NOTHING, "v", 600);
        assertEquals(
                longer.expiresMillis(),
                ((PutOutcome.Written) four.renew(owner, KEY, four.get(owner, KEY), 10)).expiresMillis());
        put(owner, longer.context(), "for ever", 0);
        assertEquals(0, ((PutOutcome.Written) four.renew(owner, KEY, four.get(owner, KEY), 10)).expiresMillis());
        four.pass(11_000);
        assertEquals(List.of("for ever"), texts(four.get(owner, KEY).visible()));
    }

    @Test
    void an_owner_that_was_down_gets_the_renewal_by_a_hint() {
        put(owner, NOTHING, "v", 60);
        NodeId late = four.owners(KEY).getLast();
        four.down(late);
        PutOutcome.Written renewed = (PutOutcome.Written) four.renew(outsider, KEY, four.get(outsider, KEY), 600);
        four.heal();
        four.pass(5_000);
        assertEquals(
                renewed.expiresMillis(),
                four.held(late, KEY).siblings().getFirst().content().expiresMillis());
    }

    @Test
    void the_hint_of_a_node_that_owns_nothing_counts_only_for_an_owner_that_does_not_answer() {
        put(owner, NOTHING, "v", 60);
        GetOutcome.Read read = four.get(outsider, KEY);
        for (NodeId reached : four.owners(KEY)) {
            four.lost = flight -> flight.message() instanceof Message.ReplicaPut
                    && !flight.to().equals(reached);
            for (int w : List.of(2, 3)) {
                for (boolean strict : List.of(false, true)) {
                    RequestOptions options = options(0, w, strict, 1_000).withTtlSeconds(600);
                    long renewal = four.sendRenewal(outsider, KEY, read, options);
                    assertNull(four.puts.get(renewal), "one owner has it");
                    four.pass(1_010);
                    boolean isEnough = w == 2 && !strict;
                    Class<? extends PutOutcome> expected =
                            isEnough ? PutOutcome.Written.class : PutOutcome.Indeterminate.class;
                    assertInstanceOf(expected, four.puts.get(renewal), reached + ", w=" + w + ", strict: " + strict);
                }
            }
        }
    }

    @Test
    void a_hint_that_could_not_be_written_is_not_replaced_while_its_owner_may_answer() {
        MiniCluster five = new MiniCluster(5, 3);
        List<NodeId> owners = five.owners(KEY);
        NodeId asked = five.nonOwner(KEY);
        five.put(owners.getFirst(), KEY, NOTHING, "v");
        GetOutcome.Read read = five.get(asked, KEY);
        five.waitingLog = asked::equals;
        five.lost = flight -> flight.message() instanceof Message.ReplicaPut
                && owners.contains(flight.to())
                && !flight.to().equals(owners.get(1));
        RequestOptions options = options(0, 2, false, 1_000).withTtlSeconds(600);
        long renewal = five.sendRenewal(asked, KEY, read, options);
        assertNull(five.puts.get(renewal), "one owner has it");
        five.pass(1_010);
        assertInstanceOf(PutOutcome.Written.class, five.puts.get(renewal));
    }

    @Test
    void a_hint_for_the_owner_that_refused_last_counts_when_it_is_durable() {
        put(owner, NOTHING, "v", 60);
        GetOutcome.Read read = four.get(outsider, KEY);
        NodeId last = four.owners(KEY).getLast();
        List<Long> ids = new ArrayList<>();
        four.lost = flight ->
                flight.to().equals(last) && flight.message() instanceof Message.ReplicaPut put && ids.add(put.id());
        RequestOptions options = options(0, 3, false, 1_000).withTtlSeconds(600);
        long renewal = four.sendRenewal(outsider, KEY, read, options);
        four.deliver(last, outsider, new Message.ReplicaPutReply(ids.getFirst(), ReplicaStatus.STORAGE_FULL));
        assertInstanceOf(PutOutcome.Written.class, four.puts.get(renewal));
    }

    private PutOutcome.Written put(NodeId at, CausalContext seen, String value, int ttlSeconds) {
        PutCommand command = four.command(KEY, seen, value);
        return (PutOutcome.Written) four.put(at, with(command, RequestOptions.DEFAULT.withTtlSeconds(ttlSeconds)));
    }
}
