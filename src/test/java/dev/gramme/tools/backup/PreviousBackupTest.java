package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Json;
import dev.gramme.api.backup.BackupManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup takes over an earlier file without reading it, unless there is a reason to. */
class PreviousBackupTest {
    private static final Instant ENDED = Instant.parse("2026-12-20T10:00:00Z");

    @TempDir
    private Path directory;

    private Manifest last;
    private BackupManifest.File noted;
    private byte[] content;
    private byte[] damaged;

    @BeforeEach
    void a_backup_with_one_file() throws Exception {
        try (FakeBackupNode node = new FakeBackupNode(1, 10)) {
            node.put("key");
            last = Archives.backUp(node, Archives.in(directory)).manifest();
        }
        noted = last.files().getFirst();
        content = Files.readAllBytes(directory.resolve("data").resolve(noted.file()));
        damaged = content.clone();
        damaged[5] ^= 1;
    }

    private void write(byte[] content, Instant time) throws IOException {
        Path file = directory.resolve("data").resolve(noted.file());
        Files.write(file, content);
        Files.setLastModifiedTime(file, FileTime.from(time));
    }

    private boolean isUnchanged(Instant now) throws IOException {
        return isUnchanged(ENDED, now);
    }

    private boolean isUnchanged(Instant lastEnded, Instant now) throws IOException {
        ObjectNode dated = ((ObjectNode) Json.tree(last.content()))
                .put("began", lastEnded.toString())
                .put("ended", lastEnded.toString());
        Files.deleteIfExists(directory.resolve("damaged").resolve(noted.file()));
        Manifest manifest = new Manifest("last", Json.read(Json.write(dated), BackupManifest.class));
        return new PreviousBackup(Archives.in(directory), List.of(manifest), now)
                        .of(0)
                        .entry()
                != null;
    }

    @Test
    void a_file_that_was_written_since_the_last_backup_is_read() throws IOException {
        write(content, ENDED.plusSeconds(1));
        assertThat(isUnchanged(ENDED)).isTrue();
        write(damaged, ENDED.plusSeconds(1));
        assertThat(isUnchanged(ENDED)).isFalse();
    }

    @Test
    void damage_that_leaves_no_trace_is_found_when_the_file_has_its_turn() throws IOException {
        write(damaged, ENDED.minusSeconds(60));
        for (Duration interval : List.of(Duration.ofHours(1), Duration.ofDays(1), Duration.ofDays(7))) {
            int found = 0;
            for (int i = 0; i < PreviousBackup.TURNS; i++) {
                Instant ended = ENDED.plus(interval.multipliedBy(i));
                found += isUnchanged(ended, ended.plus(interval)) ? 0 : 1;
            }
            assertThat(found).as("backups at an interval of " + interval).isEqualTo(1);
        }
    }

    @Test
    void a_backup_after_a_month_reads_all_files() throws IOException {
        write(damaged, ENDED.minusSeconds(60));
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
