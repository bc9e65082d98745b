package dev.gramme.storage.partition;

import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.file.CheckpointFile;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.memory.Cells;
import dev.gramme.storage.migration.Migration;
import dev.gramme.storage.partition.files.PartitionFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints write memtables to the files, and delete or change a file only when that can't lose anything. */
class MemtableFlusherTest {
    @TempDir
    private Path directory;

    private final Cells memory = new Cells();
    private DataDirectory open;
    private PartitionFiles files;
    private StateStore states;

    @BeforeEach
    void openStates() throws IOException {
        open = Migration.openDirectory(settings(directory), Disk.REAL);
        files = new PartitionFiles(
                new StorageContext(settings(directory), open, Disk.REAL),
                new TreeMap<>(),
                IncompletePartitionsFile.read(directory, PARTITIONS),
                damage -> {});
        states = new StateStore(files, settings(directory), memory, CheckpointFile.NONE, () -> AdmittedWrites.ALL);
    }

    @AfterEach
    void closeFiles() {
        files.close();
        open.close();
    }

    @Test
    void the_file_is_deleted_by_no_checkpoint_that_began_before_the_drop_was_durable() throws IOException {
        set(1, key(1), state(1, "before"));
        assertTrue(states.flusher().flush(1));
        PartitionMemtable.Drop drop = states.updater().drop(1);
        set(1, key(9), state(2, "after"));
        assertTrue(states.flusher().awaitsLog());
        states.flusher().begin();
        assertFalse(states.flusher().flush(1));
        states.updater().confirm(1, drop);
        assertFalse(states.flusher().awaitsLog());
        assertFalse(states.flusher().flush(1));
        assertTrue(Files.exists(open.partitionFile(1)));
        states.flusher().begin();
        assertTrue(states.flusher().flush(1));
        assertEquals(VersionSet.EMPTY, states.read(1, key(1)));
        assertEquals(state(2, "after"), states.read(1, key(9)));
        assertEquals(0, memory.usedBytes());
    }

    @Test
    void no_file_forgets_a_purged_key_before_the_checkpoint_file_has_the_fence() throws IOException {
        set(1, key(1), state(1, "before"));
        assertTrue(states.flusher().flush(1));

        states.updater().purge(1, PurgeFence.of(7), List.of(new KeyDigest(key(1), StateDigest.of(state(1, "before")))));

        assertEquals(VersionSet.EMPTY, states.read(1, key(1)));
        assertTrue(states.flusher().needsCheckpoint(1));
        assertFalse(states.flusher().flush(1));
        states.flusher().checkpointed(states.flusher().purgedFences());
        assertTrue(states.flusher().flush(1));
        assertEquals(VersionSet.EMPTY, states.read(1, key(1)));
    }

    @Test
    void writes_after_a_drop_stay_visible_while_a_checkpoint_carries_it_out() throws Exception {
        for (int round = 1; round <= 60; round++) {
            states.updater().confirm(1, states.updater().drop(1));
            set(1, key(9), state(round, "after"));
            states.flusher().begin();
            CompletableFuture<Boolean> flushed =
                    CompletableFuture.supplyAsync(() -> states.flusher().flush(1));
            while (!flushed.isDone()) {
                assertEquals(
                        round, states.read(1, key(9)).siblings().get(0).dot().counter());
                assertEquals(1, states.scan(1, null, 100).entries().size());
            }
            assertTrue(flushed.get());
        }
    }

    private void set(int partition, Key key, VersionSet state) {
        states.updater().set(new Mutation.SetState(partition, key, state), MemtableEntry.of(state));
    }
}
