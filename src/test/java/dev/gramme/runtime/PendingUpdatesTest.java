package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.FieldCodec;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.outbox.EntryState;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingUpdatesTest {
    /** Such a notice is not in flight, so it causes no lag. A pod that stopped now would take it along. */
    @Test
    void a_node_is_not_empty_while_a_change_notice_waits_on_its_disk(@TempDir Path directory) {
        Vertx vertx = Vertx.vertx();
        try (InProcessNode node = new InProcessNode(
                InProcessNode.alone(directory, Map.of()), "127.0.0.1:1", vertx, new SimpleMeterRegistry())) {
            node.awaitReady();
            assertThat(node.reportsEmpty()).isTrue();
            Key notice = new Key(
                    ChangeStream.PAGES,
                    FieldCodec.writeKey(new ByteWriter(64), Key.of("not-known-yet", "k"))
                            .toBytes());
            EntryState state = new EntryState(1, /* isPresent= */ true, /* expiresMillis= */ 0, Bytes.EMPTY);

            node.persist(List.of(new Mutation.SetPendingUpdate(0, notice, state.toVersionSet())));

            assertThat(node.changesLagMillis()).isZero();
            assertThat(node.reportsEmpty()).isFalse();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }
}
