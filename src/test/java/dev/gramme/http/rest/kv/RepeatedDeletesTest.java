package dev.gramme.http.rest.kv;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.rest.RequestContext;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import io.vertx.core.MultiMap;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Deletes without a context, as a client sends them, on a cluster of real data planes. */
class RepeatedDeletesTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniClusterBuckets properties = new MiniClusterBuckets();

    @Test
    void a_repeated_batch_that_deletes_and_puts_a_new_key_keeps_the_value() {
        MiniCluster three = new MiniCluster(3, 3);
        NodeId node = three.ids.getFirst();
        for (int sent = 1; sent <= 2; sent++) {
            assertEquals(204, delete(new MiniClusterCoordinator(three, node), "batch/0", null));
            three.put(node, put("batch/1", "tea"));
            assertEquals(List.of("tea"), texts(three.get(node, KEY).visible()), "sent " + sent + " times");
        }
    }

    @Test
    void a_repeated_delete_of_a_missing_key_spares_what_another_client_has_written_since() {
        MiniCluster three = new MiniCluster(3, 3);
        NodeId node = three.ids.getFirst();
        assertEquals(204, delete(new MiniClusterCoordinator(three, node), "once", null));
        three.put(node, put("theirs", "tea"));
        assertEquals(204, delete(new MiniClusterCoordinator(three, node), "once", null));
        assertEquals(List.of("tea"), texts(three.get(node, KEY).visible()));
    }

    /**
     * A network partition has left the value with two fallbacks. When the client deletes the key, all owners say it is
     * missing.
     */
    @Test
    void the_last_write_wins_if_it_is_a_delete_and_a_hint_with_an_earlier_value_is_late() {
        MiniCluster five = new MiniCluster(5, 3);
        List<NodeId> owners = five.owners(KEY);
        properties.set(BucketProperties.builder("b")
                .policy(ConflictPolicy.LAST_WRITE_WINS)
                .quorums(2, 2)
                .time(1)
                .build());
        five.bucket("b", ConflictPolicy.LAST_WRITE_WINS);
        owners.forEach(five::down);
        assertInstanceOf(PutOutcome.Written.class, five.put(five.nonOwner(KEY), put("earlier", "tea")));
        five.lost = flight -> flight.message() instanceof Message.ReplicaPut && !owners.contains(flight.from());
        owners.forEach(owner -> five.publish(owner, Liveness.UP));
        assertEquals(204, delete(new MiniClusterCoordinator(five, owners.getFirst()), "later", null));
        five.heal();
        five.pass(20_000);
        assertEquals(0, five.hints());
        assertEquals(List.of(), texts(five.get(owners.getFirst(), KEY).visible()));
    }

    /**
     * The first attempt reached one owner only. The retry goes through a node that does not own the key. It finds the
     * first attempt, and its messages to the owners are lost, except those that ask another one to coordinate.
     */
    @Test
    void after_a_retried_strict_delete_is_acknowledged_strict_reads_find_nothing() {
        MiniCluster four = new MiniCluster(4, 3);
        List<NodeId> owners = four.owners(KEY);
        NodeId first = owners.getFirst();
        NodeId outsider = four.nonOwner(KEY);
        four.put(first, put("earlier", "tea"));
        four.lost = flight -> flight.from().equals(first) && flight.message() instanceof Message.ReplicaPut;
        assertEquals(503, delete(new MiniClusterCoordinator(four, first), "once", "quorum=strict&timeout=500"));
        four.lost = flight -> flight.message() instanceof Message.ReplicaPut;
        MiniClusterCoordinator asked = new MiniClusterCoordinator(four, outsider);
        asked.afterReads = () -> four.lost = flight -> flight.to().equals(first)
                || flight.from().equals(first)
                || flight.from().equals(outsider) && flight.message() instanceof Message.ReplicaPut;
        assertEquals(503, delete(asked, "once", "r=3&quorum=strict&timeout=500"));
        asked.afterReads = () -> {};
        four.heal();
        assertEquals(204, delete(asked, "once", "r=3&quorum=strict&timeout=500"));
        four.lost = flight -> flight.to().equals(first) || flight.from().equals(first);
        GetOutcome read = four.get(owners.getLast(), KEY, options(2, 0, true, 500));
        assertEquals(
                List.of(), texts(assertInstanceOf(GetOutcome.Read.class, read).visible()));
    }

    /** @return the status of the answer */
    private int delete(MiniClusterCoordinator coordinator, String idempotencyKey, @Nullable String query) {
        KvWrites writes = RestWrites.of(properties, properties);
        MultiMap headers = MultiMap.caseInsensitiveMultiMap().add(IdempotencyKeys.HEADER, idempotencyKey);
        return writes.delete(
                        new KvRequest(KEY, headers, query, null, "/v1/kv/b/k", true, 0),
                        RequestContext.ofOneKey(coordinator, Reservation.UNCOUNTED))
                .await()
                .atMost(Duration.ofSeconds(5))
                .status();
    }

    private static PutCommand put(String idempotencyKey, String value) {
        Content content = Content.value(Bytes.utf8(value), "text/plain").withIdempotencyKey(Bytes.utf8(idempotencyKey));
        return new PutCommand(KEY, CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT);
    }
}
