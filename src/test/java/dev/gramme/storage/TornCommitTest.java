package dev.gramme.storage;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The power fails while a checkpoint writes a file, before it has fsynced it. Then any of the blocks that were written
 * may be on the disk, and any may be missing. Everything was acknowledged, and is in the file as the last checkpoint
 * left it, or in the log. So nothing may be lost.
 */
class TornCommitTest {
    private static final int KEYS = 300;
    private static final int CHANGED_EVERY = 10;
    private static final int BLOCK = 4_096;

    @TempDir
    Path temporary;

    private static int number(int i) {
        return 1 + i * Fixture.PARTITIONS;
    }

    private static VersionSet before(int i) {
        return state(i + 1, "old" + "x".repeat(200));
    }

    private static VersionSet after(int i) {
        return i % CHANGED_EVERY == 0 ? state(KEYS + i + 1, "new" + "x".repeat(200)) : before(i);
    }

    private static Mutation hint(int i, VersionSet state) {
        return new Mutation.SetHint(partition(number(i)), key(number(i)), OTHER, state);
    }

    @Test
    void a_power_failure_before_a_partition_file_is_fsynced_loses_nothing() throws IOException {
        List<String> losses = tear(
                "partitions/0001.mv",
                (i, state) -> set(number(i), state),
                storage -> count(i -> read(storage, number(i)).equals(after(i))));
        assertEquals(List.of(), losses);
    }

    @Test
    void a_power_failure_before_the_file_of_hints_is_fsynced_loses_nothing() throws IOException {
        List<String> losses = tear(
                "hints.mv",
                TornCommitTest::hint,
                storage ->
                        count(i -> after(i).equals(storage.hints().read(partition(number(i)), key(number(i)), OTHER))));
        assertEquals(List.of(), losses);
    }

    private interface Write {
        Mutation of(int i, VersionSet state);
    }

    private interface Check {
        boolean isThere(int i);
    }

    private static int count(Check check) {
        int there = 0;
        for (int i = 0; i < KEYS; i++) {
            try {
                there += check.isThere(i) ? 1 : 0;
            } catch (StoreBrokenException damaged) {
                // The file is in the quarantine now.
            }
        }
        return there;
    }

    /**
     * Fails the power during a checkpoint, once for each block that it wrote, as if this one alone were missing.
     *
     * @param there counts the rows that are as they were acknowledged
     * @return a sentence for each block whose absence loses something
     */
    private List<String> tear(String name, Write write, ToIntFunction<NodeStorage> there) throws IOException {
        Path original = temporary.resolve("original");
        FaultyDisk disk = new FaultyDisk();
        // Large segments: only this test runs checkpoints.
        StorageSettings settings = Fixture.segments(settings(original), 16 << 20, 8 << 20);
        NodeStorage storage = NodeStorage.open(settings, disk);
        Fixture.markAllComplete(storage);
        for (int i = 0; i < KEYS; i++) {
            persistNow(storage, write.of(i, before(i)));
        }
        assertTrue(storage.checkpoint());
        byte[] fsynced = Files.readAllBytes(original.resolve(name));
        // This rewrites most pages, with the other rows on them.
        for (int i = 0; i < KEYS; i += CHANGED_EVERY) {
            persistNow(storage, write.of(i, after(i)));
        }
        disk.storesFail = true;
        assertFalse(storage.checkpoint());
        storage.crash();
        byte[] written = Files.readAllBytes(original.resolve(name));

        List<String> losses = new ArrayList<>();
        for (int from = 0; from < written.length; from += BLOCK) {
            byte[] block = new byte[BLOCK];
            if (from < fsynced.length) {
                System.arraycopy(fsynced, from, block, 0, BLOCK);
            }
            if (!Arrays.equals(block, Arrays.copyOfRange(written, from, from + BLOCK))) {
                byte[] torn = written.clone();
                System.arraycopy(block, 0, torn, from, BLOCK);
                Path directory = temporary.resolve("without-" + from / BLOCK);
                Fixture.copy(original, directory);
                Files.write(directory.resolve(name), torn);
                try (NodeStorage again = NodeStorage.open(settings(directory))) {
                    int left = there.applyAsInt(again);
                    if (left < KEYS || !again.status().damage().isEmpty()) {
                        losses.add(
                                "without block " + from / BLOCK + ", " + (KEYS - left) + " of " + KEYS + " are lost");
                    }
                }
            }
        }
        return losses;
    }
}
