package dev.gramme.storage;

import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.directory.PowerFailureDisk;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FullAndBrokenDiskTest {
    @TempDir
    Path directory;

    @Test
    void a_full_disk_serves_reads_and_refuses_writes_until_there_is_room() {
        FaultyDisk disk = new FaultyDisk();
        AtomicInteger changes = new AtomicInteger();
        Map<Integer, VersionSet> durable = new TreeMap<>();
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            storage.onStatusChange(changes::incrementAndGet);
            // The last frame fits only in part, so it must be cut off again.
            disk.free.set(70_001);
            int i = 0;
            do {
                i++;
                durable.put(i, state(i, "v" + i + "x".repeat(500)));
                Fixture.persist(storage, set(i, durable.get(i)));
            } while (Fixture.fsyncLog(storage) && i < 1_000);
            assertFalse(storage.store().isWritable());
            assertTrue(storage.status().full());
            assertEquals(durable.get(1), read(storage, 1));
            disk.free.set(Long.MAX_VALUE);
            await().until(() -> storage.store().isWritable());
            durable.put(2_000, state(5_000, "after"));
            assertEquals(Outcome.DURABLE, persistNow(storage, set(2_000, durable.get(2_000))));
            assertTrue(changes.get() >= 2);
            storage.crash();
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertEquals(java.util.List.of(), storage.status().damage());
            durable.forEach((number, state) -> assertEquals(state, read(storage, number)));
        }
    }

    @Test
    void a_disk_that_fills_during_a_checkpoint_loses_nothing() {
        FaultyDisk disk = new FaultyDisk();
        Map<Integer, VersionSet> durable = new TreeMap<>();
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            for (int i = 1; i <= 60; i++) {
                durable.put(i, state(i, "v" + i + "x".repeat(900)));
                assertEquals(Outcome.DURABLE, persistNow(storage, set(i, durable.get(i))));
            }
            disk.free.set(10_000);
            for (int i = 61; i <= 90; i++) {
                durable.put(i, state(i, "v" + i + "x".repeat(900)));
                Fixture.persist(storage, set(i, durable.get(i)));
                Fixture.fsyncLog(storage);
            }
            await().until(() -> storage.status().full());
            durable.forEach((number, state) -> assertEquals(state, read(storage, number)));
            disk.free.set(Long.MAX_VALUE);
            await().until(() -> storage.status().writable());
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertTrue(storage.status().keepsActors());
            durable.forEach((number, state) -> assertEquals(state, read(storage, number)));
        }
    }

    @Test
    void after_a_failed_fsync_nothing_is_acknowledged_any_more() {
        FaultyDisk disk = new FaultyDisk();
        NodeStorage storage = NodeStorage.open(settings(directory), disk);
        assertEquals(Outcome.DURABLE, persistNow(storage, set(1, state(1, "kept"))));
        disk.fsyncFails = true;
        assertEquals(Outcome.BROKEN, persistNow(storage, set(2, state(2, "unknown"))));
        disk.fsyncFails = false;
        assertEquals(Outcome.BROKEN, persistNow(storage, set(3, state(3, "never"))));
        assertFalse(storage.store().isWritable());
        assertTrue(
                storage.status().logFailure().contains("fsync of"),
                storage.status().logFailure());
        assertEquals(state(1, "kept"), read(storage, 1));
        storage.close();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertFalse(again.status().keepsActors());
            assertEquals(state(1, "kept"), read(again, 1));
            assertEquals(VersionSet.EMPTY, read(again, 3));
        }
    }

    @Test
    void a_failed_fsync_of_a_partition_file_breaks_the_node_and_keeps_the_log() {
        FaultyDisk disk = new FaultyDisk();
        NodeStorage storage = NodeStorage.open(settings(directory), disk);
        for (int i = 1; i <= 40; i++) {
            assertEquals(Outcome.DURABLE, persistNow(storage, set(i, state(i, "x".repeat(900)))));
        }
        AtomicInteger changes = new AtomicInteger();
        storage.onStatusChange(changes::incrementAndGet);
        disk.storesFail = true;
        for (int i = 41; i <= 300 && storage.status().writable(); i++) {
            persistNow(storage, set(i, state(i, "x".repeat(900))));
        }
        await().until(() -> !storage.status().logFailure().isEmpty());
        await().until(() -> changes.get() > 0);
        storage.close();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            for (int i = 1; i <= 40; i++) {
                assertEquals(state(i, "x".repeat(900)), read(again, i));
            }
        }
    }

    /**
     * On a network file system, or on a thin volume, a write succeeds, and only the fsync says that there is no room.
     */
    @Test
    void after_an_fsync_that_found_no_room_no_checkpoint_relies_on_what_the_file_seems_to_hold() throws IOException {
        PowerFailureDisk disk = new PowerFailureDisk(1);
        // Large segments: only this test runs checkpoints.
        StorageSettings settings = Fixture.segments(settings(directory), 16 << 20, 8 << 20);
        NodeStorage storage = NodeStorage.open(settings, disk);
        for (int i = 1; i <= 100; i++) {
            assertEquals(Outcome.DURABLE, persistNow(storage, set(i, state(i, "x".repeat(200)))));
        }
        disk.fsyncing = file -> new IOException("No space left on device");
        assertFalse(storage.checkpoint());
        disk.fsyncing = file -> null;
        assertTrue(storage.checkpoint());
        storage.crash();
        disk.failPower(directory);
        try (NodeStorage again = NodeStorage.open(settings)) {
            for (int i = 1; i <= 100; i++) {
                assertEquals(state(i, "x".repeat(200)), read(again, i));
            }
            assertEquals(java.util.List.of(), again.status().damage());
        }
    }

    @Test
    void a_power_failure_after_a_checkpoint_keeps_its_new_files() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        NodeStorage storage = NodeStorage.open(settings(directory), disk);
        persistNow(storage, set(1, state(1, "kept")));
        assertTrue(storage.checkpoint());
        storage.crash();
        disk.loseNames(directory.resolve("partitions"));
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(state(1, "kept"), read(again, 1));
        }
    }

    @Test
    void files_without_room_are_reported_as_a_full_disk_only() {
        FaultyDisk disk = new FaultyDisk();
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            persistNow(storage, set(1, state(1, "one")), set(2, state(2, "two")));
            disk.free.set(0);
            assertFalse(storage.checkpoint());
            assertTrue(storage.status().full());
            assertEquals(java.util.List.of(), storage.status().unavailableFiles());
            disk.free.set(Long.MAX_VALUE);
            assertTrue(storage.checkpoint());
            assertEquals(java.util.List.of(), storage.status().damage());
        }
    }

    @Test
    void on_a_full_disk_a_dropped_partition_is_deleted_although_others_find_no_room() {
        FaultyDisk disk = new FaultyDisk();
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            persistNow(storage, set(1, state(1, "one")), set(5, state(5, "five")));
            assertTrue(storage.checkpoint());
            Path dropped = directory.resolve("partitions/0005.mv");
            assertTrue(Files.exists(dropped));
            persistNow(storage, new Mutation.DropPartition(5));
            persistNow(storage, set(1, state(2, "new")));
            disk.free.set(0);
            assertFalse(storage.checkpoint());
            assertFalse(storage.checkpoint(), "it knows now that the disk is full");
            assertFalse(Files.exists(dropped));
            disk.free.set(Long.MAX_VALUE);
        }
    }

    @Test
    void on_a_full_disk_all_files_are_closed_although_none_can_be_marked_closed() {
        FaultyDisk disk = new FaultyDisk();
        NodeStorage storage = NodeStorage.open(settings(directory), disk);
        persistNow(storage, set(1, state(1, "one")), set(2, state(2, "two")), set(3, state(3, "three")));
        assertTrue(storage.checkpoint());
        disk.free.set(0);
        storage.close();
        assertEquals(0, disk.open.get());
        disk.free.set(Long.MAX_VALUE);
        try (NodeStorage again = NodeStorage.open(settings(directory), disk)) {
            assertEquals(state(1, "one"), read(again, 1));
            assertEquals(state(3, "three"), read(again, 3));
            assertEquals(java.util.List.of(), again.status().damage());
        }
    }
}
