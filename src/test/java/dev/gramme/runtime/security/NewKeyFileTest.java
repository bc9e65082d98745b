package dev.gramme.runtime.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.Grant;
import dev.gramme.model.ring.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewKeyFileTest {
    private static final String SECRET = "gramme_0123456789012345678901234567890123456789012";

    @TempDir
    Path data;

    @Test
    void a_node_gets_the_key_that_was_left_for_it_and_no_secret() throws IOException {
        NewKeyFile file = new NewKeyFile(data);
        assertSame(AccessKeyTable.OPEN, file.addTo(AccessKeyTable.OPEN));
        AccessKey key = NewKeyFile.key(Grant.everything("admin"), SECRET, 7);
        file.write(key, false);
        assertEquals(AccessKeyTable.OPEN.with(key), file.addTo(AccessKeyTable.OPEN));
        assertFalse(Files.readString(data.resolve("new-access-key"), StandardCharsets.ISO_8859_1)
                .contains(SECRET));
        file.takenUp(List.of());
        assertFalse(file.exists());
    }

    /** Root may write the file into a directory whose owner has put links there. */
    @Test
    void a_symbolic_link_in_the_directory_leads_nowhere() throws IOException {
        Path other =
                Files.writeString(Files.createDirectory(data.resolve("other")).resolve("file"), "untouched");
        for (String name : List.of("new-access-key", "new-access-key.new", "new-access-key.unaware")) {
            Files.createSymbolicLink(data.resolve(name), other);
        }
        NewKeyFile file = new NewKeyFile(data);
        file.write(NewKeyFile.key(Grant.everything("admin"), SECRET, 7), false);
        assertThrows(IOException.class, file::takeUnawareMembers);
        assertEquals(1, file.changes().size());
        assertEquals("untouched", Files.readString(other));
        assertTrue(Files.isRegularFile(data.resolve("new-access-key"), LinkOption.NOFOLLOW_LINKS));
    }

    @Test
    void the_node_answers_with_the_members_that_have_not_heard_of_the_key() throws IOException {
        NewKeyFile file = new NewKeyFile(data);
        AccessKey key = NewKeyFile.key(Grant.everything("admin"), SECRET, 7);
        file.write(key, true);
        assertEquals(List.of(new AccessKeyChange.Install(key, true)), file.changes());
        file.takenUp(List.of(new NodeId("n2"), new NodeId("n3")));
        assertEquals(List.of(new NodeId("n2"), new NodeId("n3")), file.takeUnawareMembers());
        file.takenUp(List.of());
        assertEquals(List.of(), file.takeUnawareMembers());
    }

    @Test
    void a_damaged_file_is_reported() throws IOException {
        Files.writeString(data.resolve("new-access-key"), "nonsense");
        assertThrows(UncheckedIOException.class, () -> new NewKeyFile(data).addTo(AccessKeyTable.OPEN));
    }

    @Test
    void the_same_secret_makes_the_same_key_on_every_node() {
        Grant grant = Grant.everything("first");
        assertEquals(NewKeyFile.key(grant, SECRET, 0), NewKeyFile.key(grant, SECRET, 0));
    }

    @Test
    void a_file_without_a_secret_is_refused() throws IOException {
        Path file = data.resolve("app.key");
        Files.writeString(file, SECRET + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertTrue(SecretFiles.isPublic(file));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertFalse(SecretFiles.isPublic(file));
        assertEquals(SECRET, SecretFiles.read(file));
        Files.writeString(file, "short");
        assertRefused("at least 32", file);
        Files.writeString(file, "two words".repeat(9));
        assertRefused("one word", file);
    }

    private static void assertRefused(String part, Path file) {
        String message = String.valueOf(
                assertThrows(IOException.class, () -> SecretFiles.read(file)).getMessage());
        assertTrue(message.contains(part), message);
    }
}
