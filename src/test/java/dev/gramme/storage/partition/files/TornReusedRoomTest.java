package dev.gramme.storage.partition.files;

import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.file.CheckpointedVersions;
import dev.gramme.storage.file.CleanMark;
import dev.gramme.storage.file.FilterCache;
import dev.gramme.storage.file.InnerPageCache;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.file.UnavailableFiles;
import dev.gramme.storage.file.WriteBuffers;
import dev.gramme.storage.migration.Migration;
import dev.gramme.storage.sstable.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The power fails during a later commit after a checkpoint, and any block of that may be missing. A start goes back
 * to the version that the checkpoint has named, so no commit may reuse the room of its pages.
 */
class TornReusedRoomTest {
    private static final int PARTITION = 1;
    private static final int ROWS = 300;
    private static final int BLOCK = 4_096;
    private static final int CHANGED_EVERY = 10;

    @TempDir
    private Path directory;

    private final FaultyDisk disk = new FaultyDisk();
    private final List<Key> keys = new ArrayList<>();
    private final CheckpointedVersions checkpointed = new CheckpointedVersions();
    private SortedMap<Integer, StateFile.FileVersion> fileVersions = new TreeMap<>();

    private PartitionFiles open(DataDirectory data) throws IOException {
        return new PartitionFiles(
                new StorageContext(
                        settings(directory),
                        data,
                        disk,
                        new UnavailableFiles(),
                        new WriteBuffers(),
                        checkpointed,
                        new FilterCache(0),
                        new InnerPageCache(1 << 20),
                        new CleanMark()),
                fileVersions,
                IncompletePartitionsFile.read(directory, Fixture.PARTITIONS),
                damage -> {});
    }

    private static VersionSet stateOf(long commit) {
        return state(commit, Fixture.noise(commit, 200));
    }

    private void commit(PartitionFiles files, long number, int every) {
        Map<Key, MemtableEntry> states = new LinkedHashMap<>();
        for (int i = 0; i < ROWS; i += every) {
            states.put(keys.get(i), MemtableEntry.of(stateOf(number)));
        }
        ForgedSstables.add(files, PARTITION, states);
        files.existing(PARTITION).merge(Progress.unpaced());
    }

    @Test
    void a_power_failure_takes_nothing_of_the_version_that_the_last_checkpoint_named() throws IOException {
        for (int number = PARTITION; keys.size() < ROWS; number += Fixture.PARTITIONS) {
            keys.add(key(number));
        }
        Path file = directory.resolve("partitions/0001.mv");
        byte[] fsynced;
        byte[] written;
        try (DataDirectory data = Migration.openDirectory(settings(directory), disk)) {
            PartitionFiles files = open(data);
            commit(files, 1, 1);

            for (long number = 2; number <= 7; number++) {
                commit(files, number, 1);
            }
            fileVersions = files.known().fileVersions();
            checkpointed.written(fileVersions);
            // This merges all SSTables of the checkpointed version, so that their pages are obsolete.
            commit(files, 8, 1);
            fsynced = Files.readAllBytes(file);
            disk.storesFail = true;
            assertThrows(RuntimeException.class, () -> commit(files, 10, CHANGED_EVERY));
            disk.storesFail = false;
            files.close();
            written = Files.readAllBytes(file);
        }
        List<String> losses = new ArrayList<>();
        int changed = 0;
        fsynced = Arrays.copyOf(fsynced, written.length);
        for (int from = 0; from < written.length; from += BLOCK) {
            byte[] before = Arrays.copyOfRange(fsynced, from, from + BLOCK);
            if (!Arrays.equals(before, Arrays.copyOfRange(written, from, from + BLOCK))) {
                changed++;
                byte[] torn = written.clone();
                System.arraycopy(before, 0, torn, from, BLOCK);
                Files.write(file, torn);
                int lost = lost();
                if (lost > 0) {
                    losses.add("without block " + from / BLOCK + ", " + lost + " of " + ROWS + " rows are lost");
                }
            }
        }
        assertTrue(changed > 0);
        assertEquals(List.of(), losses);
    }

    /** Counts the lost ones of the rows that did not change since. The log has the others. */
    private int lost() throws IOException {
        int lost = 0;
        try (DataDirectory data = Migration.openDirectory(settings(directory), disk)) {
            PartitionFiles files = open(data);
            for (int i = 0; i < ROWS; i++) {
                byte[] rowKey = StateKeys.of(keys.get(i));
                VersionSet found = null;
                try {
                    found = files.query(PARTITION, opened -> opened.read(rowKey));
                } catch (StoreBrokenException damaged) {
                    // The file is in the quarantine now.
                }
                lost += i % CHANGED_EVERY == 0 || stateOf(7).equals(found) ? 0 : 1;
            }
            files.close();
        }
        return lost;
    }
}
