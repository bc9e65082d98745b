package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two coordinators make a version each of one write, and another write replaces it, in every order that matters. */
class RetriesOfReplacedWritesTest {
    private static final Key KEY = Key.of("b", "k");
    private static final CausalContext NOTHING = CausalContext.EMPTY;

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId alone = three.ids.get(0);
    private final NodeId second = three.ids.get(1);
    private final NodeId third = three.ids.get(2);
    private final PutCommand put = with(three.command(KEY, NOTHING, "old"), options(0, 2, false, 500));

    @Test
    void a_deleted_value_does_not_return_from_a_coordinator_that_was_cut_off() {
        cutOff();
        assertInstanceOf(PutOutcome.Indeterminate.class, three.put(alone, put));
        CausalContext seen = written(three.put(second, put)).context();
        assertInstanceOf(PutOutcome.Written.class, three.put(third, delete(seen)));
        three.heal();
        three.pass(2_000);
        assertNothingIsLeft();
    }

    @Test
    void a_deleted_value_does_not_return_if_the_deleting_coordinator_did_not_hold_it() {
        cutOff();
        assertInstanceOf(PutOutcome.Indeterminate.class, three.put(alone, put));
        three.lost = three.lost.or(f -> f.to().equals(third) && f.message() instanceof Message.ReplicaPut);
        CausalContext seen =
                written(three.put(second, with(put, options(0, 1, false, 500)))).context();
        cutOff();
        assertTrue(three.held(third, KEY).isEmpty());
        assertInstanceOf(PutOutcome.Written.class, three.put(third, delete(seen)));
        three.heal();
        three.pass(2_000);
        assertNothingIsLeft();
    }

    @Test
    void a_retry_after_the_replacement_makes_no_version_and_succeeds() {
        PutOutcome.Written first = written(three.put(alone, put));
        three.put(second, delete(first.context()));
        long collapsed = three.count(MetricEvent.PUT_RETRY_COLLAPSED);
        PutOutcome.Written again = written(three.put(third, put));
        assertEquals(first.dot(), again.dot());
        assertEquals(NOTHING.withDot(first.dot()), again.context());
        assertEquals(collapsed + 1, three.count(MetricEvent.PUT_RETRY_COLLAPSED));
        assertNothingIsLeft();
    }

    @Test
    void a_retry_of_a_present_version_returns_the_same_context() {
        CausalContext first = written(three.put(alone, put)).context();
        CausalContext again = written(three.put(second, put)).context();
        assertEquals(first, again);
        written(three.put(third, three.command(KEY, again, "new")));
        for (NodeId node : three.ids) {
            assertEquals(List.of("new"), texts(three.held(node, KEY)));
        }
    }

    @Test
    void the_context_of_a_retry_does_not_cover_earlier_writes_that_its_writer_has_not_seen() {
        written(three.put(alone, three.command(KEY, NOTHING, "another's")));
        written(three.put(alone, put));
        CausalContext again = written(three.put(second, put)).context();
        written(three.put(third, three.command(KEY, again, "new")));
        assertTrue(texts(three.held(third, KEY)).contains("another's"));
    }

    @Test
    void the_context_of_a_put_replaces_that_version_and_no_unseen_one() {
        written(three.put(alone, three.command(KEY, NOTHING, "another's")));
        CausalContext first =
                written(three.put(alone, three.command(KEY, NOTHING, "v1"))).context();
        written(three.put(alone, three.command(KEY, first, "v2")));
        assertEquals(List.of("another's", "v2"), texts(three.held(second, KEY)));
    }

    @Test
    void the_context_of_a_put_works_at_a_node_that_knows_neither_version() {
        written(three.put(alone, three.command(KEY, NOTHING, "another's")));
        three.lost = flight -> flight.to().equals(third);
        CausalContext first =
                written(three.put(alone, three.command(KEY, NOTHING, "v1"))).context();
        three.heal();
        written(three.put(third, three.command(KEY, first, "v2")));
        three.pass(2_000);
        for (NodeId node : three.ids) {
            assertEquals(List.of("another's", "v2"), texts(three.get(node, KEY).versions()));
        }
    }

    @Test
    void an_idempotency_key_reused_for_another_value_is_refused() {
        CausalContext seen = written(three.put(alone, put)).context();
        Content other = Content.value(Bytes.utf8("other"), "text/plain")
                .withIdempotencyKey(put.action().idempotencyKey());
        PutCommand reused = new PutCommand(KEY, NOTHING, 0, other, put.options());
        for (NodeId node : three.ids) {
            assertRefused(three.put(node, reused));
        }
        written(three.put(second, delete(seen)));
        for (NodeId node : three.ids) {
            assertRefused(three.put(node, reused));
        }
        assertNothingIsLeft();
    }

    private static void assertRefused(PutOutcome outcome) {
        PutOutcome.Failed failed = assertInstanceOf(PutOutcome.Failed.class, outcome);
        assertEquals(Failure.IDEMPOTENCY_KEY_REUSED, failed.failure());
    }

    private void cutOff() {
        three.lost = flight -> flight.from().equals(alone) || flight.to().equals(alone);
    }

    private PutCommand delete(CausalContext seen) {
        PutCommand command = three.command(KEY, seen, "");
        Content content = Content.delete().withIdempotencyKey(command.action().idempotencyKey());
        return new PutCommand(KEY, seen, 0, content, options(0, 2, false, 500));
    }

    private static PutOutcome.Written written(PutOutcome outcome) {
        return assertInstanceOf(PutOutcome.Written.class, outcome);
    }

    private void assertNothingIsLeft() {
        for (NodeId node : three.ids) {
            assertEquals(List.of(), texts(three.get(node, KEY).versions()));
            assertEquals(List.of(), texts(three.held(node, KEY)));
            assertEquals(1, three.held(node, KEY).siblings().size());
        }
    }

    @Test
    void a_retry_that_reaches_too_few_nodes_has_not_failed_if_this_node_has_the_first_attempt() {
        cutOff();
        assertInstanceOf(PutOutcome.Indeterminate.class, three.put(alone, put));
        three.publish(second, Liveness.DOWN);
        three.publish(third, Liveness.DOWN);
        assertInstanceOf(PutOutcome.Indeterminate.class, three.put(alone, put));
        three.heal();
        three.pass(2_000);
        assertEquals(List.of("old"), texts(three.held(third, KEY)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_version_from_a_clock_that_was_years_ahead_does_not_make_the_key_forget(boolean hasReplacedAnother) {
        MiniCluster nodes = new MiniCluster(3, 3);
        Key key = Key.of("b", "k");
        NodeId owner = nodes.ids.getFirst();
        PutCommand first = nodes.command(key, CausalContext.EMPTY, "first");
        nodes.put(owner, first);
        nodes.put(owner, key, nodes.held(owner, key).context(), "second");
        long ahead = HybridLogicalClock.firstOf(
                nodes.wallMillis() + Duration.ofDays(3_650).toMillis());
        VersionSet future = VersionSet.EMPTY;
        for (int n = 1; n <= (hasReplacedAnother ? 2 : 1); n++) {
            Content content = Content.delete().withIdempotencyKey(Bytes.utf8("ahead" + n));
            future = future.put(future.context(), new Version(new Dot(77, n), ahead + n, content));
        }
        nodes.deliver(nodes.ids.getLast(), owner, new Message.ReplicaPut(1, key, future, null, PurgeFence.NONE, 0));
        nodes.put(owner, key, nodes.held(owner, key).context(), "last");

        nodes.put(owner, first);

        assertThat(MiniCluster.texts(nodes.held(owner, key))).containsExactly("last");
    }
}
