package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class BackupPermissionsTest {
    @Test
    void other_users_can_not_read_a_backup_in_a_directory_of_all(@TempDir Path shared) throws IOException {
        try (FakeBackupNode node = new FakeBackupNode(8, 10)) {
            node.put("key");
            assertThat(Terminal.run("backup", "--to", shared.toString(), "--url", node.url())
                            .status())
                    .isZero();
        }
        for (String directory : new String[] {"data", "manifests"}) {
            assertThat(Files.getPosixFilePermissions(shared.resolve(directory)))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
    }
}
