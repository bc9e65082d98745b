package dev.gramme.storage;

import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.IndexNotReadyException;
import dev.gramme.storage.directory.FaultyDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens files without an index, as older programs have left them. */
class IndexBuilderTest {
    /** Takes several steps to index. */
    private static final int KEYS = 4_000;

    @TempDir
    private Path directory;

    @BeforeEach
    void files_without_an_index() throws IOException {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            List<Mutation> all = new ArrayList<>(List.of(set(0, state(1, "v"))));
            for (int i = 0; i < KEYS; i++) {
                all.add(set(i * PARTITIONS + 1, state(1, "v")));
            }
            persistNow(storage, all.toArray(new Mutation[0]));
        }
        for (int partition = 0; partition < 2; partition++) {
            Fixture.changeFile(directory.resolve("partitions/000" + partition + ".mv"), file -> {
                file.map("keys-1").clear();
                file.map("keys-indexed").clear();
            });
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(5)).ignoreException(IndexNotReadyException.class);
    }

    private static KeyPage list(NodeStorage storage, int partition) {
        return storage.store().list(partition, KeyRange.all("b"), 10, false, 1);
    }

    @Test
    void all_files_get_an_index_for_good_when_the_first_one_is_opened() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            await().until(() -> list(storage, 0), page -> true);
            await().until(() -> storage.status().openPartitionFiles() == 2);
            await().until(() -> list(storage, 1), page -> true);
        }
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertFalse(list(again, 0).keys().isEmpty());
            assertFalse(list(again, 1).keys().isEmpty());
        }
    }

    @Test
    void a_failed_force_of_an_index_breaks_the_node() {
        FaultyDisk disk = new FaultyDisk();
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            disk.storesFail = true;
            assertEquals(state(1, "v"), read(storage, 1));
            await().until(() -> !storage.status().logFailure().isEmpty());
            disk.storesFail = false;
            assertEquals(PersistCallback.Outcome.BROKEN, persistNow(storage, set(1, state(2, "never"))));
        }
    }

    @Test
    void buckets_are_not_missing_while_the_index_is_built() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            BucketPage found = await().until(() -> storage.store().buckets(1, ""), page -> true);
            assertEquals(1, found.buckets().size());
            assertEquals(KEYS, found.buckets().getFirst().keys());
        }
    }
}
