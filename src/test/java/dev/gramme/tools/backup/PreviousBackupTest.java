package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.version.Hashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup takes over an earlier file without reading it, unless there is a reason to. */
class PreviousBackupTest {
    private static final Instant ENDED = Instant.parse("2026-12-20T10:00:00Z");
    private static final byte[] CONTENT = "records".getBytes(StandardCharsets.UTF_8);
    private static final byte[] DAMAGED = "reqords".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path directory;

    private BackupManifest.File noted;

    @BeforeEach
    void a_backup_with_one_file() throws IOException {
        String sha256 = HexFormat.of().formatHex(Hashes.digest("SHA-256").digest(CONTENT));
        noted = new BackupManifest.File(7, "p0007.gb", 1, CONTENT.length, sha256, null, 0, List.of("n1"), null);
        Files.createDirectories(directory.resolve("data"));
        write(CONTENT, ENDED.minusSeconds(60));
    }

    private void write(byte[] content, Instant time) throws IOException {
        Path file = directory.resolve("data").resolve(noted.file());
        Files.write(file, content);
        Files.setLastModifiedTime(file, FileTime.from(time));
    }

    private boolean isUnchanged(Instant now) {
        return isUnchanged(ENDED, now);
    }

    private boolean isUnchanged(Instant lastEnded, Instant now) {
        BackupManifest content = new BackupManifest(
                1,
                "c",
                null,
                "cluster",
                "",
                lastEnded.toString(),
                "MD5",
                16,
                1,
                1,
                1,
                7,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                false,
                false,
                false,
                List.of(noted));
        return new PreviousBackup(Archives.in(directory), new Manifest("last", content), now).isUnchanged(noted);
    }

    @Test
    void a_file_that_was_written_since_the_last_backup_is_read() throws IOException {
        write(CONTENT, ENDED.plusSeconds(1));
        assertThat(isUnchanged(ENDED)).isTrue();
        write(DAMAGED, ENDED.plusSeconds(1));
        assertThat(isUnchanged(ENDED)).isFalse();
    }

    @Test
    void damage_that_leaves_no_trace_is_found_when_the_file_has_its_turn() throws IOException {
        write(DAMAGED, ENDED.minusSeconds(60));
        for (Duration interval : List.of(Duration.ofHours(1), Duration.ofDays(1), Duration.ofDays(7))) {
            int found = 0;
            for (int i = 0; i < PreviousBackup.TURNS; i++) {
                Instant last = ENDED.plus(interval.multipliedBy(i));
                found += isUnchanged(last, last.plus(interval)) ? 0 : 1;
            }
            assertThat(found).as("backups at an interval of " + interval).isEqualTo(1);
        }
    }

    @Test
    void a_backup_after_a_month_reads_all_files() throws IOException {
        write(DAMAGED, ENDED.minusSeconds(60));
        for (int hour = 0; hour < PreviousBackup.TURNS; hour++) {
            Instant now = ENDED.plus(Duration.ofDays(30).plusHours(hour));
            assertThat(isUnchanged(ENDED, now)).isFalse();
        }
    }

    @Test
    void a_file_of_another_size_or_none_is_not_the_same() throws IOException {
        write(new byte[3], ENDED.minusSeconds(60));
        assertThat(isUnchanged(ENDED)).isFalse();
        Files.delete(directory.resolve("data").resolve(noted.file()));
        assertThat(isUnchanged(ENDED)).isFalse();
    }
}
