package dev.gramme.storage.file;

import static dev.gramme.storage.Fixture.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Flips one bit of MVStore's own metadata at N = 1, where no other owner can correct an older value. More flips:
 * {@code -Dgramme.test.metadataFlips=3000}.
 */
@Tag("slow")
class FlippedMetadataTest {
    private static final int FLIPS = Integer.getInteger("gramme.test.metadataFlips", 40);
    private static final int KEYS = 30;
    private static final String PARTITION_FILE = "partitions/0000.mv";

    @TempDir
    private static Path temporary;

    private static Path intact;

    private enum Outcome {
        HARMLESS,
        REPORTED,
        UNAVAILABLE,
        SILENTLY_MISSING,
        OLDER_VALUE
    }

    private static NodeStorage open(Path directory) {
        NodeStorage storage = NodeStorage.open(Fixture.with(Fixture.settings(directory), "test", "n1", 1, 1));
        Fixture.mergeManually(storage);
        Fixture.compactHintsManually(storage);
        return storage;
    }

    private static Key key(int number) {
        return Key.of("b", "key-" + number);
    }

    private static VersionSet newest(int number) {
        return Fixture.state(100L + number, "new");
    }

    /**
     * Each commit overwrites a key of the previous one. There are enough of them for a layout with inner pages. The
     * files are compacted once on the way, and never in the background, whose timing would vary.
     */
    @BeforeAll
    static void fill() throws IOException {
        intact = temporary.resolve("intact");
        try (NodeStorage storage = open(intact)) {
            for (int number = 0; number < KEYS; number++) {
                write(storage, number, newest(number));
                if (number + 1 < KEYS) {
                    write(storage, number + 1, Fixture.state(1, "old"));
                }
                assertThat(storage.checkpoint()).isTrue();
                if (number == KEYS / 3) {
                    Fixture.compact(storage);
                }
            }
        }
    }

    private static void write(NodeStorage storage, int number, VersionSet state) {
        Fixture.persistNow(
                storage,
                new Mutation.SetState(0, key(number), state),
                new Mutation.SetHint(0, key(number), OTHER, state));
    }

    private static StateFile.FileVersion version(String file) throws IOException {
        return CheckpointFile.read(intact.resolve("checkpoint"))
                .fileVersions()
                .get(file.equals(PARTITION_FILE) ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {PARTITION_FILE, "hints.mv"})
    void a_flip_is_harmless_or_reported_and_never_uncovers_an_older_value(String file) throws IOException {
        int[] offsets = MetadataBytes.of(intact.resolve(file), version(file));
        Random random = new Random(1);
        Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
        for (int flip = 0; flip < FLIPS; flip++) {
            outcomes.merge(flip(file, offsets[random.nextInt(offsets.length)], random.nextInt(8)), 1, Integer::sum);
        }

        System.out.println(FLIPS + " flips in " + offsets.length + " bytes of " + file + ": " + outcomes);
        assertThat(outcomes).containsOnlyKeys(Outcome.HARMLESS, Outcome.REPORTED);
    }

    @Test
    void a_pointer_of_the_layout_that_leads_to_an_unknown_chunk_is_damage() throws IOException {
        int offset = MetadataBytes.chunkInLayoutPointer(intact.resolve(PARTITION_FILE), version(PARTITION_FILE));

        assertThat(flip(PARTITION_FILE, offset, 2)).isEqualTo(Outcome.REPORTED);
    }

    private static Outcome flip(String file, int offset, int bit) throws IOException {
        Path directory = Files.createTempDirectory(temporary, "flipped");
        Fixture.copy(intact, directory);
        byte[] bytes = Files.readAllBytes(directory.resolve(file));
        bytes[offset] ^= (byte) (1 << bit);
        Files.write(directory.resolve(file), bytes);
        try (NodeStorage storage = open(directory)) {
            storage.openFiles();
            Outcome before = check(storage);
            // Wrong figures about chunks matter only once the file is written to.
            write(storage, KEYS, newest(KEYS));
            return Collections.max(List.of(before, storage.checkpoint() ? check(storage) : Outcome.UNAVAILABLE));
        }
    }

    private static Outcome check(NodeStorage storage) {
        boolean isAnyMissing = false;
        for (int number = 0; number < KEYS; number++) {
            for (VersionSet found :
                    List.of(readOrEmpty(storage, number), storage.hints().read(0, key(number)))) {
                if (!found.isEmpty() && !found.equals(newest(number))) {
                    return Outcome.OLDER_VALUE;
                }
                isAnyMissing |= found.isEmpty();
            }
        }
        if (!storage.status().damage().isEmpty()) {
            return Outcome.REPORTED;
        }
        return isAnyMissing ? Outcome.SILENTLY_MISSING : Outcome.HARMLESS;
    }

    private static VersionSet readOrEmpty(NodeStorage storage, int number) {
        try {
            return storage.store().readUncached(0, key(number));
        } catch (StoreBrokenException failed) {
            return VersionSet.EMPTY;
        }
    }
}
