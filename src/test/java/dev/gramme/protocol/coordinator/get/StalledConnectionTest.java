package dev.gramme.protocol.coordinator.get;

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
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.MiniCluster.Flight;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A connection stalls, as TCP does after a short outage, and then delivers everything in order. By then the node that
 * forwarded a put has written it itself, and the receiver makes a second version of it.
 */
class StalledConnectionTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId asked = three.ids.get(0);
    private final NodeId stalled = three.ids.get(1);
    private final List<Flight> held = new ArrayList<>();

    @BeforeEach
    void the_connection_stalls() {
        three.lost = flight -> {
            boolean holds = flight.to().equals(stalled) || flight.from().equals(stalled);
            if (holds) {
                held.add(flight);
            }
            return holds;
        };
    }

    private void connection_recovers() {
        three.lost = flight -> false;
        held.forEach(flight -> three.deliver(flight.from(), flight.to(), flight.message()));
    }

    @ParameterizedTest
    @EnumSource
    void a_deleted_value_does_not_come_back(ConflictPolicy policy) {
        three.bucket(KEY.bucket(), policy);
        PutOutcome.Written old = passedOn("\"old\"", RequestOptions.DEFAULT.ttlSeconds(), 1_300);
        Content tombstone = Content.delete().withIdempotencyKey(Bytes.utf8("the delete"));
        written(three.put(asked, new PutCommand(KEY, old.context(), old.time(), tombstone, options(2, 2, false, 500))));
        connection_recovers();
        three.pass(5_000);
        assertEquals(List.of(), read());
    }

    @ParameterizedTest
    @EnumSource
    void a_value_does_not_outlive_its_expiry(ConflictPolicy policy) {
        three.bucket(KEY.bucket(), policy);
        PutOutcome.Written lease = passedOn("\"lease\"", 2, 3_500);
        assertTrue(lease.expiresMillis() < three.wallMillis());
        connection_recovers();
        assertEquals(List.of(), read());
    }

    @Test
    void with_last_write_wins_a_late_put_does_not_undo_a_later_write() {
        three.bucket(KEY.bucket(), ConflictPolicy.LAST_WRITE_WINS);
        passedOn("first", RequestOptions.DEFAULT.ttlSeconds(), 1_300);
        Flight put = held.getFirst();
        PutCommand second = three.command(KEY, CausalContext.EMPTY, "second");
        written(three.put(asked, with(second, options(2, 2, false, 500))));
        three.lost = flight -> false;
        three.pass(5_000);
        assertEquals(List.of("second"), texts(three.held(stalled, KEY)));
        three.deliver(put.from(), put.to(), put.message());
        three.pass(1_000);
        assertEquals(List.of("second"), read());
    }

    @Test
    void with_last_write_wins_a_late_put_does_not_return_after_the_later_write_has_expired() {
        three.bucket(KEY.bucket(), ConflictPolicy.LAST_WRITE_WINS);
        NodeId third = three.ids.get(2);
        Predicate<Flight> stalls = three.lost;
        three.lost = stalls.or(flight -> flight.to().equals(third));
        RequestOptions options = RequestOptions.DEFAULT.withR(2).withW(1).withPreferred(stalled);
        three.put(asked, with(three.command(KEY, CausalContext.EMPTY, "first"), options));
        Flight put = held.getFirst();
        three.lost = flight -> flight.to().equals(asked) || flight.from().equals(asked);
        PutCommand second = three.command(KEY, CausalContext.EMPTY, "second");
        written(three.put(third, with(second, options(2, 2, false, 500).withTtlSeconds(2))));
        three.pass(3_000);
        three.deliver(put.from(), put.to(), put.message());
        assertEquals(
                List.of(),
                texts(assertInstanceOf(GetOutcome.Read.class, three.get(third, KEY))
                        .visible()));
    }

    /**
     * Writes through {@code asked}, which forwards the put to the stalled node, because that one answered the client's
     * last read fastest.
     */
    private PutOutcome.Written passedOn(String value, int ttlSeconds, long millis) {
        RequestOptions options =
                RequestOptions.DEFAULT.withR(2).withW(2).withPreferred(stalled).withTtlSeconds(ttlSeconds);
        long put = three.send(asked, with(three.command(KEY, CausalContext.EMPTY, value), options));
        three.pass(millis);
        return written(three.puts.get(put));
    }

    private List<String> read() {
        return texts(assertInstanceOf(GetOutcome.Read.class, three.get(asked, KEY, options(2, 0, true, 500)))
                .visible());
    }

    private static PutOutcome.Written written(PutOutcome outcome) {
        return assertInstanceOf(PutOutcome.Written.class, outcome);
    }

    /** As with many large values at once. */
    @Test
    void a_put_waits_for_room_in_the_queues_to_the_other_nodes() {
        three.lost = flight -> false;
        three.refused = flight -> flight.from().equals(asked);
        long put = three.send(asked, three.command(KEY, CausalContext.EMPTY, "large"));
        three.pass(100);
        assertNull(three.puts.get(put));
        three.refused = flight -> false;
        three.pass(200);
        written(three.puts.get(put));
    }
}
