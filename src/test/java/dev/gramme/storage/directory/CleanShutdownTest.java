package dev.gramme.storage.directory;

import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.createComplete;
import static dev.gramme.storage.Fixture.incomplete;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A start after a clean shutdown tells the directory that the node left from one that was changed, copied or restored.
 */
class CleanShutdownTest {
    @TempDir
    private Path temporary;

    private Path directory() {
        return temporary.resolve("node");
    }

    private NodeStorage open() {
        return NodeStorage.open(settings(directory()));
    }

    /**
     * The manual tells operators to delete both files from a directory that they restore, because the files alone can't
     * show that it is old.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_directory_without_the_files_closed_and_lacking_is_incomplete_and_gets_new_actors(boolean clean)
            throws IOException {
        createComplete(directory());
        long actor;
        try (NodeStorage storage = open()) {
            actor = storage.dots().actor();
            if (!clean) {
                storage.crash();
            }
        }
        Files.deleteIfExists(directory().resolve("closed"));
        Files.delete(directory().resolve(IncompletePartitionsFile.NAME));
        try (NodeStorage storage = open()) {
            assertEquals(PARTITIONS, incomplete(storage).size());
            assertNotEquals(actor, storage.dots().actor());
            assertEquals(state(1, "one"), read(storage, 1));
        }
    }

    @Test
    void a_copy_of_a_directory_after_a_clean_shutdown_is_incomplete() throws IOException {
        createComplete(directory());
        Path restored = temporary.resolve("restored");
        Fixture.copy(directory(), restored);
        try (NodeStorage storage = NodeStorage.open(settings(restored))) {
            assertEquals(PARTITIONS, incomplete(storage).size());
            assertEquals(state(1, "one"), read(storage, 1));
        }
    }

    @Test
    void a_crash_during_the_start_after_a_clean_shutdown_loses_nothing() throws IOException {
        createComplete(directory());
        Path saved = temporary.resolve("identity before");
        Files.copy(directory().resolve("identity"), saved);
        // The start dies when the identity is new and the marker is still there.
        FaultyDisk dying = new FaultyDisk();
        dying.left.set(0);
        assertThrows(DataDirectoryException.class, () -> NodeStorage.open(settings(directory()), dying));
        assertTrue(Files.exists(directory().resolve("closed")));
        assertNotEquals(Files.readString(saved), Files.readString(directory().resolve("identity")));
        try (NodeStorage storage = open()) {
            assertEquals(Set.of(), incomplete(storage));
            assertFalse(storage.status().keepsActors());
            assertEquals(state(1, "one"), read(storage, 1));
        }
        // The start dies when the marker is gone.
        open().crash();
        try (NodeStorage storage = open()) {
            assertEquals(Set.of(), incomplete(storage));
        }
    }

    @Test
    void changed_permissions_lead_to_new_actors_and_nothing_else() throws IOException {
        createComplete(directory());
        Path closed = directory().resolve("closed");
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("rw-rw----"));
        try (NodeStorage storage = open()) {
            assertEquals(Set.of(), incomplete(storage));
            assertFalse(storage.status().keepsActors());
        }
        try (NodeStorage storage = open()) {
            assertTrue(storage.status().keepsActors());
        }
    }

    @Test
    void the_marker_of_a_clean_shutdown_tells_its_file_from_others() {
        CleanShutdownMarker marker = new CleanShutdownMarker("7", "100", "90");
        assertTrue(marker.matches(marker.text()));
        assertTrue(marker.isSameFile("7@101@90"));
        assertFalse(marker.matches("7@101@90"));
        assertFalse(marker.isSameFile("7@101@91"), "a new file with the inode of a deleted one");
        assertFalse(new CleanShutdownMarker("", "", "").isSameFile(""));
    }
}
