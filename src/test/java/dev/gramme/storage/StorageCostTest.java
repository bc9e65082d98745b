package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.file.CheckpointFile;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.memory.Cells;
import dev.gramme.storage.migration.Migration;
import dev.gramme.storage.partition.AdmittedWrites;
import dev.gramme.storage.partition.StateStore;
import dev.gramme.storage.partition.files.ForgedSstables;
import dev.gramme.storage.partition.files.PartitionCompaction;
import dev.gramme.storage.partition.files.PartitionFiles;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.storage.sstable.MergePolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the reads and the bytes that flushes, merges and searches take. */
@Tag("slow")
class StorageCostTest {
    private static final int MEGABYTE = 1 << 20;

    @TempDir
    private Path directory;

    private ModelledStorage node;

    @BeforeEach
    void open() {
        node = new ModelledStorage(directory.resolve("node"), 1, 16 * MEGABYTE);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void fill(int from, int to) {
        for (int number = from; number < to; number++) {
            node.storage.store().read(0, ModelledStorage.key(number));
            node.put(ModelledStorage.key(number), node.noise(1_000));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {MEGABYTE, 10_000})
    void flushes_and_merges_of_fifty_megabytes_beneath_one_key_hold_only_a_few(int valueBytes) throws IOException {
        FaultyDisk disk = new FaultyDisk();
        StorageSettings settings = Fixture.with(Fixture.settings(directory.resolve("large")), "test", "n1", 1, 3);
        try (DataDirectory data = Migration.openDirectory(settings, disk)) {
            StorageContext context = new StorageContext(settings, data, disk);
            PartitionFiles files = new PartitionFiles(
                    context, new TreeMap<>(), IncompletePartitionsFile.read(data.root(), 1), damage -> {});
            StateStore states =
                    new StateStore(files, settings, new Cells(), CheckpointFile.NONE, () -> AdmittedWrites.ALL);
            for (int number = 0; number < 50 * MEGABYTE / valueBytes; number++) {
                VersionSet state = Register.alone(node.version(node.noise(valueBytes)));
                states.updater()
                        .set(new Mutation.SetState(0, ModelledStorage.record(number), state), MemtableEntry.of(state));
            }
            long before = heapBytes();
            AtomicInteger writes = new AtomicInteger();
            List<Long> held = new ArrayList<>();
            disk.writingTakesTooMuchMemory = name -> {
                if (writes.incrementAndGet() % 45 == 2) {
                    held.add(heapBytes() - before);
                }
                return false;
            };

            assertThat(states.flusher().flush(0)).isTrue();
            files.compaction().run(new PartitionCompaction.Task(0, true), bytes -> true);

            assertThat(held).hasSize(3).allMatch(bytes -> bytes < 24 * MEGABYTE);
            assertThat(context.buffers().writtenBytes())
                    .isLessThan(2 * 53 * MEGABYTE)
                    .isLessThan((long) writes.get() * MEGABYTE * 11 / 10);
            files.close();
        }
    }

    private static long heapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Test
    void a_large_value_is_written_once_however_often_its_ballot_changes() throws IOException {
        Key key = ModelledStorage.key(0);
        node.put(key, node.noise(MEGABYTE));
        node.flush();

        for (int ballot = 1; ballot <= 20; ballot++) {
            node.set(key, Register.promising(node.model.get(key), new Ballot(ballot, 1, 0)));
            if (ballot % 10 == 0) {
                node.put(ModelledStorage.key(1), node.noise(20_000));
                node.sync();
                node.failPower();
            }
            long before = node.fileBytesWritten();
            node.flush();
            Fixture.compactWhenBusy(node.storage);
            assertThat(node.fileBytesWritten() - before).isLessThan(64 << 10);
        }
        assertThat(node.storage.fileStatus().sstables()).isLessThan(MergePolicy.TIER_SSTABLES);
        node.check();
    }

    @Test
    void new_keys_and_the_flush_of_overwritten_ones_read_next_to_nothing() {
        fill(0, 1_000);
        node.flush();

        assertThat(node.reads(() -> fill(1_000, 2_000))).isLessThan(30);
        fill(0, 1_000);
        assertThat(node.reads(node::flush)).isLessThan(10);
    }

    @Test
    void a_get_reads_one_block_however_many_sstables_there_are() throws IOException {
        for (int sstable = 0; sstable < 7; sstable++) {
            fill(sstable * 200, sstable * 200 + 200);
            node.flush();
        }
        node.failPower();

        assertThat(node.reads(() ->
                        node.model.keySet().forEach(key -> node.storage.store().read(0, key))))
                .isBetween(1_400L, 1_550L);
    }

    @Test
    void sixty_four_reads_of_one_file_are_in_flight_at_once() {
        fill(0, 200);
        node.flush();
        Phaser inFlight = new Phaser(64);
        node.disk.reading = (name, place) -> {
            inFlight.arriveAndAwaitAdvance();
            return null;
        };
        try (ExecutorService readers = Executors.newCachedThreadPool()) {
            try {
                Fixture.await(CompletableFuture.allOf(IntStream.range(0, 64)
                        .mapToObj(number -> StateKeys.of(ModelledStorage.key(number)))
                        .map(rowKey -> CompletableFuture.runAsync(
                                () -> Fixture.partitionFiles(node.storage).query(0, file -> file.read(rowKey)),
                                readers))
                        .toArray(CompletableFuture[]::new)));
                assertThat(inFlight.getPhase()).isPositive();
            } finally {
                inFlight.forceTermination();
            }
        }
    }

    @Test
    void the_search_for_tombstones_reads_no_other_states() {
        fill(0, 2_000);
        node.put(ModelledStorage.key(1), node.noise(10).withExpiry(ModelledStorage.NOW + 1));
        node.flush();
        assertThat(node.reads(() -> assertThat(node.purgeCandidates()).isEmpty()))
                .isZero();

        node.put(ModelledStorage.key(2), Content.delete());
        node.flush();
        assertThat(node.reads(() -> assertThat(node.purgeCandidates()).containsExactly(ModelledStorage.key(2))))
                .isLessThan(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 20_000})
    void expired_values_share_the_reads_of_their_blocks_and_large_ones_are_not_read(int bytes) {
        IntStream.range(0, 200)
                .forEach(i -> node.put(ModelledStorage.key(i), node.noise(bytes).withExpiry(ModelledStorage.NOW)));
        node.flush();

        assertThat(node.reads(() -> assertThat(node.expiredValues()).hasSize(200)))
                .isLessThan(50);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_batch_caches_no_state_that_was_replaced_during_its_read(boolean isFlushed) {
        Key key = ModelledStorage.key(1);
        node.put(key, node.noise(200));
        node.flush();
        Runnable keep = node.storage.store().fetchAll(0, List.of(key));
        node.purge(key);
        if (isFlushed) {
            node.flush();
        }

        keep.run();

        assertThat(node.storage.store().read(0, key)).isEqualTo(VersionSet.EMPTY);
    }

    @Test
    void the_search_for_expired_items_reads_no_items() {
        long now = ModelledStorage.NOW / 1_000;
        IntStream.range(0, 2_000).forEach(number -> putItem(number, now + 60));
        node.flush();
        assertThat(node.reads(() -> assertThat(expiredItems()).isEmpty())).isZero();

        IntStream.range(1, 6).forEach(number -> putItem(number, now - 1));
        node.flush();
        putItem(2, 0);
        node.flush();
        putItem(3, now + 60);
        putItem(7, now - 1);
        assertThat(node.reads(() -> assertThat(expiredItems()).containsExactly("1", "4", "5", "7")))
                .isLessThan(40);
    }

    private void putItem(int number, long expires) {
        String item = "{\"created\":{\"N\":1700000000},\"expires\":{\"N\":%d},\"text\":{\"S\":\"%s\"}}"
                .formatted(expires, Fixture.noise(number, 1_000));
        node.put(
                Key.of("dynamodb.sessions", String.valueOf(number)),
                Content.value(Bytes.utf8(item), "application/json"));
    }

    private List<String> expiredItems() {
        return ModelledStorage.list(
                        KeyRange.all("dynamodb.sessions"),
                        rest -> node.storage.store().expiryCandidates(0, rest, 3, "expires", ModelledStorage.NOW))
                .stream()
                .map(listed -> listed.name().key().text())
                .toList();
    }

    @Test
    void overwrites_do_not_let_a_file_grow() throws IOException {
        for (int round = 0; round < 12; round++) {
            fill(0, 1_000);
            node.flush();
            Fixture.compactWhenBusy(node.storage);
            assertThat(Files.size(node.file())).isLessThan(2_500_000);
        }
    }

    @Test
    void only_overlapping_sstables_hold_writers_back() throws IOException {
        List<Key> keys =
                IntStream.range(0, 1_600).mapToObj(ModelledStorage::key).toList();

        assertThat(throttleWhileMerging(keys.stream().sorted().toList())).isZero();
        assertThat(throttleWhileMerging(keys)).isPositive();
        assertThat(node.storage.fileStatus().throttle()).isZero();
    }

    private double throttleWhileMerging(List<Key> keys) throws IOException {
        for (int from = 0; from < keys.size(); from += 50) {
            Map<Key, MemtableEntry> sstable = new HashMap<>();
            keys.subList(from, from + 50).forEach(key -> sstable.put(key, MemtableEntry.of(Fixture.state(1, "v"))));
            ForgedSstables.add(Fixture.partitionFiles(node.storage), 0, sstable);
        }
        assertThat(node.storage.fileStatus().backlogBytes()).isPositive();
        List<Double> throttles = new ArrayList<>();
        node.disk.reading = (name, place) -> {
            throttles.add(node.storage.fileStatus().throttle());
            return null;
        };
        Fixture.compactWhenBusy(node.storage);
        return Collections.max(throttles);
    }
}
