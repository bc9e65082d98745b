package dev.gramme.http.rest.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.ObservedCoordinator;
import dev.gramme.http.Reply;
import dev.gramme.http.rest.RequestContext;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Actions;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.MiniCluster;
import io.smallrye.mutiny.Uni;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A delete without a context, after a read that found nothing. */
class DeleteOfMissingKeyTest {
    private static final Key KEY = Key.of("b", "k");
    private static final GetOutcome SPLIT = new GetOutcome.Failed(Failure.UNAVAILABLE, "r=2, and 0 owners");

    private final ObservedCoordinator node = new ObservedCoordinator(new MiniClusterCoordinator(new MiniCluster(3, 3)));
    private final MiniClusterBuckets buckets = new MiniClusterBuckets();
    private @Nullable VersionSet found;

    private Reply delete(RequestOptions options) {
        PutCommand command = new PutCommand(KEY, CausalContext.EMPTY, 0, Content.delete(), options);
        Uni<Reply> reply = DeleteOfMissingKey.run(
                RequestContext.ofOneKey(node, Reservation.UNCOUNTED),
                buckets,
                command,
                "/v1/kv/b/k",
                (left, read) -> {
                    found = read.versions();
                    return Uni.createFrom().item(KvWrites.noContent());
                },
                write -> node.put(write).map(written -> KvWrites.noContent()));
        return reply.await().atMost(Duration.ofSeconds(5));
    }

    @Test
    void it_writes_a_tombstone_when_the_owners_have_no_value() {
        assertEquals(204, delete(RequestOptions.DEFAULT).status());
        assertTrue(node.lastGet().options().strict());
        assertTrue(Actions.isDelete(node.lastPut()));
    }

    @Test
    void it_deletes_what_the_owners_have_after_all() {
        VersionSet value = VersionSet.EMPTY.put(
                CausalContext.EMPTY, new Version(new Dot(7, 1), 5, Content.value(Bytes.utf8("v"), "")));
        node.nextGetEndsAs(new GetOutcome.Read(value, 0, new NodeId("n2"), 2));
        assertEquals(204, delete(RequestOptions.DEFAULT).status());
        assertEquals(value, found);
    }

    @Test
    void during_a_network_partition_the_client_learns_that_nothing_was_deleted() {
        node.nextGetEndsAs(SPLIT);
        Reply reply = delete(RequestOptions.DEFAULT);
        String body = new String((byte[]) reply.toResponse().getEntity(), StandardCharsets.UTF_8);
        assertEquals(503, reply.status());
        assertTrue(body.contains("nothing was deleted"), body);
        assertTrue(body.contains("Gramme-Context"), body);
        assertFalse(body.contains("quorum=sloppy"), body);
        assertThrows(AssertionError.class, node::lastPut);
    }

    @Test
    void in_a_last_write_wins_bucket_it_writes_a_tombstone_anyway() {
        buckets.set(BucketProperties.builder("b")
                .policy(ConflictPolicy.LAST_WRITE_WINS)
                .quorums(2, 2)
                .time(1)
                .build());
        node.nextGetEndsAs(SPLIT);
        assertEquals(204, delete(RequestOptions.DEFAULT).status());
        assertTrue(Actions.isDelete(node.lastPut()));
    }

    @Test
    void a_strict_read_that_found_nothing_is_enough() {
        assertEquals(204, delete(RequestOptions.STRICT.withTimeoutMillis(100)).status());
        assertThrows(AssertionError.class, node::lastGet);
        assertTrue(node.lastPut().options().strict());
    }
}
