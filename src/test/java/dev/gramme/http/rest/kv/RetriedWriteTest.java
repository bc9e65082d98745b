package dev.gramme.http.rest.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.ObservedCoordinator;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.RetriedWrite;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.MiniCluster;
import io.smallrye.mutiny.Uni;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A write that the client retries although its first attempt took effect. */
class RetriedWriteTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster one = new MiniCluster(1, 1);
    private final ObservedCoordinator node = new ObservedCoordinator(new MiniClusterCoordinator(one));
    private final PutCommand mine = command("once", "mine", CausalContext.EMPTY, RequestOptions.DEFAULT);

    @Test
    void a_retry_gets_the_first_answer_and_makes_no_new_version() {
        PutOutcome.Written first = written(mine);
        VersionSet stored = one.held(one.ids.getFirst(), KEY);
        assertSame(first, again(mine));
        assertEquals(stored, one.held(one.ids.getFirst(), KEY));
    }

    @Test
    void the_retry_of_a_replaced_write_gets_the_first_answer_too() {
        PutOutcome.Written first = written(mine);
        written(command("theirs", "theirs", first.context(), RequestOptions.DEFAULT));
        VersionSet stored = one.held(one.ids.getFirst(), KEY);
        assertSame(first, again(mine));
        assertEquals(stored, one.held(one.ids.getFirst(), KEY));
    }

    @Test
    void another_value_under_the_same_idempotency_key_is_refused() {
        written(mine);
        PutCommand other = command("once", "other", CausalContext.EMPTY, RequestOptions.DEFAULT);
        assertTrue(RetriedWrite.isKeyReused(other, one.held(one.ids.getFirst(), KEY)));
        PutCommand fresh = command("new", "mine", CausalContext.EMPTY, RequestOptions.DEFAULT);
        assertNull(RetriedWrite.find(fresh, one.held(one.ids.getFirst(), KEY)));
    }

    private static void assertSame(PutOutcome.Written first, PutOutcome.Written again) {
        assertEquals(first.dot(), again.dot());
        assertEquals(first.context(), again.context());
        assertEquals(first.expiresMillis(), again.expiresMillis());
    }

    private PutOutcome.Written again(PutCommand command) {
        GetOutcome.Read read = (GetOutcome.Read) await(node.get(new GetCommand(KEY, command.options())));
        RetriedWrite found = RetriedWrite.find(command, read.versions());
        assertNotNull(found);
        return (PutOutcome.Written) found.outcome(await(node.renew(found.keeping(read, ConflictPolicy.SIBLINGS))), 2);
    }

    private PutOutcome.Written written(PutCommand command) {
        return (PutOutcome.Written) await(node.put(command));
    }

    private static PutCommand command(String key, String value, CausalContext seen, RequestOptions options) {
        Content content = Content.value(Bytes.utf8(value), "text/plain").withIdempotencyKey(Bytes.utf8(key));
        return new PutCommand(KEY, seen, 0, content, options);
    }

    private static <T> T await(Uni<T> uni) {
        return uni.await().atMost(Duration.ofSeconds(5));
    }
}
