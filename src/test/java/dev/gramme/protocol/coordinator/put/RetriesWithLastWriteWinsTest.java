package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.ReplacedWrites;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that got no answer retries its write after another write was acknowledged. */
class RetriesWithLastWriteWinsTest {
    private static final Key KEY = Key.of("lww", "k");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId a = three.ids.get(0);
    private final NodeId b = three.ids.get(1);
    private final NodeId c = three.ids.get(2);
    private final PutCommand first = command("first");
    private final PutCommand second = command("second");

    @BeforeEach
    void the_last_write_wins() {
        three.bucket(KEY.bucket(), ConflictPolicy.LAST_WRITE_WINS);
    }

    @Test
    void a_retry_at_any_node_does_not_undo_a_later_write() {
        written(a, first);
        written(a, second);
        for (NodeId node : three.ids) {
            written(node, first);
            assertEquals(List.of("second"), read(b));
        }
    }

    @Test
    void a_retry_does_not_undo_a_later_write_of_another_coordinator() {
        three.lost = flight -> flight.to().equals(c);
        written(a, first);
        three.heal();
        written(c, second);
        written(a, first);
        assertEquals(List.of("second"), read(b));
    }

    @Test
    void a_write_from_a_node_whose_clock_is_behind_is_remembered_for_a_retry_at_another_node() {
        long behind = HybridLogicalClock.firstOf(three.wallMillis());
        three.pass(10_000);
        for (int i = 0; i <= ReplacedWrites.MAX_REPLACED; i++) {
            written(a, command("later " + i));
        }
        written(b, first.withRequestTime(behind, 0));
        written(c, first);
        assertEquals(List.of("later " + ReplacedWrites.MAX_REPLACED), read(b));
    }

    @Test
    void the_answer_to_a_retry_does_not_claim_to_be_later_than_the_value_that_overrode_it() {
        long behind = HybridLogicalClock.firstOf(three.wallMillis());
        three.pass(10_000);
        long later = written(a, second).time();
        written(a, first.withRequestTime(behind, 0));
        assertTrue(written(a, first).time() < later);
        assertEquals(List.of("second"), read(b));
    }

    @Test
    void replicas_are_equal_after_an_overwrite_without_any_read() {
        written(a, first);
        written(a, second);
        assertEquals(three.held(a, KEY), three.held(b, KEY));
        assertEquals(three.held(a, KEY), three.held(c, KEY));
    }

    private PutCommand command(String value) {
        return with(three.command(KEY, CausalContext.EMPTY, value), options(2, 2, true, 500));
    }

    private PutOutcome.Written written(NodeId at, PutCommand command) {
        return assertInstanceOf(PutOutcome.Written.class, three.put(at, command));
    }

    private List<String> read(NodeId at) {
        return texts(assertInstanceOf(GetOutcome.Read.class, three.get(at, KEY, options(2, 0, true, 500)))
                .visible());
    }
}
