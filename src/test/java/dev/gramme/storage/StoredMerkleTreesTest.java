package dev.gramme.storage;

import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persist;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.partition.StoredMerkleTrees;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.testing.generators.ReferenceTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The stored Merkle trees must equal trees that are computed from everything that readers see, whatever has happened.
 */
class StoredMerkleTreesTest {
    @TempDir
    private Path directory;

    private final SortedMap<Integer, SortedMap<Key, VersionSet>> expected = new TreeMap<>();
    private int counter;

    private SortedMap<Key, VersionSet> of(int partition) {
        return expected.computeIfAbsent(partition, p -> new TreeMap<>());
    }

    private static void build(MerkleTrees trees, int partition) {
        for (int slices = 0; !trees.isReady(partition); slices++) {
            assertTrue(slices < 100, "the Merkle tree of partition " + partition + " never becomes ready");
            trees.prepareBuild(partition).run();
        }
    }

    private void assertTreesAreRight(NodeStorage storage, int maxEntries) {
        MerkleTrees right = new ReferenceTrees(PARTITIONS, this::of);
        MerkleTrees trees = storage.merkleTrees();
        for (int p = 0; p < PARTITIONS; p++) {
            build(trees, p);
            assertEquals(right.root(p), trees.root(p), "the root of partition " + p);
            assertArrayEquals(right.children(p, 0, 0), trees.children(p, 0, 0));
            for (int index = 0; index < 256; index += 51) {
                assertArrayEquals(right.children(p, 2, index), trees.children(p, 2, index));
            }
            for (Key key : of(p).keySet().stream().limit(5).toList()) {
                int leaf = MerkleTree.leafOf(key.token(), PARTITIONS);
                assertEquals(right.keys(p, leaf, null, 1_000).entries(), pages(trees, p, leaf, maxEntries));
            }
        }
    }

    private static List<KeyDigest> pages(MerkleTrees trees, int partition, int leaf, int maxEntries) {
        List<KeyDigest> all = new ArrayList<>();
        Key after = null;
        Message.Leaf page;
        do {
            page = trees.keys(partition, leaf, after, maxEntries);
            assertTrue(page.complete() || page.entries().size() == maxEntries);
            all.addAll(page.entries());
            after = page.entries().isEmpty() ? null : page.entries().getLast().key();
        } while (!page.complete());
        return all;
    }

    private void change(NodeStorage storage, Random random) {
        int number = random.nextInt(600);
        int p = partition(number);
        switch (random.nextInt(40)) {
            case 0 -> {
                persist(storage, new Mutation.DropPartition(p));
                of(p).clear();
            }
            case 1, 2, 3, 4, 5, 6 -> {
                VersionSet removed = of(p).remove(key(number));
                long digest = removed == null ? 7 : StateDigest.of(removed);
                persist(storage, new Mutation.Purge(p, PurgeFence.NONE, List.of(new KeyDigest(key(number), digest))));
            }
            default -> {
                VersionSet state = state(++counter, "x".repeat(random.nextInt(20) == 0 ? 5_000 : 20));
                persist(storage, set(number, state));
                of(p).put(key(number), state);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void trees_follow_what_readers_see_through_checkpoints_crashes_and_closes(long seed) {
        Random random = new Random(seed);
        NodeStorage storage = NodeStorage.open(settings(directory));
        for (int round = 0; round < 14; round++) {
            for (int i = 0; i < 150; i++) {
                change(storage, random);
            }
            if (random.nextBoolean()) {
                assertTreesAreRight(storage, 1 + random.nextInt(3));
            }
            // After this acknowledgement, all changes survive a crash.
            assertEquals(Outcome.DURABLE, persistNow(storage, new Mutation.Purge(0, PurgeFence.NONE, List.of())));
            switch (random.nextInt(4)) {
                case 0 -> storage.checkpoint();
                case 1 -> {
                    storage.crash();
                    storage = NodeStorage.open(settings(directory));
                }
                case 2 -> {
                    storage.close();
                    storage = NodeStorage.open(settings(directory));
                }
                default -> {}
            }
        }
        assertTreesAreRight(storage, 2);
        assertEquals(List.of(), storage.status().damage());
        storage.close();
    }

    @Test
    void trees_loaded_during_checkpoints_are_right() throws InterruptedException {
        Random random = new Random(5);
        AtomicBoolean done = new AtomicBoolean();
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            Thread checkpoints = new Thread(() -> {
                while (!done.get()) {
                    storage.checkpoint();
                }
            });
            checkpoints.start();
            StoredMerkleTrees trees = (StoredMerkleTrees) storage.merkleTrees();
            for (int round = 0; round < 60; round++) {
                for (int i = 0; i < 25; i++) {
                    change(storage, random);
                }
                int p = random.nextInt(PARTITIONS);
                trees.unload(p);
                build(trees, p);
                assertEquals(new ReferenceTrees(PARTITIONS, this::of).root(p), trees.root(p), "round " + round);
            }
            done.set(true);
            checkpoints.join();
            assertTreesAreRight(storage, 10);
        }
    }

    @Test
    void changes_between_the_preparation_and_the_build_never_give_a_wrong_tree() {
        Random random = new Random(6);
        int ready = 0;
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            StoredMerkleTrees trees = (StoredMerkleTrees) storage.merkleTrees();
            for (int round = 0; round < 200; round++) {
                int p = random.nextInt(PARTITIONS);
                trees.unload(p);
                Runnable build = trees.prepareBuild(p);
                for (int i = 0; i < 10; i++) {
                    change(storage, random);
                }
                if (round % 10 == 0) {
                    storage.checkpoint();
                }
                build.run();
                if (trees.isReady(p)) {
                    ready++;
                    assertEquals(new ReferenceTrees(PARTITIONS, this::of).root(p), trees.root(p), "round " + round);
                }
            }
        }
        assertTrue(ready > 0 && ready < 200, ready + " trees became ready");
    }

    @Test
    void a_tree_must_be_built_before_it_is_read() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertFalse(storage.merkleTrees().isReady(1));
            assertThrows(
                    IllegalStateException.class, () -> storage.merkleTrees().root(1));
            assertThrows(
                    IllegalStateException.class, () -> storage.merkleTrees().children(1, 0, 0));
            build(storage.merkleTrees(), 1);
            assertEquals(0, storage.merkleTrees().root(1));
        }
    }

    @Test
    void quarantining_a_file_discards_its_tree() throws IOException {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            for (int number = 1; number < 800; number += PARTITIONS) {
                persist(storage, set(number, state(number, Fixture.noise(number, 1_500))));
            }
        }
        Path path = directory.resolve("partitions").resolve("0001.mv");
        byte[] bytes = Files.readAllBytes(path);
        int at = new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1).lastIndexOf(Fixture.noise(401, 1_500));
        bytes[at] ^= 1;
        Files.write(path, bytes);
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            build(storage.merkleTrees(), 1);
            assertThrows(StoreBrokenException.class, () -> Fixture.scan(storage, 1, 1 << 20));
            assertEquals(1, storage.status().damage().size());
            assertFalse(storage.merkleTrees().isReady(1));
            persistNow(storage, set(1, state(5, "after")));
            // The other rows were taken over.
            for (int number = 1; number < 800; number += PARTITIONS) {
                if (!read(storage, number).isEmpty()) {
                    of(1).put(key(number), read(storage, number));
                }
            }
            assertTrue(of(1).size() > 90, of(1).size() + " rows are left");
            build(storage.merkleTrees(), 1);
            assertEquals(
                    new ReferenceTrees(PARTITIONS, this::of).root(1),
                    storage.merkleTrees().root(1));
        }
    }

    @Test
    void only_the_most_recently_used_trees_stay_loaded() {
        int partitions = StoredMerkleTrees.MAX_LOADED + 100;
        StorageSettings many = Fixture.with(settings(directory), "test", "n1", partitions, 3);
        try (NodeStorage storage = NodeStorage.open(many)) {
            for (int p = 0; p < partitions; p++) {
                build(storage.merkleTrees(), p);
                storage.merkleTrees().root(0);
            }
            long ready = java.util.stream.IntStream.range(0, partitions)
                    .filter(storage.merkleTrees()::isReady)
                    .count();
            assertEquals(StoredMerkleTrees.MAX_LOADED, ready);
            assertTrue(storage.merkleTrees().isReady(0), "used last");
            assertFalse(storage.merkleTrees().isReady(2), "used long ago");
        }
    }
}
