package dev.gramme.storage;

import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.files;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persist;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.testing.generators.ReferenceTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Flips one bit anywhere in a node's partition files or log. Then each read must be right or the damage reported, and
 * each Merkle tree must be right if no damage is reported. {@code -Dgramme.test.directory.flips=1000} flips a thousand.
 */
@Tag("slow")
class FlippedBitsTest {
    private static final int FLIPS = Integer.getInteger("gramme.test.directory.flips", 40);
    private static final int KEYS = 240;
    /**
     * The key in the log's last frame. Damage there looks like a write that the crash cut short, so the test accepts
     * its loss.
     */
    private static final int LAST = KEYS;

    @TempDir
    private Path temporary;

    private final SortedMap<Integer, SortedMap<Key, VersionSet>> expected = new TreeMap<>();

    private static VersionSet of(int number, int round) {
        return state(1_000L * round + number + 1, "v" + number + (number % 30 == 7 ? " big".repeat(1_200) : ""));
    }

    /**
     * Stores a third of the keys in the log only, a third in the files only, and a third in both, with a newer state in
     * the log.
     */
    private Path filled() {
        Path directory = temporary.resolve("whole");
        NodeStorage storage = NodeStorage.open(settings(directory));
        for (int number = 0; number < KEYS * 2 / 3; number++) {
            persist(storage, set(number, of(number, 0)));
            put(number, of(number, 0));
        }
        assertTrue(storage.checkpoint());
        for (int number = KEYS / 3; number < KEYS; number++) {
            persistNow(storage, set(number, of(number, 1)));
            put(number, of(number, 1));
        }
        persistNow(storage, set(LAST, of(LAST, 1)));
        storage.crash();
        return directory;
    }

    private void put(int number, VersionSet state) {
        expected.computeIfAbsent(partition(number), p -> new TreeMap<>()).put(key(number), state);
    }

    @Test
    void a_flipped_bit_is_reported_or_harmless_and_never_gives_a_wrong_value() throws IOException {
        Path intact = filled();
        Random random = new Random(Long.getLong("gramme.test.directory.seed", 11));
        int reported = 0;
        for (int round = 0; round < FLIPS; round++) {
            Path directory = temporary.resolve("flip" + round);
            Fixture.copy(intact, directory);
            List<Path> files = new ArrayList<>(files(directory.resolve("partitions"), ".mv"));
            files.addAll(files(directory.resolve("log"), ".log"));
            Path file = files.get(random.nextInt(files.size()));
            byte[] bytes = Files.readAllBytes(file);
            int at = random.nextInt(bytes.length);
            bytes[at] ^= (byte) (1 << random.nextInt(8));
            Files.write(file, bytes);
            reported += check(directory, "flip " + round + ": byte " + at + " of " + file.getFileName()) ? 1 : 0;
        }
        assertTrue(reported > FLIPS / 8, reported + " of " + FLIPS + " flips were noticed, too few");
    }

    /** Returns whether damage was reported. */
    private boolean check(Path directory, String what) {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            for (int number = 0; number < KEYS; number++) {
                VersionSet found = readOrEmpty(storage, number);
                boolean isOlder = found.isEmpty() || found.equals(of(number, 0));
                boolean isReported = !storage.status().damage().isEmpty();
                VersionSet right = expected.get(partition(number)).get(key(number));
                assertTrue(
                        found.equals(right) || isOlder && isReported, what + " gives for key " + number + " " + found);
            }
            for (int p = 0; p < PARTITIONS; p++) {
                checkTree(storage, p, what);
            }
            return !storage.status().damage().isEmpty();
        }
    }

    private static VersionSet readOrEmpty(NodeStorage storage, int number) {
        try {
            return read(storage, number);
        } catch (StoreBrokenException reported) {
            return VersionSet.EMPTY;
        }
    }

    private void checkTree(NodeStorage storage, int partition, String what) {
        MerkleTrees trees = storage.merkleTrees();
        try {
            for (int slices = 0; !trees.isReady(partition); slices++) {
                assertTrue(slices < 100, what + ": the Merkle tree never becomes ready");
                trees.prepareBuild(partition).run();
            }
        } catch (StoreBrokenException reported) {
            return;
        }
        SortedMap<Key, VersionSet> contents = new TreeMap<>(expected.get(partition));
        VersionSet last = partition == partition(LAST) ? readOrEmpty(storage, LAST) : VersionSet.EMPTY;
        if (!last.isEmpty()) {
            contents.put(key(LAST), last);
        }
        if (storage.status().damage().isEmpty()) {
            assertEquals(new ReferenceTrees(PARTITIONS, p -> contents).root(partition), trees.root(partition), what);
        }
    }
}
