package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.sstable.IntactStates;
import dev.gramme.storage.sstable.MergePolicy;
import dev.gramme.storage.sstable.PartitionFile;
import dev.gramme.storage.sstable.Snapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damage never uncovers an older state. More flips: {@code -Dgramme.test.runFlips=100000}. */
class DamagedSstablesTest {
    private static final int KEYS = 120;

    @TempDir
    private Path directory;

    enum Finder {
        READER,
        SCRUB,
        MERGE,
        REWRITE
    }

    private static Key key(int number) {
        return number % 2 == 0 ? ModelledStorage.key(number) : ModelledStorage.record(number);
    }

    /** Each SSTable overwrites or purges keys of the older ones. */
    private ModelledStorage filled(int sstables, int valueBytes) {
        ModelledStorage node = new ModelledStorage(directory.resolve("node"), 1, 0);
        for (int sstable = 0; sstable < sstables; sstable++) {
            for (int number = 0; number < KEYS; number++) {
                if (node.random.nextInt(5) == 0) {
                    node.purge(key(number));
                } else if (node.random.nextBoolean()) {
                    node.put(key(number), node.noise(valueBytes));
                }
            }
            node.flush();
        }
        return node;
    }

    @Test
    void after_any_flipped_bit_reads_and_the_salvage_give_the_newest_state_or_none() throws IOException {
        try (ModelledStorage node = filled(3, 8)) {
            StateFile.FileVersion version =
                    Fixture.partitionFiles(node.storage).known().fileVersion(0);
            byte[] intact = Files.readAllBytes(node.file());
            int[] used = IntStream.range(0, intact.length)
                    .filter(at -> intact[at] != 0)
                    .toArray();
            int flips = Integer.getInteger("gramme.test.runFlips", 100);
            int noticed = 0;
            for (int flip = 0; flip < flips; flip++) {
                byte[] flipped = intact.clone();
                flipped[used[node.random.nextInt(used.length)]] ^= (byte) (1 << node.random.nextInt(8));
                noticed +=
                        isNoticed(Files.write(directory.resolve("flipped.mv"), flipped), version, node.model) ? 1 : 0;
            }
            assertThat(noticed).isGreaterThan(flips / 4);
        }
    }

    private static boolean isNoticed(Path path, StateFile.FileVersion version, Map<Key, VersionSet> model)
            throws IOException {
        try (ReadOnlyStoreFile bytes = ReadOnlyStoreFile.open(path, version)) {
            PartitionFile file = PartitionFile.openReadOnly(path, bytes, 1);
            if (file == null || file.fileVersion().isShorterThan(version)) {
                return true;
            }
            Snapshot snapshot = file.snapshot();
            IntactStates salvage = new IntactStates(snapshot, 0, 1);
            Map<Key, VersionSet> salvaged = new TreeMap<>();
            boolean isMore = true;
            while (isMore) {
                isMore = salvage.next((rowKey, entry) -> salvaged.put(StateKeys.key(rowKey), entry.state()));
            }
            assertTrue(model.entrySet().containsAll(salvaged.entrySet()));
            assertThat(bytes.bytesRead()).as("bytes that the salvage has read").isLessThan(2 << 20);
            return IntStream.range(0, KEYS)
                            .filter(number -> fails(snapshot, key(number), model))
                            .count()
                    > 0;
        } catch (StoreBrokenException notOpened) {
            return true;
        }
    }

    private static boolean fails(Snapshot file, Key key, Map<Key, VersionSet> model) {
        try {
            assertEquals(model.get(key), file.read(StateKeys.of(key)));
            return false;
        } catch (StoreBrokenException damaged) {
            return true;
        }
    }

    @ParameterizedTest
    @EnumSource
    void the_keys_of_a_damaged_block_are_lost_with_their_older_states_and_the_others_stay(Finder finder)
            throws IOException {
        try (ModelledStorage node = filled(MergePolicy.TIER_SSTABLES, 2_000)) {
            node.storage
                    .incompletePartitions()
                    .markComplete(0, node.storage.incompletePartitions().lossOf(0), 1);
            Key victim = node.model.keySet().stream()
                    .filter(key -> !key.isRecord())
                    .max(Comparator.comparingLong(key -> node.model.get(key).latestTime()))
                    .orElseThrow();
            byte[] value =
                    node.model.get(victim).latestValue().content().value().array();
            byte[] bytes = Files.readAllBytes(node.file());
            bytes[
                    new String(bytes, StandardCharsets.ISO_8859_1)
                            .indexOf(new String(value, StandardCharsets.ISO_8859_1))] ^= 1;
            Files.write(node.file(), bytes);

            switch (finder) {
                case READER -> assertThrows(StoreBrokenException.class, node::scan);
                case SCRUB -> node.scrub();
                case MERGE, REWRITE -> node.merge(finder == Finder.REWRITE, () -> {});
            }

            assertThat(node.storage.status().damage()).hasSize(1);
            assertThat(node.storage.incompletePartitions().isIncomplete(0)).isTrue();
            SortedMap<Key, VersionSet> left = node.scan();
            assertTrue(node.model.entrySet().containsAll(left.entrySet()));
            assertThat(left.keySet()).doesNotContain(victim).hasSizeGreaterThan(node.model.size() * 3 / 4);
        }
    }
}
