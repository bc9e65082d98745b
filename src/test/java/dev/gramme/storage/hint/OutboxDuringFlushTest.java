package dev.gramme.storage.hint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutboxDuringFlushTest {
    private static final int PENDING = 30_000;
    private static final int ROUNDS = 8;

    /** A listing corrects the count, and a node that has left must not stop while that is above zero. */
    @Test
    void a_checkpoint_brings_no_delivered_update_back_into_a_listing(@TempDir Path directory) {
        // The listing reaches this key last, long after it has opened the file.
        Key delivered = Key.of("b", "z");
        try (NodeStorage storage = Fixture.openOnePartition(directory)) {
            Fixture.persistNow(
                    storage,
                    IntStream.range(0, PENDING)
                            .mapToObj(i -> update(Key.of("b", "k" + i)))
                            .toArray(Mutation[]::new));
            for (int round = 0; round < ROUNDS; round++) {
                Fixture.persistNow(storage, update(delivered));
                assertThat(storage.checkpoint()).isTrue();
                Fixture.persistNow(storage, new Mutation.DropPendingUpdate(0, delivered));

                CompletableFuture<Boolean> checkpoint = CompletableFuture.supplyAsync(storage::checkpoint);
                while (!checkpoint.isDone()) {
                    storage.outboxStore().list(0, /* after= */ null, Integer.MAX_VALUE);
                    assertThat(storage.outboxStore().count()).isEqualTo(PENDING);
                }
                assertThat(checkpoint.join()).isTrue();
            }
        }
    }

    private static Mutation update(Key entry) {
        return new Mutation.SetPendingUpdate(0, entry, Fixture.state(1, "v"));
    }
}
