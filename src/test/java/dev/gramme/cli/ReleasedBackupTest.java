package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal.Run;
import dev.gramme.model.version.Bytes;
import dev.gramme.project.released.Release;
import dev.gramme.tools.backup.BackupListing;
import dev.gramme.tools.location.EncryptionKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads the backups that the released versions made. */
class ReleasedBackupTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void every_record_of_a_released_backup_is_read(Release release) throws IOException {
        release.unpack("backup", directory);
        assertThat(BackupListing.of(directory, null)).isEqualTo(release.lines("backup"));
    }

    @ParameterizedTest
    @EnumSource
    void restore_finds_a_released_backup_undamaged(Release release) {
        release.unpack("backup", directory);
        Run run = Terminal.run("restore", "--from", directory.toString(), "--verify-only");
        assertThat(run.status()).as(run.err()).isEqualTo(ExitStatus.OK);
    }

    @ParameterizedTest
    @EnumSource(from = "V0_5")
    void an_encrypted_backup_is_read_only_with_its_key(Release release) throws IOException {
        Path backup = release.unpack("encrypted", directory.resolve("backup"));
        Path key = Files.write(
                Files.createTempFile(directory, "backup", ".key"),
                Base64.getEncoder()
                        .encode(Bytes.utf8("a key for fixtures, not a secret").array()));

        assertThat(BackupListing.of(backup, EncryptionKey.read(key))).isEqualTo(release.lines("encrypted"));
        assertThat(Terminal.run("restore", "--from", backup.toString(), "--verify-only")
                        .err())
                .contains("--encryption-key-file");
    }
}
