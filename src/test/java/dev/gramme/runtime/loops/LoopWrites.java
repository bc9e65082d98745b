package dev.gramme.runtime.loops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.log.PersistCallback;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Changes the storage of a running node without its data planes. */
public final class LoopWrites {
    private LoopWrites() {}

    /** Applies each mutation on the loop of its partition, as the storage requires, and waits until all are durable. */
    public static void persist(DataLoops loops, NodeStorage storage, List<Mutation> mutations) {
        mutations.stream()
                .collect(Collectors.groupingBy(mutation -> loops.ofPartition(mutation.partition())))
                .forEach((owner, ofLoop) -> {
                    CompletableFuture<PersistCallback.Outcome> outcome = new CompletableFuture<>();
                    owner.loop.execute(() -> storage.persist(ofLoop, outcome::complete));
                    assertThat(Fixture.await(outcome)).isEqualTo(PersistCallback.Outcome.DURABLE);
                });
    }
}
