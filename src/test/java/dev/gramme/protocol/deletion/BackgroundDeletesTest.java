package dev.gramme.protocol.deletion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Actions;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.clock.ClusterTime;
import dev.gramme.protocol.deletion.BackgroundDelete.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackgroundDeletesTest {
    private static final long ACTOR = 1;
    private static final long UNKNOWN_ACTOR = 1L << 50;
    private static final KeyRange RANGE = new KeyRange("b", Bytes.utf8("k"), Bytes.EMPTY);

    private final SharedStore store = new SharedStore();
    private final SharedStore.Node node = store.new Node("n1", ACTOR);
    private final List<DeleteAnswer> answers = new ArrayList<>();

    @BeforeEach
    void fill() {
        for (int i = 0; i < 9; i++) {
            write("k" + i, "early", ACTOR, store.nowMillis);
        }
        write("other", "early", ACTOR, store.nowMillis);
    }

    private void write(String key, String value, long actor, long wallMillis) {
        Key name = Key.of("b", key);
        Content content = Content.value(Bytes.utf8(value), "text/plain");
        store.write(
                name,
                new PutCommand(name, CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT),
                actor,
                HybridLogicalClock.firstOf(wallMillis));
    }

    private List<String> values(String key) {
        return store.states.get(Key.of("b", key)).values().stream()
                .map(Version::content)
                .map(content -> content.value().text())
                .toList();
    }

    private long keys() {
        return store.states.entrySet().stream()
                .filter(state -> RANGE.contains(state.getKey()))
                .filter(state -> !state.getValue().values().isEmpty())
                .count();
    }

    private BackgroundDelete last() {
        return assertInstanceOf(DeleteAnswer.Found.class, answers.getLast()).delete();
    }

    private BackgroundDelete find(SharedStore.Node asked, String id) {
        asked.deletes.find(id, answers::add);
        store.pass(1);
        return last();
    }

    @Test
    void a_repeated_request_does_not_begin_anew_without_the_owners_of_the_statuses() {
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        write("k0", "later", ACTOR, store.nowMillis);

        store.reachesNoOwner = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);

        assertInstanceOf(DeleteAnswer.Failed.class, answers.getLast());
        assertEquals(List.of("later"), values("k0"));
    }

    @Test
    void only_keys_with_the_prefix_are_deleted_and_every_node_knows_it() {
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        assertEquals(0, keys());
        assertEquals(List.of("early"), values("other"));
        BackgroundDelete done = find(store.new Node("n2", 2), "d");
        assertEquals(State.DONE, done.state());
        assertEquals(9, done.deleted());
    }

    /** The coordinator may lack a version, and so would not know what the delete removes. */
    @Test
    void the_delete_of_a_document_brings_what_was_found() {
        Key ann = Key.of("b", "k-ann");
        Content document = Content.value(Bytes.EMPTY, Content.DOCUMENT);
        store.write(ann, new PutCommand(ann, CausalContext.EMPTY, 0, document, RequestOptions.DEFAULT), ACTOR, 1);
        VersionSet state = store.states.get(ann);
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        List<PutCommand> withFound = store.puts.stream()
                .filter(put -> put.mode() instanceof WriteMode.AfterRead)
                .toList();
        assertEquals(List.of(ann), withFound.stream().map(PutCommand::key).toList());
        assertEquals(state, ((WriteMode.AfterRead) withFound.getFirst().mode()).state());
    }

    @Test
    void later_values_stay_although_their_clocks_are_behind() {
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(50);
        assertEquals("too few nodes", find(node, "d").problem());
        write("k3", "late", ACTOR, store.nowMillis - 10_000);
        store.refusesDeletes = false;
        store.pass(500);
        assertEquals(List.of("late"), values("k3"));
        assertEquals(1, keys());
    }

    @Test
    void times_decide_about_versions_of_unknown_actors() {
        write("k1", "early", UNKNOWN_ACTOR, store.nowMillis - 100);
        write("k1", "late", UNKNOWN_ACTOR, store.nowMillis + 100);
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        assertEquals(List.of("late"), values("k1"));
    }

    @Test
    void the_usual_skew_of_a_silent_member_neither_loses_its_later_value_nor_spares_its_earlier_one() {
        long skewMillis = 2 * ClusterTime.PRECISION_MILLIS;
        store.hasAllMembers = false;
        write("k1", "early", UNKNOWN_ACTOR, store.nowMillis + skewMillis);

        node.deletes.begin("d", RANGE, answer -> write("k2", "late", UNKNOWN_ACTOR, store.nowMillis - skewMillis));
        store.pass(2_000);

        assertEquals(List.of(), values("k1"));
        assertEquals(List.of("late"), values("k2"));
    }

    /** A fallback was silent for the first page, so only one owner may have a value that it keeps as a hint. */
    @Test
    void the_listing_reads_as_many_owners_as_any_page_of_hints_needs() {
        store.hintPages.add(new ListOutcome.Hinted(List.of(), Key.of("b", "k4"), /* owners= */ 3));
        store.hintPages.add(new ListOutcome.Hinted(List.of(), /* last= */ null, /* owners= */ 2));

        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);

        assertEquals(3, store.listings.getFirst().options().r());
    }

    @Test
    void tombstones_are_older_than_later_values() {
        long beganMillis = store.nowMillis;
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(10_000);
        store.refusesDeletes = false;
        store.pass(500);
        List<PutCommand> deletes =
                store.puts.stream().filter(put -> Actions.isDelete(put)).toList();
        assertEquals(9, deletes.size());
        deletes.forEach(put -> assertTrue(HybridLogicalClock.millis(put.requestTime()) < beganMillis));
    }

    @Test
    void another_node_goes_on_if_one_stops() {
        SharedStore.Node second = store.new Node("n2", 2);
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        node.stopped = true;
        store.refusesDeletes = false;
        store.pass(2_000);
        assertEquals(9, keys(), "the first node may only be slow");
        store.pass(3_000);
        assertEquals(0, keys());
        assertEquals(State.DONE, find(second, "d").state());
    }

    @Test
    void a_node_that_restarts_goes_on_at_once() {
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        node.stopped = true;
        store.refusesDeletes = false;
        store.new Node("n1", 3);
        store.pass(500);
        assertEquals(0, keys());
    }

    @Test
    void a_delete_that_another_node_cancels_stops_permanently() {
        SharedStore.Node second = store.new Node("n2", 2);
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        second.deletes.cancel("d", answers::add);
        store.pass(200);
        assertEquals(State.CANCELLED, last().state());
        store.refusesDeletes = false;
        store.pass(10_000);
        assertEquals(9, keys());
        assertEquals(State.CANCELLED, find(node, "d").state());
    }

    @Test
    void a_node_that_has_not_noticed_the_cancellation_of_its_delete_shows_it_all_the_same() {
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        store.new Node("n2", 2).deletes.cancel("d", answers::add);
        store.pass(10);
        assertEquals(State.CANCELLED, last().state());
        assertEquals(State.CANCELLED, find(node, "d").state());
    }

    /** The node may have been paused together with its virtual machine. */
    @Test
    void a_paused_node_does_not_go_on_with_a_delete_that_was_cancelled_and_forgotten() {
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        node.pause();
        cancelAndForget("d");
        node.goOn();
        store.pass(10_000);
        // Some keys may go before the node looks for the status.
        assertTrue(keys() >= 5, "keys left: " + keys());
        assertEquals(State.CANCELLED, find(node, "d").state());
    }

    /** A node that was cut off may hold such a status. */
    @Test
    void a_delete_that_was_cancelled_and_forgotten_stays_cancelled_when_an_earlier_status_comes_back() {
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        Content running = store.states
                .get(BackgroundDeletes.STATUSES)
                .siblings()
                .getFirst()
                .content();
        cancelAndForget("d");
        PutCommand earlier =
                new PutCommand(BackgroundDeletes.STATUSES, CausalContext.EMPTY, 0, running, RequestOptions.DEFAULT);
        store.write(BackgroundDeletes.STATUSES, earlier, UNKNOWN_ACTOR, 1);
        store.pass(10_000);
        assertEquals(9, keys());
        assertEquals(State.CANCELLED, find(node, "d").state());
    }

    private void cancelAndForget(String id) {
        SharedStore.Node other = store.new Node("n2", 2);
        other.deletes.cancel(id, answers::add);
        store.pass(500);
        forget(id, other);
    }

    private void forget(String id, SharedStore.Node other) {
        store.refusesDeletes = false;
        for (int i = 0; i <= BackgroundDeletes.MAX_OVER + 1; i++) {
            other.deletes.begin("later" + i, new KeyRange("b", Bytes.utf8("x"), Bytes.EMPTY), answers::add);
            store.pass(500);
        }
        other.deletes.find(id, answers::add);
        store.pass(10);
        assertInstanceOf(DeleteAnswer.Unknown.class, answers.getLast());
    }

    @Test
    void a_repeated_request_does_not_begin_a_cancelled_delete_again() {
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        cancelAndForget("d");
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(10_000);
        assertEquals(State.CANCELLED, last().state());
        assertEquals(9, keys());
    }

    @Test
    void a_repeated_request_begins_no_second_delete_although_the_first_is_forgotten() {
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        write("k1", "late", ACTOR, store.nowMillis);
        forget("d", node);
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        assertEquals(State.DONE, last().state());
        assertEquals(List.of("late"), values("k1"));
    }

    /** Both sides of a network partition go on from the same status. */
    @Test
    void a_write_that_replaces_one_version_more_has_another_idempotency_key() {
        CausalContext one = CausalContext.EMPTY.withDot(new Dot(7, 5));
        assertNotEquals(
                DeleteJobStore.idempotencyKey("d", Bytes.EMPTY, one),
                DeleteJobStore.idempotencyKey("d", Bytes.EMPTY, one.withDot(new Dot(7, 9))));
    }

    @Test
    void statuses_of_the_same_revision_have_different_idempotency_keys() {
        store.refusesDeletes = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(2_000);
        node.deletes.cancel("d", answers::add);
        store.pass(500);
        Map<List<Object>, PutCommand> writes = new HashMap<>();
        for (PutCommand put : store.puts) {
            PutCommand before =
                    writes.putIfAbsent(List.of(put.key(), put.action().idempotencyKey()), put);
            assertTrue(before == null || before.action().equals(put.action()), "one key for two writes: " + put);
        }
        assertTrue(writes.size() > 10, "only " + writes.size() + " writes");
    }

    @Test
    void a_repeated_request_begins_no_second_delete() {
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        write("k1", "late", ACTOR, store.nowMillis);
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        assertEquals(State.DONE, last().state());
        assertEquals(List.of("late"), values("k1"));
        node.deletes.begin("d", KeyRange.all("b"), answers::add);
        store.pass(500);
        assertEquals(
                Failure.IDEMPOTENCY_KEY_REUSED,
                assertInstanceOf(DeleteAnswer.Failed.class, answers.getLast()).failure());
    }

    @Test
    void simultaneous_requests_at_one_node_begin_no_more_deletes_than_may_run() {
        store.refusesDeletes = true;
        for (int i = 0; i < 50; i++) {
            node.deletes.begin("running" + i, RANGE, answers::add);
        }
        store.pass(100);

        assertEquals(
                BackgroundDeletes.MAX_RUNNING,
                answers.stream().filter(DeleteAnswer.Found.class::isInstance).count());
    }

    @Test
    void the_number_of_running_and_of_remembered_deletes_is_bounded() {
        store.refusesDeletes = true;
        for (int i = 0; i <= BackgroundDeletes.MAX_RUNNING; i++) {
            node.deletes.begin("running" + i, RANGE, answers::add);
            store.pass(10);
        }
        String refusal =
                assertInstanceOf(DeleteAnswer.Failed.class, answers.getLast()).detail();
        assertTrue(refusal.startsWith("16 background deletes are running"), refusal);
        store.refusesDeletes = false;
        store.pass(1_000);
        for (int i = 0; i < 40; i++) {
            node.deletes.begin("later" + i, RANGE, answers::add);
            store.pass(500);
        }
        int statuses = store.states.get(BackgroundDeletes.STATUSES).siblings().size();
        assertEquals(BackgroundDeletes.MAX_OVER + 1, statuses);
        assertEquals(State.DONE, find(node, "later39").state());
    }

    @Test
    void no_delete_begins_until_the_time_is_confirmed() {
        store.trust = Now.Trust.UNCONFIRMED;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);

        assertEquals(List.of(new DeleteAnswer.Failed(Failure.UNAVAILABLE, Now.NOT_CONFIRMED, false)), answers);
        assertEquals(9, keys());
    }

    @Test
    void a_request_that_was_not_stored_deletes_nothing() {
        store.refusesWrites = true;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        store.refusesWrites = false;
        store.pass(500);

        assertInstanceOf(DeleteAnswer.Failed.class, answers.getLast());
        assertEquals(9, keys());
    }

    @Test
    void a_delete_is_done_only_after_a_strict_listing() {
        store.hasMostOwners = false;
        node.deletes.begin("d", RANGE, answers::add);
        store.pass(500);
        assertFalse(find(node, "d").isOver());

        store.hasMostOwners = true;
        store.pass(500);
        assertEquals(State.DONE, find(node, "d").state());
    }
}
