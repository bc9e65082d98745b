package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal.Run;
import dev.gramme.cli.backup.BackupListing;
import dev.gramme.project.released.Release;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads the backups that the released programs made. */
class ReleasedBackupTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void every_record_of_a_released_backup_is_read(Release release) throws IOException {
        release.unpack("backup", directory);
        assertThat(BackupListing.of(directory)).isEqualTo(release.lines("backup"));
    }

    @ParameterizedTest
    @EnumSource
    void restore_finds_a_released_backup_undamaged(Release release) {
        release.unpack("backup", directory);
        Run run = Terminal.run("restore", "--from", directory.toString(), "--verify-only");
        assertThat(run.status()).as(run.err()).isEqualTo(ExitStatus.OK);
    }
}
