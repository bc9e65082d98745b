package dev.gramme.storage;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persist;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.scan;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.DataDirectoryException;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.directory.OpenFilesLimit;
import dev.gramme.storage.log.PersistCallback.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file that can't be used for a while stays where it is. Only confirmed damage moves it to the quarantine. */
class UnavailableFileTest {
    private static final String FILE = "0001.mv";

    @TempDir
    private Path directory;

    private FaultyDisk disk;
    private long actor;

    @BeforeEach
    void store_two_partitions_and_a_hint() {
        disk = new FaultyDisk();
        try (NodeStorage storage = open()) {
            persistNow(storage, set(1, state(1, "one")), set(2, state(2, "two")));
            persistNow(storage, new Mutation.SetHint(partition(3), key(3), OTHER, state(3, "hint")));
            actor = storage.dots().actor();
        }
    }

    private NodeStorage open() {
        return NodeStorage.open(settings(directory), disk);
    }

    private void assertOnlyUnavailable(NodeStorage storage, String remedy) {
        assertThrows(StoreBrokenException.class, () -> read(storage, 1));
        assertEquals(state(2, "two"), read(storage, 2));
        String unavailable = String.join("", storage.status().unavailableFiles());
        assertTrue(unavailable.contains(FILE) && unavailable.contains(remedy), unavailable);
        assertNothingLost(storage);
    }

    private void assertNothingLost(NodeStorage storage) {
        assertEquals(List.of(), storage.status().damage());
        assertEquals(actor, storage.dots().actor());
        assertFalse(Files.exists(directory.resolve("quarantine")));
    }

    private void assertUsedAgain(NodeStorage storage) {
        assertEquals(state(1, "one"), read(storage, 1));
        assertEquals(List.of(), storage.status().unavailableFiles());
        assertNothingLost(storage);
    }

    @Test
    void a_file_that_the_system_refuses_to_open_is_read_later() {
        try (NodeStorage storage = open()) {
            disk.opening =
                    file -> file.equals(FILE) ? new FileSystemException(file, null, "Too many open files") : null;
            assertOnlyUnavailable(storage, "limit of open files");
            disk.opening = file -> file.equals(FILE) ? new AccessDeniedException(file) : null;
            assertOnlyUnavailable(storage, "Allow the user");
            assertTrue(storage.checkpoint());
            assertEquals(
                    1,
                    storage.status().unavailableFiles().size(),
                    "a checkpoint without changes for the file does not use it");
            disk.opening = file -> null;
            disk.readOnly = FILE::equals;
            assertOnlyUnavailable(storage, "Allow the user");
            disk.readOnly = file -> false;
            assertUsedAgain(storage);
        }
    }

    @Test
    void while_much_waits_for_a_file_its_partition_takes_no_new_keys_and_the_others_take_all_writes() {
        int partition = 4;
        try (NodeStorage storage = open()) {
            disk.opening = file -> file.equals("0004.mv") ? new AccessDeniedException(file) : null;
            assertEquals(VersionSet.EMPTY, read(storage, partition));
            int next = partition;
            for (int i = 0; i < 40; i++) {
                persist(storage, set(next, state(1, "more than may wait for checkpoints ".repeat(300))));
                next += Fixture.PARTITIONS;
            }
            assertEquals(Outcome.DURABLE, persistNow(storage, set(2, state(2, "elsewhere"))));
            assertFalse(storage.checkpoint(), "the checkpoint finds the file unavailable");
            int unknown = next;
            assertThrows(StoreBrokenException.class, () -> read(storage, unknown));
            assertEquals(VersionSet.EMPTY, read(storage, 2 + Fixture.PARTITIONS));
            disk.opening = file -> null;
            assertTrue(storage.checkpoint());
            assertEquals(VersionSet.EMPTY, read(storage, unknown));
        }
    }

    /** Neither the memtables nor the log are large enough for a checkpoint, and clients are not quiet either. */
    @Test
    void a_partition_takes_new_keys_again_when_its_file_is_back_although_no_checkpoint_is_due() {
        try (NodeStorage storage = NodeStorage.open(Fixture.segments(settings(directory), 8 << 20, 1 << 20), disk)) {
            disk.opening = file -> file.equals("0004.mv") ? new AccessDeniedException(file) : null;
            for (int i = 1; i <= 9; i++) {
                persistNow(storage, set(4 + i * Fixture.PARTITIONS, state(1, "x".repeat(1 << 20))));
            }
            assertFalse(storage.checkpoint());
            assertThrows(StoreBrokenException.class, () -> read(storage, 4));

            disk.opening = file -> null;

            await().pollInSameThread()
                    .atMost(Duration.ofSeconds(30))
                    .ignoreException(StoreBrokenException.class)
                    .until(() -> {
                        persistNow(storage, set(2, state(2, "x".repeat(10_000))));
                        return read(storage, 4).isEmpty();
                    });
        }
    }

    @Test
    void a_file_that_another_program_has_locked_is_read_when_it_is_free() throws IOException {
        try (NodeStorage storage = open()) {
            Path file = directory.resolve("partitions").resolve(FILE);
            try (FileChannel other = FileChannel.open(file, StandardOpenOption.WRITE);
                    FileLock lock = other.lock()) {
                assertTrue(lock.isValid());
                assertOnlyUnavailable(storage, "Stop the other program");
            }
            assertUsedAgain(storage);
        }
    }

    @Test
    void a_single_read_error_is_no_damage() {
        AtomicInteger failures = new AtomicInteger();
        try (NodeStorage storage = open()) {
            disk.reading = (file, place) -> file.equals(FILE) && place > 0 && failures.getAndIncrement() == 0
                    ? new IOException("Input/output error")
                    : null;
            assertUsedAgain(storage);
            assertTrue(failures.get() > 1);
        }
    }

    @Test
    void a_checkpoint_skips_an_unavailable_file_and_the_next_one_writes_it() {
        try (NodeStorage storage = open()) {
            disk.opening =
                    file -> file.equals(FILE) ? new FileSystemException(file, null, "Too many open files") : null;
            assertEquals(Outcome.DURABLE, persistNow(storage, set(1, state(4, "new")), set(2, state(5, "new"))));
            assertFalse(storage.checkpoint());
            assertEquals(Outcome.DURABLE, persistNow(storage, set(2, state(6, "newer"))));
            assertEquals(1, storage.status().openPartitionFiles());
            assertNothingLost(storage);
            disk.opening = file -> null;
            assertTrue(storage.checkpoint());
            assertEquals(state(4, "new"), read(storage, 1));
            assertEquals(0, storage.status().unflushedBytes());
        }
    }

    /** The file has an older state of the second key, which was deleted and then purged. */
    @Test
    void the_log_drops_old_segments_although_changes_wait_for_an_unavailable_file() {
        try (NodeStorage storage = open()) {
            persistNow(storage, set(9, state(4, "old")));
        }
        NodeStorage storage = open();
        disk.opening = file -> file.equals(FILE) ? new AccessDeniedException(file) : null;
        VersionSet deleted = state(5, "deleted");
        persistNow(storage, set(1, state(6, "new")), set(9, deleted));
        KeyDigest purged = new KeyDigest(key(9), StateDigest.of(deleted));
        persistNow(storage, new Mutation.Purge(partition(9), PurgeFence.of(7), List.of(purged)));
        for (int number = 0; number < 40; number++) {
            persistNow(storage, set(2, state(10L + number, "x".repeat(10_000))));
        }
        Fixture.partialCheckpoint(storage);
        long logBytes = storage.status().logBytes();
        assertTrue(logBytes < 3 * settings(directory).segmentBytes(), logBytes + " bytes");
        storage.crash();
        disk.opening = file -> null;
        try (NodeStorage again = open()) {
            assertEquals(state(6, "new"), read(again, 1));
            assertEquals(VersionSet.EMPTY, read(again, 9));
            assertEquals(PurgeFence.of(7), again.store().purgedFence(partition(9)));
            assertEquals(List.of(), again.status().damage());
        }
    }

    @Test
    void hints_that_cannot_be_read_are_reported_to_callers_that_must_miss_none() {
        try (NodeStorage storage = open()) {
            persistNow(storage, new Mutation.SetHint(partition(3), key(11), OTHER, state(4, "new")));
            // A failed commit closes the file.
            disk.writingTakesTooMuchMemory = file -> file.equals("hints.mv");
            assertFalse(storage.checkpoint());
            disk.opening =
                    file -> file.equals("hints.mv") ? new FileSystemException(file, null, "Too many open files") : null;
            assertEquals(
                    1, storage.hints().next(OTHER, partition(3), 10, 1 << 20).size(), "that in memory");
            assertThrows(StoreBrokenException.class, () -> storage.hints().first(OTHER, partition(3), 10));
            disk.writingTakesTooMuchMemory = file -> false;
            disk.opening = file -> null;
            assertEquals(2, storage.hints().first(OTHER, partition(3), 10).size());
        }
    }

    @Test
    void a_commit_that_ran_out_of_memory_is_repeated() {
        try (NodeStorage storage = open()) {
            disk.writingTakesTooMuchMemory = file -> !file.equals("0002.mv");
            persistNow(storage, set(1, state(4, "new")), set(2, state(5, "new")));
            persistNow(storage, new Mutation.SetHint(partition(3), key(3), OTHER, state(6, "new")));
            assertFalse(storage.checkpoint());
            assertTrue(String.join("", storage.status().unavailableFiles()).contains("more memory"));
            assertEquals("", storage.status().logFailure());
            disk.writingTakesTooMuchMemory = file -> false;
            assertTrue(storage.checkpoint());
            assertNothingLost(storage);
        }
        try (NodeStorage again = open()) {
            assertEquals(state(4, "new"), read(again, 1));
            assertEquals(state(6, "new"), again.hints().read(partition(3), key(3), OTHER));
        }
    }

    @Test
    void a_log_that_can_not_create_a_segment_accepts_writes_when_it_can() {
        try (NodeStorage storage = open()) {
            disk.creating = () -> new FileSystemException("log", null, "Too many open files");
            Fixture.persistWaiting(storage, set(1, state(4, "waits")));
            assertTrue(String.join("", storage.status().unavailableFiles()).contains("limit of open files"));
            disk.creating = () -> null;
            await().until(() -> storage.store().isWritable());
            assertEquals(Outcome.DURABLE, persistNow(storage, set(1, state(5, "taken"))));
            assertEquals(List.of(), storage.status().unavailableFiles());
        }
    }

    @Test
    void a_node_does_not_start_while_its_hints_are_unavailable() {
        disk.opening =
                file -> file.equals("hints.mv") ? new FileSystemException(file, null, "Too many open files") : null;
        DataDirectoryException refused = assertThrows(DataDirectoryException.class, this::open);
        assertTrue(String.valueOf(refused.getMessage()).contains("limit of open files"), refused.getMessage());
        disk.opening = file -> null;
        try (NodeStorage storage = open()) {
            assertEquals(state(3, "hint"), storage.hints().read(partition(3), key(3), OTHER));
        }
    }

    @Test
    void a_node_does_not_start_while_a_small_file_is_unavailable_and_reports_no_damage() throws IOException {
        for (String name : List.of("identity", "checkpoint", "lacking", "log-reach")) {
            Path file = directory.resolve(name);
            Path kept = directory.resolve(name + ".kept");
            Files.move(file, kept);
            // The system refuses to open a link that leads to itself, even for root.
            Files.createSymbolicLink(file, file.getFileName());
            DataDirectoryException refused = assertThrows(DataDirectoryException.class, this::open, name);
            assertFalse(String.valueOf(refused.getMessage()).contains("aside"), refused.getMessage());
            Files.delete(file);
            Files.move(kept, file);
        }
        try (NodeStorage storage = open()) {
            assertEquals(state(1, "one"), read(storage, 1));
            assertEquals(List.of(), storage.status().damage());
            assertFalse(Files.exists(directory.resolve("quarantine")));
        }
    }

    @Test
    void a_node_that_can_not_reserve_counters_gives_no_dots_until_it_can() throws IOException {
        try (NodeStorage storage = open()) {
            // The new file can't be created while a directory with contents has its name.
            Path obstacle = Files.createDirectories(directory.resolve("identity.new/obstacle"));
            long last = 0;
            while (last >= 0) {
                try {
                    last = storage.dots().mint().counter();
                } catch (StoreBrokenException refused) {
                    assertTrue(last > 0);
                    last = -1;
                }
            }
            assertTrue(String.join("", storage.status().unavailableFiles()).contains("identity"));
            Files.delete(obstacle);
            assertTrue(storage.dots().mint().counter() > ActorCounters.BLOCK);
            assertNothingLost(storage);
        }
    }

    @Test
    void checkpoints_go_on_after_an_unexpected_failure() {
        try (NodeStorage storage = open()) {
            disk.opening = file -> {
                throw new NoClassDefFoundError("in a jar that can't be opened");
            };
            for (int number = 1;
                    storage.status().logBytes() < 3 * settings(directory).segmentBytes();
                    number++) {
                persistNow(storage, set(1, state(10L + number, "x".repeat(10_000))));
            }
            disk.opening = file -> null;
            await().until(() -> storage.status().unflushedBytes() == 0);
            assertNothingLost(storage);
        }
    }

    @Test
    void partition_files_leave_most_open_files_to_connections() throws IOException {
        disk.maxOpenFiles = 12;
        try (NodeStorage storage = open()) {
            for (int round = 0; round < 3; round++) {
                for (int number = 0; number < Fixture.PARTITIONS; number++) {
                    persistNow(storage, set(number, state(10L + round, "of each")));
                }
                assertTrue(storage.checkpoint());
                assertEquals(3, storage.status().openPartitionFiles());
                for (int number = 0; number < Fixture.PARTITIONS; number++) {
                    assertEquals(state(10L + round, "of each"), read(storage, number));
                    assertEquals(1, scan(storage, partition(number), 1_000).size());
                }
                assertTrue(disk.open.get() <= 4, "three partition files and the hints");
            }
            assertNothingLost(storage);
        }
        Path limits = directory.resolve("limits");
        Files.writeString(limits, """
            Limit                     Soft Limit           Hard Limit           Units
            Max processes             62987                62987                processes
            Max open files            1024                 524288               files
            """);
        assertEquals(1024, OpenFilesLimit.read(limits));
        assertEquals(Integer.MAX_VALUE, OpenFilesLimit.read(directory.resolve("none")));
    }

    @Test
    void a_crash_while_intact_rows_are_copied_loses_none(@TempDir Path other) {
        Path crashed = other.resolve("node");
        disk.opening = file -> {
            boolean isCopying = file.endsWith(".new") || Files.exists(directory.resolve("quarantine"));
            try {
                if (isCopying && !Files.exists(crashed)) {
                    Fixture.copy(directory, crashed);
                }
                return null;
            } catch (IOException failure) {
                return failure;
            }
        };
        try (NodeStorage storage = open()) {
            findDamage(storage);
        }
        assertIntactRowIn(crashed);
    }

    @Test
    void a_crash_after_the_damaged_file_is_in_the_quarantine_loses_no_intact_rows(@TempDir Path other) {
        Path crashed = other.resolve("node");
        try (NodeStorage storage = open()) {
            storage.onStatusChange(() -> {
                if (Files.exists(directory.resolve("quarantine")) && !Files.exists(crashed)) {
                    try {
                        Fixture.copy(directory, crashed);
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                }
            });
            findDamage(storage);
        }
        assertIntactRowIn(crashed);
    }

    @Test
    void a_damaged_file_stays_while_there_is_no_room_for_its_intact_rows() {
        try (NodeStorage storage = open()) {
            disk.free.set(100);
            findDamage(storage);
            disk.free.set(Long.MAX_VALUE);
            disk.opening = file -> {
                if (file.endsWith(".new")) {
                    disk.free.set(100);
                }
                return null;
            };
            findDamage(storage);
            assertFalse(Files.exists(directory.resolve("partitions").resolve(FILE + ".whole.new")));
            disk.free.set(Long.MAX_VALUE);

            assertEquals(state(1, "one"), read(storage, 1));
            assertNothingLost(storage);
        }
    }

    @Test
    void a_checkpoint_while_intact_rows_are_copied_keeps_them_after_a_crash(@TempDir Path other) {
        Path crashed = other.resolve("node");
        try (NodeStorage storage = open()) {
            disk.opening = file -> {
                try {
                    if (file.endsWith(".new") && !Files.exists(crashed)) {
                        assertTrue(storage.checkpoint());
                        Fixture.copy(directory, crashed);
                    }
                    return null;
                } catch (IOException failure) {
                    return failure;
                }
            };
            findDamage(storage);
        }
        disk.opening = file -> null;
        try (NodeStorage again = NodeStorage.open(settings(crashed), disk)) {
            findDamage(again);
            assertEquals(state(1, "one"), read(again, 1));
        }
    }

    /** Acts as a reader that finds wrong bytes in partition 1, outside its only row. */
    private void findDamage(NodeStorage storage) {
        assertThrows(
                StoreBrokenException.class,
                () -> Fixture.partitionFiles(storage).query(1, file -> {
                    throw new StoreBrokenException("a page fails its checksum");
                }));
    }

    private void assertIntactRowIn(Path crashed) {

        try (NodeStorage again = NodeStorage.open(settings(crashed), disk)) {
            assertEquals(state(1, "one"), read(again, 1));
        }
    }
}
