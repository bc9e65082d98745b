package dev.gramme.storage.partition;

import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.settings.Durability;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node keeps its promised fences, whatever happens to its process and to the partition. */
class PromisedFencesTest {
    private static final int PARTITION = 3;

    @TempDir
    private Path directory;

    private static void promise(NodeStorage storage, PurgeFence fence) {
        persistNow(storage, new Mutation.PromiseFence(PARTITION, fence));
    }

    @Test
    void a_promise_survives_a_crash() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        promise(storage, PurgeFence.of(7));
        storage.crash();

        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(PurgeFence.of(7), again.store().promisedFence(PARTITION));
            assertEquals(PurgeFence.NONE, again.store().promisedFence(PARTITION + 1));
        }
    }

    @Test
    void a_promise_survives_when_its_segment_of_the_log_is_dropped() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        persistNow(storage, set(1, state(1, "v")));
        promise(storage, PurgeFence.of(7));
        assertTrue(storage.checkpoint());
        storage.crash();

        NodeStorage again = NodeStorage.open(settings(directory));
        assertEquals(PurgeFence.of(7), again.store().promisedFence(PARTITION));
        again.close();
        try (NodeStorage third = NodeStorage.open(settings(directory))) {
            assertEquals(PurgeFence.of(7), third.store().promisedFence(PARTITION));
        }
    }

    @Test
    void the_highest_promise_holds() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        promise(storage, PurgeFence.of(9));
        promise(storage, PurgeFence.of(7));
        storage.crash();

        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(PurgeFence.of(9), again.store().promisedFence(PARTITION));
        }
    }

    @Test
    void a_promise_survives_a_dropped_partition() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        promise(storage, PurgeFence.of(7));
        persistNow(storage, new Mutation.DropPartition(PARTITION));
        assertTrue(storage.checkpoint());
        storage.crash();

        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(PurgeFence.of(7), again.store().promisedFence(PARTITION));
        }
    }

    @Test
    void a_promise_is_fsynced_whatever_durability_is_configured() {
        NodeStorage storage = NodeStorage.open(settings(directory).withDurability(Durability.INTERVAL, 3_600_000));
        persistNow(storage, set(1, state(1, "v")));
        long fsyncs = storage.status().logFsyncs();

        promise(storage, PurgeFence.of(7));

        assertEquals(fsyncs + 1, storage.status().logFsyncs());
        storage.crash();
    }

    @Test
    void the_promise_for_an_internal_purge_leaves_the_restore_fence_in_the_log_and_in_a_checkpoint() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        promise(storage, PurgeFence.of(7));
        persistNow(storage, new Mutation.PromiseFence(PARTITION, PurgeFence.of(9), true));
        storage.crash();

        for (int start = 0; start < 2; start++) {
            try (NodeStorage again = NodeStorage.open(settings(directory))) {
                assertEquals(PurgeFence.of(9), again.store().promisedFence(PARTITION));
                assertEquals(PurgeFence.of(7), again.store().restoreFence(PARTITION));
            }
        }
    }
}
