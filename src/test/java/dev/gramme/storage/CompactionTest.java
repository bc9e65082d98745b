package dev.gramme.storage;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persist;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.directory.PowerFailureDisk;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.partition.files.PartitionFiles;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.storage.sstable.MergePolicy;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class CompactionTest {
    private static final int KEYS = 400;

    @TempDir
    Path directory;

    /** Each partition has a large value, so that each round of overwrites makes its file worth compacting. */
    private static VersionSet value(int round, int number) {
        return state(
                1 + round * KEYS + number,
                Fixture.noise(round * KEYS + number, number < Fixture.PARTITIONS ? 80_000 : 200));
    }

    private static void overwrite(NodeStorage storage, int rounds) {
        for (int round = 0; round < rounds; round++) {
            CompletableFuture<Outcome> last = new CompletableFuture<>();
            for (int number = 0; number < KEYS; number++) {
                last = persist(storage, set(number, value(round, number)));
            }
            assertEquals(Outcome.DURABLE, Fixture.await(last));
            assertTrue(storage.checkpoint());
        }
    }

    private static void assertAllThere(NodeStorage storage, int round) {
        for (int number = 0; number < KEYS; number++) {
            assertEquals(value(round, number), read(storage, number));
        }
        assertEquals(List.of(), storage.status().damage());
    }

    /** Without the rewrite that the node may be making by itself. */
    private long fileBytes() throws IOException {
        long bytes = 0;
        for (Path file : Fixture.files(directory.resolve("partitions"), ".mv")) {
            bytes += Files.isRegularFile(file) ? Files.size(file) : 0;
        }
        return bytes;
    }

    @Test
    void a_compacted_file_takes_no_more_than_a_new_one() throws IOException {
        long fresh;
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            overwrite(storage, 1);
            fresh = fileBytes();
            overwrite(storage, 6);
            Fixture.compact(storage);
            long compacted = fileBytes();
            assertTrue(compacted < 1.3 * fresh, () -> compacted + " bytes, and not " + fresh);
            assertAllThere(storage, 5);
            overwrite(storage, 2);
            assertAllThere(storage, 1);
        }
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertAllThere(again, 1);
        }
    }

    @Test
    void spare_log_files_outlast_a_full_checkpoint_and_are_deleted_when_clients_are_idle() throws IOException {
        Path log = directory.resolve("log");
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            for (int number = 0; number < 3; number++) {
                persistNow(storage, set(number, state(1, "x".repeat(40_000))));
            }
            assertTrue(storage.checkpoint());

            assertNotEquals(List.of(), Fixture.files(log, ".spare"));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Fixture.files(log, ".spare").isEmpty());
        }
    }

    @Test
    void a_clean_shutdown_leaves_no_spare_log_files() throws IOException {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            persistNow(storage, set(1, state(1, "one")));
        }

        assertEquals(List.of(), Fixture.files(directory.resolve("log"), ".spare"));
    }

    @Test
    void a_node_compacts_its_files_by_itself() {
        Path file = directory.resolve("partitions/0001.mv");
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            replaceFirst(storage, 8, Fixture.noise(1, 30_000));
            replaceFirst(storage, 8, "small");
            await().pollInterval(Duration.ofMillis(10)).until(() -> Files.size(file) < 100_000);
            assertEquals(state(1, "small"), read(storage, 1));
        }
    }

    @Test
    void with_busy_clients_a_file_shrinks_after_deletes_but_not_for_some_overwritten_values() throws IOException {
        Path file = directory.resolve("partitions/0001.mv");
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            replaceFirst(storage, 8, Fixture.noise(1, 30_000));
            replaceFirst(storage, 3, Fixture.noise(2, 30_000));
            long overwritten = Files.size(file);
            Fixture.compactWhenBusy(storage);
            assertEquals(overwritten, Files.size(file));
            replaceFirst(storage, 4, "");
            Fixture.compactWhenBusy(storage);
            assertTrue(Files.size(file) < 150_000, () -> file.toFile().length() + " bytes, before " + overwritten);
        }
    }

    @Test
    void a_few_tombstones_are_flushed_early_if_they_hide_much() {
        Path file = directory.resolve("partitions/0001.mv");
        try (NodeStorage storage = NodeStorage.open(Fixture.segments(settings(directory), 256 << 10, 8 << 20))) {
            replaceFirst(storage, 16, Fixture.noise(1, 30_000));
            for (int i = 0; i < 16; i++) {
                persistNow(storage, set(1 + i * Fixture.PARTITIONS, state(2, "")));
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> Files.size(file) < 100_000);
        }
    }

    @Test
    void the_pieces_of_an_unfinished_flush_do_not_count_as_garbage() {
        try (ModelledStorage node = new ModelledStorage(directory, 1, 1 << 20)) {
            PartitionFiles files = Fixture.partitionFiles(node.storage);
            AtomicLong mostGarbage = new AtomicLong();
            files.onChange(() -> mostGarbage.accumulateAndGet(files.compaction().freeableBytes(), Math::max));
            for (int number = 0; number < 300; number++) {
                node.put(ModelledStorage.key(number), node.noise(10_000));
            }
            node.flush();
            assertTrue(mostGarbage.get() < 200_000, mostGarbage + " bytes");
        }
    }

    @Test
    void a_long_rewrite_lets_the_small_merge_of_another_file_go_first() throws IOException {
        try (NodeStorage storage = NodeStorage.open(Fixture.segments(settings(directory), 16 << 20, 8 << 20))) {
            Fixture.mergeManually(storage);
            replaceFirst(storage, 8, Fixture.noise(1, 400_000));
            replaceFirst(storage, 8, Fixture.noise(2, 400_000));
            for (int sstable = 0; sstable < MergePolicy.TIER_SSTABLES; sstable++) {
                persistNow(storage, set(2 + sstable * Fixture.PARTITIONS, state(1, "small")));
                assertTrue(storage.checkpoint());
            }
            PartitionFiles files = Fixture.partitionFiles(storage);
            AtomicBoolean isMergedDuringRewrite = new AtomicBoolean();
            files.onChange(() -> isMergedDuringRewrite.compareAndSet(
                    false,
                    Files.exists(directory.resolve("partitions/0001.mv.new"))
                            && files.known().shape(2).sstables() == 1));

            Fixture.compact(storage);

            assertTrue(isMergedDuringRewrite.get());
            assertEquals(state(1, "small"), read(storage, 2));
        }
    }

    /** Gives the first {@code count} keys of partition 1 a new value. */
    private static void replaceFirst(NodeStorage storage, int count, String value) {
        for (int i = 0; i < count; i++) {
            persistNow(storage, set(1 + i * Fixture.PARTITIONS, state(1, value)));
        }
        assertTrue(storage.checkpoint());
    }

    @Test
    void a_crash_after_a_compaction_is_not_taken_for_damage() throws IOException {
        NodeStorage storage = NodeStorage.open(settings(directory));
        overwrite(storage, 6);
        Fixture.compact(storage);
        storage.crash();
        Path copy = directory.resolve("partitions/0001.mv.new");
        Files.writeString(copy, "left by another crash");
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertAllThere(again, 5);
            assertTrue(Files.notExists(copy));
        }
    }

    /** Fills partition 1 with values of 1.1 MB, twice, and compacts its file. */
    private static void fillAndCompact(NodeStorage storage) throws IOException {
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 4; i++) {
                persistNow(storage, set(1 + i * Fixture.PARTITIONS, large(round, i)));
            }
            assertTrue(storage.checkpoint());
        }
        Fixture.compact(storage);
    }

    private static VersionSet large(int round, int i) {
        return state(1 + round * 4 + i, Fixture.noise(round * 4 + i, 1_100_000));
    }

    @Test
    void a_compacted_file_has_large_values_once_and_is_reported_if_it_loses_its_end() throws IOException {
        StorageSettings settings = Fixture.segments(settings(directory), 16 << 20, 8 << 20);
        Path file = directory.resolve("partitions/0001.mv");
        try (NodeStorage storage = NodeStorage.open(settings)) {
            fillAndCompact(storage);
            assertEquals(large(1, 3), read(storage, 1 + 3 * Fixture.PARTITIONS));
            assertTrue(Files.size(file) < 4_800_000, () -> file.toFile().length() + " bytes");
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - 4_096);
        }
        try (NodeStorage storage = NodeStorage.open(settings)) {
            assertThrows(StoreBrokenException.class, () -> read(storage, 1));
            assertTrue(storage.status().damage().toString().contains("has lost its end"));
        }
    }

    /** Three times: then both files are larger than need be, but not enough for the node to compact them by itself. */
    private static void overwriteTwo(NodeStorage storage) {
        for (int round = 1; round <= 3; round++) {
            persistNow(
                    storage,
                    set(1, state(round, Fixture.noise(round, 150_000))),
                    set(2, state(round, Fixture.noise(round, 50_000))));
            assertTrue(storage.checkpoint());
        }
    }

    @Test
    void a_file_that_can_not_be_compacted_keeps_no_other_from_it() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            Fixture.mergeManually(storage);
            overwriteTwo(storage);
            disk.opening = name -> name.contains("0001.mv.new") ? new IOException("Input/output error") : null;
            assertThrows(RuntimeException.class, () -> Fixture.compact(storage));
            Fixture.compact(storage);
            assertTrue(Files.size(directory.resolve("partitions/0001.mv")) > 300_000);
            assertTrue(Files.size(directory.resolve("partitions/0002.mv")) < 100_000);
        }
    }

    @Test
    void on_a_nearly_full_disk_the_files_are_compacted_for_which_there_is_room() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            overwriteTwo(storage);
            disk.free.set(120_000);
            Fixture.compact(storage);
            assertTrue(Files.size(directory.resolve("partitions/0001.mv")) > 300_000);
            assertTrue(Files.size(directory.resolve("partitions/0002.mv")) < 100_000);
            disk.free.set(Long.MAX_VALUE);
        }
    }

    @Test
    void the_file_of_hints_shrinks_after_their_delivery() throws IOException {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            for (int number = 0; number < 40; number++) {
                VersionSet large = state(number + 1, "x".repeat(30_000));
                persistNow(storage, new Mutation.SetHint(partition(number), key(number), OTHER, large));
            }
            assertTrue(storage.checkpoint());
            long before = Files.size(directory.resolve("hints.mv"));
            for (int number = 1; number < 40; number++) {
                persistNow(storage, new Mutation.DropHint(partition(number), key(number), OTHER));
            }
            assertTrue(storage.checkpoint());
            Fixture.compact(storage);
            assertTrue(Files.size(directory.resolve("hints.mv")) < before / 10);
            assertEquals(1L, storage.hints().counts().get(OTHER));
            assertEquals(state(1, "x".repeat(30_000)), storage.hints().read(partition(0), key(0), OTHER));
        }
    }

    @Test
    void a_partial_checkpoint_writes_the_fullest_files_and_keeps_the_log_that_the_others_need() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        persistNow(storage, set(2, state(1, "little")));
        for (int i = 1; i <= 10; i++) {
            persistNow(storage, set(1, state(1 + i, "much".repeat(500))));
        }
        assertTrue(Fixture.partialCheckpoint(storage));
        assertTrue(storage.status().unflushedBytes() > 0);
        assertTrue(storage.status().unflushedBytes() < 1_000);
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(state(1, "little"), read(again, 2));
            assertEquals(state(11, "much".repeat(500)), read(again, 1));
            assertTrue(again.checkpoint());
            assertEquals(0, again.status().logBytes());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"partitions/0001.mv", "hints.mv"})
    void a_rewrite_that_was_not_fsynced_replaces_no_file(String name) throws IOException {
        PowerFailureDisk disk = new PowerFailureDisk(1);
        Path file = directory.resolve(name);
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            Fixture.mergeManually(storage);
            disk.fsyncing = fsynced ->
                    fsynced.equals(file.getFileName() + ".new") ? new IOException("Input/output error") : null;
            for (int bytes : List.of(300_000, 300_001, 10)) {
                VersionSet value = state(1, Fixture.noise(bytes, bytes));
                persistNow(storage, set(1, value), new Mutation.SetHint(partition(1), key(1), OTHER, value));
                assertTrue(storage.checkpoint());
            }
            Object original = Files.getAttribute(file, "fileKey");

            assertThatThrownBy(() -> Fixture.compact(storage)).hasStackTraceContaining("Input/output error");

            assertEquals(original, Files.getAttribute(file, "fileKey"));
        }
    }
}
