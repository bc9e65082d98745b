package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.storage.ErasingStorage.Mutant;
import dev.gramme.testing.Markers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Gives the real engine random writes, hints, purges, transfers and dropped partitions, and fails its power, also
 * during erasures. Whenever one claims to be complete, the files must have every live marker and no other, also after a
 * power failure.
 */
class ErasureSeedsTest {
    private static final int SEEDS = Integer.getInteger("erasure.seeds", 3);
    private static final int FIRST = Integer.getInteger("erasure.first", 1);
    private static final int KEYS = 3 * Fixture.PARTITIONS;

    @TempDir
    private Path directory;

    @Test
    void no_file_has_what_was_removed_before_an_erasure() throws Exception {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            assertThat(new Run(seed, Mutant.NONE).leftovers())
                    .as("seed " + seed)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "KEEPS_LOG, log/, .log has",
        "KEEPS_SPARE_SEGMENTS, log/, .spare has",
        "KEEPS_HINT_FILE, hints.mv, has hint",
        "KEEPS_HINT_FILE, hints.mv, has outbox",
        "KEEPS_PARTITION_FILES, partitions/, .mv has",
        "KEEPS_TRANSFERS, partitions/, .bulk.new has"
    })
    void an_erasure_that_skips_a_kind_of_file_is_noticed(Mutant mutant, String files, String finding) throws Exception {
        Set<String> leftovers = Set.of();
        for (int seed = 1; seed <= 4 && leftovers.stream().noneMatch(each -> each.contains(finding)); seed++) {
            leftovers = new Run(seed, mutant).leftovers();
        }

        assertThat(leftovers)
                .allMatch(leftover -> leftover.startsWith(files))
                .anyMatch(leftover -> leftover.contains(finding));
    }

    private final class Run {
        private final Random random;
        private final Markers markers;
        private final Mutant mutant;
        private final Path data;
        private final ErasingStorage node;

        /** By place, the label of the marker that is stored there. */
        private final Map<String, String> live = new HashMap<>();

        private long counter;

        Run(long seed, Mutant mutant) {
            this.random = new Random(seed);
            this.markers = new Markers(seed);
            this.mutant = mutant;
            this.data = directory.resolve("seed-" + seed);
            this.node = new ErasingStorage(data, seed);
        }

        /** Returns the files in which the first erasure that has failed has left markers. */
        Set<String> leftovers() throws Exception {
            try (node) {
                for (int round = 0; round < 3; round++) {
                    for (int i = 0; i < 80; i++) {
                        step(80 - i);
                    }
                    assertTrue(node.erase(mutant));
                    SortedMap<String, SortedSet<String>> found = markers.findIn(data);
                    if (live.values().containsAll(found.keySet()) && random.nextBoolean()) {
                        node.failPower();
                        found = markers.findIn(data);
                    }
                    assertThat(found.keySet()).containsAll(live.values());
                    found.keySet().removeAll(live.values());
                    if (!found.isEmpty()) {
                        return found.entrySet().stream()
                                .flatMap(marker ->
                                        marker.getValue().stream().map(file -> file + " has " + marker.getKey()))
                                .collect(Collectors.toSet());
                    }
                }
                return Set.of();
            }
        }

        /** A power failure deletes spare segments and unfinished transfers, so the last steps have none. */
        private void step(int left) throws Exception {
            int number = random.nextInt(KEYS);
            int partition = Fixture.partition(number);
            Key key = Fixture.key(number);
            switch (random.nextInt(24)) {
                case 0, 1, 2 ->
                    node.persist(new Mutation.SetHint(partition, key, Fixture.OTHER, state("hint " + number)));
                case 3, 4 -> remove("hint " + number, new Mutation.DropHint(partition, key, Fixture.OTHER));
                case 5, 6 -> node.persist(new Mutation.SetPendingUpdate(partition, key, state("outbox " + number)));
                case 7 -> remove("outbox " + number, new Mutation.DropPendingUpdate(partition, key));
                case 8, 9 -> {
                    KeyDigest stored = new KeyDigest(key, node.storage.store().digest(partition, key));
                    remove("state " + number, new Mutation.Purge(partition, PurgeFence.of(++counter), List.of(stored)));
                }
                case 10 -> {
                    IntStream.range(0, KEYS)
                            .filter(each -> Fixture.partition(each) == partition)
                            .forEach(each -> live.remove("state " + each));
                    node.persist(new Mutation.DropPartition(partition));
                }
                case 11, 12 -> node.storage.checkpoint();
                case 13 -> {
                    if (left > 40) {
                        interruptMaintenance();
                    }
                }
                case 14 -> node.beginTransfer(partition);
                default -> node.persist(Fixture.set(number, state("state " + number)));
            }
        }

        private void remove(String place, Mutation removal) {
            live.remove(place);
            node.persist(removal);
        }

        /** Some values compress well, and some are large enough to be stored outside the SSTables. */
        private VersionSet state(String place) {
            String label = place + ", write " + ++counter;
            live.put(place, label);
            int size = random.nextInt(8) == 0 ? 20_000 : random.nextInt(2_000);
            String padding = random.nextBoolean() ? "0".repeat(size) : Fixture.noise(counter, size);
            return Fixture.state(counter, padding + markers.of(label) + padding);
        }

        private void interruptMaintenance() throws IOException {
            node.disk.left.set(random.nextInt(120));
            try {
                if (random.nextBoolean()) {
                    node.erase(mutant);
                } else {
                    node.storage.checkpoint();
                }
            } catch (IOException | RuntimeException failure) {
                assertThat(node.disk.left.get()).as(failure.toString()).isNegative();
            }
            node.failPower();
        }
    }
}
