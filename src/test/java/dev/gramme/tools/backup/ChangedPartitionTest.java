package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.FakeNode.Asked;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second backup reads and writes only what has changed of a large partition. */
@Tag("slow")
class ChangedPartitionTest {
    private static final int KEYS = 3_000;
    private static final int PARTITIONS = 64;

    @TempDir
    private Path directory;

    private FakeBackupNode node;

    @BeforeEach
    void a_node_with_one_partition() throws IOException {
        node = new FakeBackupNode(1, 100);
        for (int i = 0; i < KEYS; i++) {
            node.put("key-" + i);
        }
    }

    @AfterEach
    void stopped() {
        node.close();
    }

    /** Returns the size of the files that the backup created. */
    private long backUp() throws IOException {
        long before = dataBytes();
        Run run = Terminal.run("backup", "--to", directory.toString(), "--url", node.url());
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.err()).doesNotContain("damaged");
        return dataBytes() - before;
    }

    private long dataBytes() throws IOException {
        long bytes = 0;
        if (Files.exists(directory.resolve("data"))) {
            try (var files = Files.list(directory.resolve("data"))) {
                for (Path file : files.toList()) {
                    bytes += Files.size(file);
                }
            }
        }
        return bytes;
    }

    private Manifest last() throws IOException {
        return Manifest.read(
                Archives.in(directory), Manifest.names(Archives.in(directory)).getLast());
    }

    private Map<Key, VersionSet> content() throws IOException {
        return BackupListing.states(directory);
    }

    @Test
    void a_second_backup_holds_everything_and_has_copied_only_what_changed() throws IOException {
        long whole = backUp();
        assertThat(last().files().getFirst().file()).endsWith(".gb");
        node.put("key-7");
        node.put("a new key");
        node.forget("key-8");
        assertThat(backUp()).isBetween(1L, whole / 50);
        assertThat(content()).isEqualTo(node.states);
        assertThat(last().keyCount()).isEqualTo(KEYS);
        assertThat(last().files().getFirst().file()).endsWith(".inc");

        assertThat(backUp()).isZero();
        node.put("key-9");
        assertThat(backUp()).isBetween(1L, whole / 50);
        assertThat(content()).isEqualTo(node.states);
        assertThat(verify().status()).isZero();
    }

    @Test
    void if_nothing_has_changed_the_node_is_asked_about_no_single_partition() throws IOException {
        backUp();
        node.asked().clear();
        assertThat(backUp()).isZero();
        assertThat(node.asked().stream().map(Asked::uri))
                .containsExactly(
                        "/v1/cluster/members",
                        "/v1/ring",
                        "/v1/ring/node",
                        "/v1/backup",
                        "/v1/cluster/ring",
                        "/v1/backup",
                        "/v1/cluster/ring",
                        "/v1/keys",
                        "/v1/cluster/members",
                        "/v1/backup?roots=true",
                        "/v1/backup",
                        "/v1/backups/reports?overdueAfter=93600");
        assertThat(content()).isEqualTo(node.states);
    }

    @Test
    void a_second_backup_at_the_same_time_is_refused() throws IOException {
        try (FileChannel other =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            other.lock();
            Run run = Terminal.run("backup", "--to", directory.toString(), "--url", node.url());
            assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
            assertThat(run.err()).contains("another backup");
        }
        backUp();
    }

    @Test
    void after_most_keys_are_purged_the_chain_begins_again() throws IOException {
        long whole = backUp();
        IntStream.range(KEYS / 10, KEYS).forEach(i -> node.forget("key-" + i));
        assertThat(backUp()).isEqualTo(last().bytes()).isLessThan(whole / 5);
        assertThat(content()).isEqualTo(node.states);
    }

    @Test
    void a_damaged_file_of_changes_is_reported_and_copied_again() throws IOException {
        backUp();
        node.put("key-7");
        backUp();
        BackupManifest.File changes = last().files().getFirst();
        Path file = directory.resolve("data").resolve(changes.file());
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 20] ^= 1;
        Files.write(file, bytes);
        Run damaged = verify();
        assertThat(damaged.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(damaged.err()).contains(changes.file()).contains("is damaged");
        Run again = Terminal.run("backup", "--to", directory.toString(), "--url", node.url());
        assertThat(again.err()).contains("is damaged", "fetching the partition again");
        assertThat(content()).isEqualTo(node.states);
    }

    @Test
    void a_file_that_cannot_be_read_does_not_stop_the_next_backup() throws IOException {
        backUp();
        node.put("key-7");
        unreadable(directory.resolve("data").resolve(last().files().getFirst().file()));
        assertThat(Terminal.run("backup", "--to", directory.toString(), "--url", node.url())
                        .err())
                .contains("fetching the partition again");
        assertThat(content()).isEqualTo(node.states);
    }

    @Test
    void without_a_way_to_write_the_summary_a_backup_is_complete_and_warns() throws IOException {
        unreadable(directory.resolve("summaries/p0000-after-none"));
        Run run = Terminal.run("backup", "--to", directory.toString(), "--url", node.url());
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.err()).contains("an interrupted backup would start over");
        node.put("key-7");
        backUp();
        assertThat(content()).isEqualTo(node.states);
    }

    /** Not even root can read or write a directory as a file. */
    private static void unreadable(Path file) throws IOException {
        Files.deleteIfExists(file);
        Files.createDirectories(file);
    }

    @Test
    void the_changes_of_several_partitions_are_read_together() throws IOException {
        try (FakeBackupNode large = new FakeBackupNode(PARTITIONS, 700)) {
            large.pagesTogether = 7;
            for (int i = 0; i < PARTITIONS * 120; i++) {
                large.put("key-" + i);
            }
            node.close();
            node = large;
            long whole = backUp();
            for (int i = 0; i < PARTITIONS * 4; i++) {
                large.put("key-" + i);
            }
            large.asked().clear();
            assertThat(backUp()).isBetween(1L, whole / 4);
            assertThat(large.asked()).hasSizeLessThan(2 * PARTITIONS);
            assertThat(content()).isEqualTo(large.states);
        }
    }

    private Run verify() {
        return Terminal.run("restore", "--from", directory.toString(), "--verify-only");
    }
}
