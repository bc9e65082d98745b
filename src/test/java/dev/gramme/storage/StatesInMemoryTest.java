package dev.gramme.storage;

import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.segments;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.settings.StorageSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An event loop reads the states that the store has in memory, so it must not wait for a file. */
class StatesInMemoryTest {
    /** Of one partition, and more than one page of its file has. */
    private static final List<Integer> KEYS = IntStream.range(0, 300)
            .map(index -> index * Fixture.PARTITIONS)
            .boxed()
            .toList();

    private static final String VALUE = "value ".repeat(50);

    @TempDir
    private Path directory;

    @Test
    void states_in_memory_are_read_without_a_file() {
        FaultyDisk disk = new FaultyDisk();
        AtomicLong fileReads = new AtomicLong();
        StorageSettings smallCaches = segments(settings(directory), 1 << 20, 16 << 10);
        try (NodeStorage storage = NodeStorage.open(smallCaches, disk)) {
            persistNow(
                    storage,
                    KEYS.stream()
                            .map(number -> set(number, state(number + 1, VALUE)))
                            .toArray(Mutation[]::new));
        }
        try (NodeStorage storage = NodeStorage.open(smallCaches, disk)) {
            KEYS.forEach(number -> read(storage, number));
            disk.reading = (name, place) -> {
                fileReads.incrementAndGet();
                return null;
            };

            System.gc(); // Decoded states stay until then, whatever the size of the cache.
            int inMemory = 0;
            for (int number : KEYS) {
                if (storage.store().isInMemory(partition(number), key(number))) {
                    assertThat(read(storage, number)).isEqualTo(state(number + 1, VALUE));
                    inMemory++;
                }
            }
            assertThat(inMemory).isBetween(1, KEYS.size() - 1);
            assertThat(fileReads).hasValue(0);

            KEYS.forEach(number -> read(storage, number));
            assertThat(fileReads).hasPositiveValue();
        }
    }

    @Test
    void the_loop_builds_a_prepared_merkle_tree_without_a_file() {
        FaultyDisk disk = new FaultyDisk();
        AtomicLong fileReads = new AtomicLong();
        int number = KEYS.getFirst();
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            persistNow(storage, set(number, state(1, VALUE)));
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            persistNow(storage, set(number, state(2, VALUE)));
            Runnable build = storage.merkleTrees().prepareBuild(partition(number));
            disk.reading = (name, place) -> {
                fileReads.incrementAndGet();
                return null;
            };

            build.run();

            assertThat(storage.merkleTrees().isReady(partition(number))).isTrue();
            assertThat(fileReads).hasValue(0);
        }
    }

    /** Without this, each new key would cost a read of the file at every owner. */
    @Test
    void a_loaded_merkle_tree_shows_that_a_key_is_new() {
        FaultyDisk disk = new FaultyDisk();
        AtomicLong fileReads = new AtomicLong();
        int present = KEYS.getFirst();
        int other = KEYS.getLast();
        try (NodeStorage storage = NodeStorage.open(settings(directory), disk)) {
            persistNow(storage, set(present, state(1, VALUE)));
            storage.checkpoint();
            storage.merkleTrees().prepareBuild(partition(present)).run();
            disk.reading = (name, place) -> {
                fileReads.incrementAndGet();
                return null;
            };

            assertThat(storage.store().isInMemory(partition(other), key(other))).isTrue();
            assertThat(read(storage, other)).isEqualTo(VersionSet.EMPTY);
            persistNow(storage, set(other, state(2, VALUE)));
            assertThat(read(storage, other)).isEqualTo(state(2, VALUE));
            assertThat(fileReads).hasValue(0);
        }
    }

    @Test
    void a_fetched_state_is_cached_unless_its_partition_was_dropped_meanwhile() {
        int present = KEYS.getFirst();
        int absent = KEYS.getLast();
        int partition = partition(present);
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            persistNow(storage, set(present, state(1, VALUE)));
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            ReplicaStore store = storage.store();
            int generation = store.generation(partition);
            ReplicaStore.Fetched fetched = store.fetch(partition, generation, key(present), Integer.MAX_VALUE);
            assertThat(store.isInMemory(partition, key(present))).isFalse();

            store.fetch(partition, generation, key(absent), Integer.MAX_VALUE)
                    .keep()
                    .run();
            fetched.keep().run();
            assertThat(store.isInMemory(partition, key(present))).isTrue();
            assertThat(store.isInMemory(partition, key(absent))).isTrue();
            assertThat(read(storage, absent)).isEqualTo(VersionSet.EMPTY);

            persistNow(storage, new Mutation.DropPartition(partition));
            fetched.keep().run();
            assertThat(read(storage, present)).isEqualTo(VersionSet.EMPTY);
        }
    }
}
