package dev.gramme.protocol.dataplane;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Puts, gets and hints, one decision at a time. */
class DataPlaneTest {
    private static final Key KEY = Key.of("b", "k");
    private static final CausalContext NOTHING = CausalContext.EMPTY;

    private final MiniCluster five = new MiniCluster(5, 3);

    @Test
    void a_put_anywhere_is_read_anywhere() {
        five.put(five.nonOwner(KEY), KEY, NOTHING, "v");
        for (NodeId node : five.ids) {
            assertEquals(List.of("v"), texts(five.get(node, KEY).versions()));
        }
        for (NodeId owner : five.owners(KEY)) {
            assertEquals(List.of("v"), texts(five.held(owner, KEY)));
        }
        assertEquals(0, five.hints());
    }

    @Test
    void at_its_limit_a_node_still_coordinates_a_put_that_no_other_node_answers() {
        MiniCluster limited = new MiniCluster(5, 3, 1);
        List<NodeId> owners = limited.owners(KEY);
        limited.ids.stream().filter(id -> !id.equals(owners.get(0))).forEach(limited::silentlyDown);
        RequestOptions options = RequestOptions.DEFAULT
                .withR(1)
                .withW(1)
                .withTimeoutMillis(2_000)
                .withPreferred(owners.get(1));
        PutCommand put = MiniCluster.with(limited.command(KEY, NOTHING, "v"), options);
        assertInstanceOf(PutOutcome.Written.class, limited.put(owners.get(0), put));
    }

    @Test
    void a_delete_leaves_a_tombstone_at_each_owner_and_no_value() {
        PutOutcome.Written written = five.put(five.ids.get(0), KEY, NOTHING, "v");
        PutCommand put = five.command(KEY, written.context(), "");
        Content delete = Content.delete().withIdempotencyKey(put.action().idempotencyKey());
        five.put(five.ids.get(1), new PutCommand(KEY, put.seen(), 0, delete, put.options()));
        for (NodeId owner : five.owners(KEY)) {
            assertEquals(List.of(), texts(five.held(owner, KEY)));
            assertEquals(1, five.held(owner, KEY).siblings().size());
        }
    }

    @Test
    void two_writers_with_one_context_make_two_siblings_everywhere_and_both_contexts_merged_leave_one() {
        CausalContext seen = five.put(five.ids.get(0), KEY, NOTHING, "first").context();
        five.put(five.ids.get(1), KEY, seen, "left");
        five.put(five.ids.get(2), KEY, seen, "right");
        for (NodeId owner : five.owners(KEY)) {
            assertEquals(List.of("left", "right"), texts(five.held(owner, KEY)));
        }
        CausalContext both = five.get(five.ids.get(3), KEY).versions().context();
        five.put(five.ids.get(4), KEY, both, "merged");
        for (NodeId owner : five.owners(KEY)) {
            assertEquals(List.of("merged"), texts(five.held(owner, KEY)));
        }
    }

    @Test
    void a_put_without_context_makes_siblings_or_overwrites_by_the_buckets_policy() {
        five.bucket("last", ConflictPolicy.LAST_WRITE_WINS);
        Key last = Key.of("last", "k");
        for (Key key : List.of(KEY, last)) {
            five.put(five.ids.get(0), key, NOTHING, "old");
            five.put(five.ids.get(1), key, NOTHING, "young");
        }
        assertEquals(
                List.of("old", "young"), texts(five.get(five.ids.get(2), KEY).versions()));
        assertEquals(List.of("young"), texts(five.get(five.ids.get(2), last).versions()));
    }

    @Test
    void the_context_of_an_answer_hides_no_sibling_that_the_writer_has_not_seen() {
        NodeId owner = five.owners(KEY).get(0);
        five.put(owner, KEY, NOTHING, "another's");
        CausalContext mine = five.put(owner, KEY, NOTHING, "mine").context();
        five.put(owner, KEY, mine, "mine again");
        assertTrue(texts(five.held(owner, KEY)).contains("another's"));
    }

    @Test
    void a_fallback_keeps_a_hint_for_an_owner_that_is_down_and_delivers_it() {
        NodeId absent = five.owners(KEY).get(2);
        five.down(absent);
        PutOutcome.Written written = five.put(five.owners(KEY).get(0), KEY, NOTHING, "v");
        assertEquals(2, written.acks());
        assertEquals(1, five.hints());
        five.heal();
        five.pass(1_000);
        assertEquals(List.of("v"), texts(five.held(absent, KEY)));
        assertEquals(0, five.hints());
    }

    @Test
    void without_a_spare_node_the_coordinator_keeps_a_hint_that_points_to_its_own_state() {
        MiniCluster three = new MiniCluster(3, 3);
        NodeId absent = three.ids.get(2);
        three.down(absent);
        three.put(three.ids.get(0), KEY, NOTHING, "v");
        VersionSet pointer = three.disks.get(three.ids.get(0)).hint(KEY, absent);
        assertTrue(pointer != null && pointer.isEmpty());
        three.heal();
        three.pass(1_000);
        assertEquals(List.of("v"), texts(three.held(absent, KEY)));
        assertEquals(0, three.hints());
    }

    @Test
    void a_fallback_replaces_a_silent_owner_after_the_replica_timeout() {
        NodeId silent = five.owners(KEY).get(2);
        five.silentlyDown(silent);
        five.put(five.owners(KEY).get(0), KEY, NOTHING, "v");
        assertEquals(1, five.hints());
        five.heal();
        five.pass(11_000);
        assertEquals(List.of("v"), texts(five.held(silent, KEY)));
        assertEquals(0, five.hints());
    }

    @Test
    void fallbacks_alone_take_a_write_when_every_owner_is_down() {
        five.owners(KEY).forEach(five::down);
        PutOutcome.Written written = five.put(five.nonOwner(KEY), KEY, NOTHING, "v");
        assertEquals(2, written.acks());
        assertEquals(List.of("v"), texts(five.get(five.nonOwner(KEY), KEY).versions()));
        five.heal();
        five.pass(2_000);
        for (NodeId owner : five.owners(KEY)) {
            assertEquals(List.of("v"), texts(five.held(owner, KEY)));
        }
        assertEquals(0, five.hints());
    }

    @Test
    void a_fallback_that_has_delivered_its_hints_becomes_a_new_actor() {
        five.owners(KEY).forEach(five::down);
        NodeId fallback = five.nonOwner(KEY);
        long before = five.disks.get(fallback).hintActor;
        five.put(fallback, KEY, NOTHING, "v");
        five.heal();
        five.pass(2_000);
        assertTrue(five.disks.values().stream().anyMatch(d -> d.hintActor != before && d.hintActor % 500 != 0));
    }

    @Test
    void a_spare_node_keeps_the_hint_when_the_disk_of_the_fallback_fills() {
        MiniCluster seven = new MiniCluster(7, 3);
        List<NodeId> owners = seven.owners(KEY);
        owners.forEach(seven::down);
        PreferenceList list = seven.view().forWrites(seven.ring.partitionOf(KEY));
        NodeId fallback = list.entries().get(0).node();
        seven.waitingLog = fallback::equals;
        seven.send(fallback, seven.command(KEY, NOTHING, "v"));
        seven.disks.get(fallback).writable = false;
        seven.sleep(500);
        NodeId spare = list.spare().get(0);
        assertNotNull(seven.disks.get(spare).hint(KEY, owners.get(0)));
        assertNull(seven.disks.get(spare).hint(KEY, fallback));
    }

    @Test
    void a_put_whose_coordinator_cannot_be_reached_goes_to_the_next_and_makes_one_version() {
        NodeId first = five.owners(KEY).get(0);
        five.refused = f -> f.to().equals(first) && f.message() instanceof Message.CoordinatePut;
        assertInstanceOf(PutOutcome.Written.class, five.put(five.nonOwner(KEY), five.command(KEY, NOTHING, "v")));
        assertEquals(1, five.get(first, KEY).versions().siblings().size());
        assertEquals(1, five.count(MetricEvent.PUT_FORWARD_RETRIED));
    }

    @Test
    void a_put_coordinated_twice_because_the_first_answer_was_lost_collapses_to_one_version() {
        five.lost = f -> f.message() instanceof Message.CoordinatePutReply
                && f.from().equals(five.owners(KEY).get(0));
        five.put(five.nonOwner(KEY), KEY, NOTHING, "v");
        for (NodeId owner : five.owners(KEY)) {
            assertEquals(1, five.held(owner, KEY).siblings().size());
        }
        assertTrue(five.count(MetricEvent.PUT_FORWARD_RETRIED) > 0);
    }

    @Test
    void a_stale_replica_is_repaired_by_a_read() {
        NodeId stale = five.owners(KEY).get(1);
        five.put(five.owners(KEY).get(0), KEY, NOTHING, "v");
        five.disks.get(stale).owned.clear();
        five.pass(500);
        five.get(stale, KEY);
        assertEquals(List.of("v"), texts(five.held(stale, KEY)));
        assertTrue(five.count(MetricEvent.READ_REPAIR) > 0);
    }

    @Test
    void a_read_repairs_nobody_while_the_newest_version_may_still_be_on_its_way() {
        NodeId stale = five.owners(KEY).get(1);
        five.send(five.owners(KEY).get(0), five.command(KEY, NOTHING, "v"));
        five.disks.get(stale).owned.clear();
        long request = five.send(stale, new GetCommand(KEY, options(2, 0, false, 1_000)));
        assertInstanceOf(GetOutcome.Read.class, five.gets.get(request));
        assertEquals(0, five.count(MetricEvent.READ_REPAIR));
    }

    @Test
    void a_strict_read_whose_answers_were_lost_asks_again_and_does_not_wait_for_its_deadline() {
        five.put(five.owners(KEY).get(0), KEY, NOTHING, "v");
        five.owners(KEY).forEach(five::silentlyDown);
        long request = five.send(five.nonOwner(KEY), new GetCommand(KEY, options(2, 0, true, 5_000)));
        five.pass(300);
        five.heal();
        five.pass(200);
        assertInstanceOf(GetOutcome.Read.class, five.gets.get(request));
        assertEquals(2, five.count(MetricEvent.GET_ASKED_AGAIN));
    }

    @Test
    void a_read_asks_one_more_replica_when_one_is_slow() {
        five.put(five.owners(KEY).get(0), KEY, NOTHING, "v");
        five.silentlyDown(five.owners(KEY).get(1));
        five.silentlyDown(five.nonOwner(KEY));
        NodeId reader = five.owners(KEY).get(0);
        long request = five.send(reader, new GetCommand(KEY, options(2, 0, false, 1_000)));
        five.pass(60);
        assertInstanceOf(GetOutcome.Read.class, five.gets.get(request));
        assertTrue(five.count(MetricEvent.GET_HEDGED) > 0);
    }

    @Test
    void a_read_waits_for_slow_owners_before_it_asks_fallbacks() {
        MiniCluster seven = new MiniCluster(7, 3);
        seven.put(seven.owners(KEY).get(0), KEY, NOTHING, "v");
        seven.owners(KEY).forEach(seven::silentlyDown);
        long request = seven.send(seven.nonOwner(KEY), new GetCommand(KEY, options(2, 0, false, 1_000)));
        seven.pass(300);
        assertNull(seven.gets.get(request));
        assertEquals(0, seven.count(MetricEvent.FALLBACK_ASKED));
    }

    @Test
    void a_strict_quorum_takes_no_fallback() {
        five.down(five.owners(KEY).get(1));
        five.down(five.owners(KEY).get(2));
        NodeId up = five.owners(KEY).get(0);
        PutCommand strict = with(five.command(KEY, NOTHING, "v"), options(0, 2, true, 1_000));
        PutOutcome.Failed put = (PutOutcome.Failed) five.put(up, strict);
        GetOutcome.Failed get = (GetOutcome.Failed) five.get(up, KEY, options(2, 0, true, 1_000));
        assertEquals(Failure.UNAVAILABLE, put.failure());
        assertEquals(Failure.UNAVAILABLE, get.failure());
        assertTrue(five.held(up, KEY).isEmpty());
    }

    @Test
    void a_put_short_of_w_at_its_deadline_is_indeterminate_and_a_get_short_of_r_timed_out() {
        NodeId alone = five.owners(KEY).get(0);
        five.ids.stream().filter(n -> !n.equals(alone)).forEach(five::silentlyDown);
        PutOutcome put = five.put(alone, with(five.command(KEY, NOTHING, "v"), options(0, 2, false, 1_000)));
        assertEquals(1, assertInstanceOf(PutOutcome.Indeterminate.class, put).acks());
        GetOutcome get = five.get(alone, KEY, options(2, 0, false, 1_000));
        assertEquals(Failure.TIMEOUT, ((GetOutcome.Failed) get).failure());
        assertTrue(five.hints() > 0);
        five.heal();
        five.pass(30_000);
        for (NodeId owner : five.owners(KEY)) {
            assertEquals(List.of("v"), texts(five.held(owner, KEY)));
        }
    }

    @Test
    void doubled_messages_change_nothing() {
        five.doubled = true;
        CausalContext seen = five.put(five.nonOwner(KEY), KEY, NOTHING, "one").context();
        five.put(five.nonOwner(KEY), KEY, seen, "two");
        assertEquals(List.of("two"), texts(five.get(five.nonOwner(KEY), KEY).versions()));
        assertEquals(2, five.count(MetricEvent.PUT_COORDINATED));
    }

    @Test
    void a_request_beyond_the_limit_is_refused_as_overloaded() {
        MiniCluster small = new MiniCluster(3, 3, 2);
        small.lost = f -> true;
        NodeId node = small.ids.get(0);
        small.send(node, small.command(KEY, NOTHING, "1"));
        small.send(node, small.command(KEY, NOTHING, "2"));
        long third = small.send(node, small.command(KEY, NOTHING, "3"));
        PutOutcome refused = small.puts.get(third);
        assertEquals(Failure.OVERLOADED, ((PutOutcome.Failed) refused).failure());
    }

    @Test
    void a_w_above_n_is_refused_as_impossible() {
        PutCommand four = with(five.command(KEY, NOTHING, "v"), options(0, 4, false, 1_000));
        assertEquals(Failure.IMPOSSIBLE_QUORUM, ((PutOutcome.Failed) five.put(five.ids.get(0), four)).failure());
    }

    @Test
    void a_node_whose_disk_is_full_passes_the_put_to_another_and_still_reads() {
        NodeId full = five.owners(KEY).get(0);
        five.put(full, KEY, NOTHING, "v");
        five.disks.get(full).writable = false;
        PutOutcome.Written written = five.put(full, KEY, NOTHING, "w");
        assertTrue(!written.coordinator().equals(full));
        assertEquals(List.of("v", "w"), texts(five.get(full, KEY).versions()));
    }

    @Test
    void a_store_that_forgot_its_own_writes_goes_on_as_a_new_actor() {
        NodeId forgetful = five.owners(KEY).get(0);
        CausalContext seen = five.put(forgetful, KEY, NOTHING, "v").context();
        five.disks.get(forgetful).owned.clear();
        long before = five.disks.get(forgetful).actor;
        five.put(forgetful, KEY, seen, "w");
        assertTrue(five.disks.get(forgetful).actor != before);
        assertEquals(List.of("w"), texts(five.get(five.nonOwner(KEY), KEY).versions()));
    }

    @Test
    void a_key_with_too_many_siblings_takes_only_writes_that_merge_them() {
        for (int i = 0; i < 128; i++) {
            five.send(five.owners(KEY).get(0), five.command(KEY, NOTHING, "v" + i));
        }
        for (NodeId node : List.of(five.owners(KEY).get(1), five.nonOwner(KEY))) {
            PutCommand blind = with(five.command(KEY, NOTHING, "one more"), options(0, 0, false, 100));
            assertEquals(Failure.TOO_MANY_SIBLINGS, ((PutOutcome.Failed) five.put(node, blind)).failure());
        }
        assertEquals(0, five.count(MetricEvent.PUT_FORWARD_RETRIED));
        VersionSet all = five.get(five.nonOwner(KEY), KEY).versions();
        assertEquals(128, all.siblings().size());
        five.put(five.nonOwner(KEY), KEY, all.context(), "merged");
        assertEquals(List.of("merged"), texts(five.get(five.nonOwner(KEY), KEY).versions()));
    }

    @Test
    void explain_shows_what_each_replica_holds_and_who_is_down() {
        five.put(five.nonOwner(KEY), KEY, NOTHING, "v");
        five.down(five.owners(KEY).get(2));
        Explanation explanation = five.explain(five.owners(KEY).get(0), KEY);
        assertEquals(5, explanation.replicas().size());
        assertEquals("ok", explanation.replicas().get(0).answer());
        assertEquals("down", explanation.replicas().get(2).answer());
        assertEquals(List.of("v"), texts(explanation.merged()));
    }
}
