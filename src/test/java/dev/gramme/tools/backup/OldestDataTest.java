package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Location;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldestDataTest {
    private static final Duration WEEK = Duration.ofDays(7);

    private FakeBackupNode node;

    @TempDir
    private Path directory;

    private Manifest first;

    @BeforeEach
    void a_full_copy() throws Exception {
        node = new FakeBackupNode(1, 10);
        IntStream.range(0, 20).forEach(number -> node.put("key" + number));
        first = backUp(WEEK);
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    private Manifest backUp(Duration keep) throws Exception {
        return Archives.backUp(node, Archives.in(directory), keep).manifest();
    }

    private static String fileOf(Manifest manifest) {
        return manifest.files().getFirst().file();
    }

    private Instant oldestAfterRemoving(Manifest last) throws Exception {
        Archive archive = Archives.in(directory);
        try (Location.Lock lock = archive.location().tryLock()) {
            new Pruning(archive, lock).run(last, new Retention(Duration.ZERO, 1, /* acceptsLoss= */ false));
        }
        return Instant.parse(new BackupHistory(archive).list().oldestData());
    }

    @Test
    void the_list_shows_that_a_chain_keeps_the_data_of_a_removed_backup() throws Exception {
        node.put("other");
        Manifest second = backUp(WEEK);

        assertThat(fileOf(second)).endsWith(".inc");
        assertThat(oldestAfterRemoving(second)).isEqualTo(first.content().began());
    }

    @Test
    void a_chain_with_older_data_than_backups_are_kept_gives_way_to_a_full_copy() throws Exception {
        node.put("other");
        backUp(WEEK);

        Manifest third = backUp(Duration.ZERO);

        assertThat(fileOf(third)).endsWith("-full.gb");
        assertThat(oldestAfterRemoving(third)).isEqualTo(third.content().began());
    }

    @Test
    void an_old_full_copy_is_reused_until_its_partition_changes() throws Exception {
        assertThat(fileOf(backUp(Duration.ZERO))).isEqualTo(fileOf(first));

        node.put("other");

        assertThat(fileOf(backUp(Duration.ZERO))).endsWith("-full.gb").isNotEqualTo(fileOf(first));
    }

    @Test
    void the_list_names_the_oldest_data_and_the_backups_that_a_mass_delete_keeps() throws Exception {
        String oldest = "oldest data in this location: "
                + first.content().began().substring(0, 19).replace('T', ' ');
        assertThat(list()).contains(oldest).doesNotContain("spares");

        IntStream.range(0, 15).forEach(number -> node.forget("key" + number));
        backUp(WEEK);

        assertThat(list()).contains(oldest, "which --keep spares for 7 more days: " + first.name() + "\n");
        assertThat(list("--json")).containsOnlyOnce("collapse");
    }

    private String list(String... flags) {
        return Terminal.run(Stream.concat(Stream.of("backup", "--list", "--to", directory.toString()), Stream.of(flags))
                        .toArray(String[]::new))
                .out();
    }
}
