package dev.gramme.storage.partition;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.persist;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.scan;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A dropped partition is gone at once and permanently. After a crash at any point it is complete or gone, as was
 * acknowledged.
 */
@Tag("slow")
class DropPartitionTest {
    private static final Mutation DROP = new Mutation.DropPartition(1);

    @TempDir
    Path temporary;

    private Path directory() {
        return temporary.resolve("node");
    }

    private Path file() {
        return directory().resolve("partitions").resolve("0001.mv");
    }

    /** The number of the {@code i}th key in partition 1. */
    private static int number(int i) {
        return 1 + i * PARTITIONS;
    }

    private static void fill(NodeStorage storage, int from, int to, String value) {
        for (int i = from; i < to; i++) {
            assertEquals(Outcome.DURABLE, persistNow(storage, set(number(i), state(i + 1, value))));
        }
    }

    private static void assertGone(NodeStorage storage) {
        assertFalse(storage.store().holds(1));
        assertEquals(Map.of(), scan(storage, 1, 1_000));
        for (int i = 0; i < 20; i++) {
            assertEquals(VersionSet.EMPTY, read(storage, number(i)));
        }
    }

    @Test
    void a_start_opens_all_files_but_does_not_miss_that_of_a_dropped_partition() throws IOException {
        NodeStorage crashed = NodeStorage.open(settings(directory()));
        fill(crashed, 0, 10, "in the file");
        persistNow(crashed, set(2, state(1, "neighbour")));
        assertTrue(crashed.checkpoint());
        assertEquals(Outcome.DURABLE, persistNow(crashed, DROP));
        crashed.crash();
        Files.delete(file());
        try (NodeStorage storage = NodeStorage.open(settings(directory()))) {
            storage.openFiles();
            assertEquals(1, storage.status().openPartitionFiles());
            assertEquals(List.of(), storage.status().damage());
        }
    }

    @Test
    void a_dropped_partition_is_gone_at_once_and_its_neighbours_stay() {
        try (NodeStorage storage = NodeStorage.open(settings(directory()))) {
            fill(storage, 0, 10, "in the file");
            persistNow(storage, set(2, state(1, "neighbour")));
            assertTrue(storage.checkpoint());
            fill(storage, 5, 15, "in memory");
            read(storage, number(1));
            var outcome = persist(storage, DROP);
            assertGone(storage);
            assertEquals(Outcome.DURABLE, Fixture.await(outcome));
            assertGone(storage);
            assertEquals(0, storage.status().unflushedBytes());
            assertTrue(Files.exists(file()));
            assertTrue(storage.checkpoint());
            assertFalse(Files.exists(file()));
            assertGone(storage);
            assertEquals(state(1, "neighbour"), read(storage, 2));
            assertTrue(storage.storedBytes() < 20_000, "still counted: " + storage.storedBytes());
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory()))) {
            assertTrue(storage.status().keepsActors());
            assertGone(storage);
            assertEquals(state(1, "neighbour"), read(storage, 2));
            assertEquals(List.of(), storage.status().damage());
        }
    }

    @Test
    void a_partition_that_was_dropped_holds_only_later_writes() {
        Map<String, VersionSet> after = new TreeMap<>();
        NodeStorage storage = NodeStorage.open(settings(directory()));
        for (int round = 0; round < 4; round++) {
            fill(storage, 0, 20, "before");
            assertTrue(round % 2 == 0 || storage.checkpoint());
            persistNow(storage, DROP);
            VersionSet regained = state(100 + round, "regained");
            persistNow(storage, set(number(3), regained));
            after.put(key(number(3)).name().text(), regained);
            assertEquals(after, scan(storage, 1, 100));
            assertTrue(storage.checkpoint());
            assertEquals(after, scan(storage, 1, 100));
            assertEquals(regained, read(storage, number(3)));
            assertEquals(VersionSet.EMPTY, read(storage, number(4)));
        }
        fill(storage, 0, 5, "once more");
        persistNow(storage, DROP);
        persistNow(storage, set(number(3), state(200, "last")));
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory()))) {
            assertEquals(Map.of(key(number(3)).name().text(), state(200, "last")), scan(again, 1, 100));
            assertEquals(List.of(), again.status().damage());
        }
    }

    @Test
    void dropping_a_partition_keeps_its_hints() {
        NodeStorage storage = NodeStorage.open(settings(directory()));
        persistNow(storage, new Mutation.SetHint(1, key(1), OTHER, state(1, "hint")), DROP);
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory()))) {
            assertEquals(state(1, "hint"), again.hints().read(1, key(1), OTHER));
        }
    }

    @Test
    @Tag("slow")
    void a_crash_at_any_operation_of_the_disk_leaves_what_was_acknowledged() throws IOException {
        int died = 0;
        boolean survived = false;
        for (int operations = 0; !survived; operations++) {
            survived = crashAfter(operations);
            died += survived ? 0 : 1;
        }
        assertTrue(died > 40, "only " + died + " crashes: this proves less than it should");
    }

    /** Runs a script on a disk that dies after so many operations. Returns whether the script reached its end. */
    private boolean crashAfter(int operations) throws IOException {
        Path directory = temporary.resolve("crash" + operations);
        FaultyDisk disk = new FaultyDisk();
        disk.left.set(operations);
        NodeStorage storage = NodeStorage.open(settings(directory), disk);
        Map<String, VersionSet> now = new TreeMap<>();
        // The contents that partition 1 may have: after the last acknowledged step, and after each later one.
        List<Map<String, VersionSet>> states = new ArrayList<>(List.of(Map.of()));
        int counter = 0;
        boolean alive = true;
        String script = "ssCssDsCsDCDssCD";
        for (int step = 0; step < script.length() && alive; step++) {
            if (script.charAt(step) == 'C') {
                alive = storage.checkpoint();
                continue;
            }
            counter++;
            Mutation mutation = DROP;
            if (script.charAt(step) == 's') {
                VersionSet state = state(counter, "v" + counter);
                mutation = set(number(counter % 3), state);
                now.put(key(number(counter % 3)).name().text(), state);
            } else {
                now.clear();
            }
            states.add(new TreeMap<>(now));
            alive = persistNow(storage, mutation) == Outcome.DURABLE;
            if (alive) {
                states = new ArrayList<>(List.of(states.get(states.size() - 1)));
            }
        }
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            Map<String, VersionSet> found = scan(again, 1, 100);
            assertTrue(states.contains(found), operations + " operations: " + found + " is none of " + states);
            assertTrue(again.checkpoint());
            assertEquals(found, scan(again, 1, 100), "after a checkpoint");
            assertEquals(List.of(), again.status().damage(), operations + " operations");
        }
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertTrue(states.contains(scan(again, 1, 100)));
            assertEquals(List.of(), again.status().damage(), operations + " operations");
        }
        return alive;
    }

    @Test
    void a_crash_between_deleting_the_file_and_cutting_the_log_is_no_damage() throws IOException {
        for (String after : List.of("", "regained")) {
            for (boolean isCheckpointWritten : new boolean[] {false, true}) {
                Path node = temporary.resolve("whole" + after + isCheckpointWritten);
                Path crashed = temporary.resolve("crashed" + after + isCheckpointWritten);
                NodeStorage storage = NodeStorage.open(settings(node));
                fill(storage, 0, 10, "old");
                assertTrue(storage.checkpoint());
                fill(storage, 5, 8, "newer");
                persistNow(storage, DROP);
                if (!after.isEmpty()) {
                    fill(storage, 2, 3, after);
                }
                Fixture.copy(node, crashed);
                assertTrue(storage.checkpoint());
                storage.crash();
                // The log is from before the checkpoint, the partition's file from after it, and the checkpoint file
                // from one or the other.
                takeOver(node, crashed, "partitions/0001.mv");
                if (isCheckpointWritten) {
                    takeOver(node, crashed, "checkpoint");
                }
                checkOnlyRegained(crashed, after);
            }
        }
    }

    private static void takeOver(Path from, Path to, String file) throws IOException {
        Files.deleteIfExists(to.resolve(file));
        if (Files.exists(from.resolve(file))) {
            Files.copy(from.resolve(file), to.resolve(file));
        }
    }

    private static void checkOnlyRegained(Path directory, String after) {
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            Map<String, VersionSet> expected =
                    after.isEmpty() ? Map.of() : Map.of(key(number(2)).name().text(), state(3, after));
            assertEquals(expected, scan(again, 1, 100));
            assertTrue(again.checkpoint());
            assertEquals(expected, scan(again, 1, 100));
            assertEquals(List.of(), again.status().damage());
        }
    }

    @Test
    void a_full_disk_accepts_drops_while_there_is_any_room() {
        FaultyDisk disk = new FaultyDisk();
        StorageSettings s = settings(directory());
        StorageSettings withReserve = new StorageSettings(
                directory(),
                s.node(),
                "test",
                PARTITIONS,
                3,
                Durability.SYNC,
                20,
                2,
                s.memory(),
                64 << 10,
                100,
                1 << 20);
        try (NodeStorage storage = NodeStorage.open(withReserve, disk)) {
            fill(storage, 0, 10, "in the file");
            assertTrue(storage.checkpoint());
            // More than a full log writes, unless a drop waits behind it.
            disk.free.set(withReserve.logFloorBytes() / 2);
            org.awaitility.Awaitility.await().pollInSameThread().until(() -> {
                persist(storage, set(2, state(1, "neighbour")));
                return !Fixture.fsyncLog(storage);
            });
            assertEquals(Outcome.DURABLE, persistNow(storage, DROP));
            Fixture.persistWaiting(storage, set(2, state(2, "neighbour")));
            assertGone(storage);
            // The neighbour may find no room.
            storage.checkpoint();
            assertFalse(Files.exists(file()));
            storage.crash();
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory()))) {
            assertGone(storage);
            assertEquals(List.of(), storage.status().damage());
        }
    }

    @Test
    @Tag("slow")
    void readers_see_the_last_drop_and_write_during_checkpoints() throws InterruptedException {
        Random random = new Random(12);
        Map<String, VersionSet> expected = new TreeMap<>();
        AtomicBoolean done = new AtomicBoolean();
        NodeStorage storage = NodeStorage.open(settings(directory()));
        Thread checkpoints = new Thread(() -> {
            while (!done.get()) {
                storage.checkpoint();
            }
        });
        checkpoints.start();
        var outcome = persist(storage, DROP);
        for (int i = 1; i <= 1_200; i++) {
            int number = number(random.nextInt(40));
            VersionSet state = state(i, "v" + i);
            if (random.nextInt(40) == 0) {
                outcome = persist(storage, DROP);
                expected.clear();
            } else {
                outcome = persist(storage, set(number, state));
                expected.put(key(number).name().text(), state);
            }
            if (i % 7 == 0) {
                assertEquals(expected.getOrDefault(key(number).name().text(), VersionSet.EMPTY), read(storage, number));
                assertEquals(expected, new TreeMap<>(scan(storage, 1, 300)), "after " + i + " writes");
            }
        }
        assertEquals(Outcome.DURABLE, Fixture.await(outcome));
        done.set(true);
        checkpoints.join();
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory()))) {
            assertEquals(expected, new TreeMap<>(scan(again, 1, 300)));
            assertEquals(List.of(), again.status().damage());
        }
    }

    @Test
    void a_file_that_replaces_a_deleted_one_has_not_lost_its_end() throws IOException {
        for (int operations = 0; operations < 20; operations++) {
            Path node = temporary.resolve("anew" + operations);
            FaultyDisk disk = new FaultyDisk();
            NodeStorage storage = NodeStorage.open(settings(node), disk);
            persistNow(storage, set(1, state(1, "a")), set(9, state(2, "b")), set(2, state(3, "c")));
            assertTrue(storage.checkpoint());
            persistNow(storage, DROP, set(17, state(4, "anew")), set(2, state(5, "c2")));
            disk.left.set(operations);
            storage.checkpoint();
            storage.crash();
            try (NodeStorage again = NodeStorage.open(settings(node))) {
                assertEquals(state(4, "anew"), read(again, 17));
                assertEquals(List.of(), again.status().damage(), "after " + operations + " operations");
            }
        }
    }
}
