package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Content;
import dev.gramme.tools.location.Archive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands and their statuses when a backup is damaged, partial, or from after a loss. */
@Tag("slow")
class DamagedBackupTest {
    @TempDir
    private Path directory;

    private FakeBackupNode node;
    private Manifest first;

    @BeforeEach
    void a_backup_of_two_buckets() throws Exception {
        node = new FakeBackupNode(1, 200);
        Random random = new Random(1);
        IntStream.range(0, 100).forEach(i -> node.putRandom(Key.of(i < 40 ? "a" : "b", "k" + i), random));
        first = Archives.backUp(node, Archives.in(directory)).manifest();
    }

    @AfterEach
    void stopped() {
        node.close();
    }

    private String run(int status, String line) {
        String place = line.startsWith("backup") ? "--to" : "--from";
        Run run = Terminal.run(
                Stream.concat(Stream.of(line.split(" ")), Stream.of(place, directory.toString(), "--url", node.url()))
                        .toArray(String[]::new));
        assertThat(run.status()).as(run.out() + run.err()).isEqualTo(status);
        return run.out() + run.err();
    }

    @Test
    void a_bad_byte_costs_one_page_and_a_repaired_file_counts_again() throws IOException {
        Path file = directory.resolve("data").resolve(first.files().getFirst().file());
        byte[] bytes = Files.readAllBytes(file);
        bytes[9] ^= 1;
        Files.write(file, bytes);
        assertThat(run(4, "restore")).contains("Lost in partition 0: 40 records of bucket a", "--partial");
        assertThat(node.asked()).noneMatch(asked -> asked.uri().startsWith("/v1/restore"));
        assertThat(run(4, "restore --partial")).contains("restored 60 records");
        run(0, "restore --bucket b");
        assertThat(run(0, "backup --list")).contains("damaged");

        bytes[9] ^= 1;
        Files.write(file, bytes);
        run(0, "restore --verify-only");
        assertThat(run(0, "backup --list")).doesNotContain("damaged");
    }

    @Test
    void a_damaged_manifest_and_a_backup_of_one_node_are_passed_over() throws IOException {
        run(0, "backup --node");
        Files.writeString(directory.resolve(Manifest.file("20990101T000000Z")), "");
        assertThat(run(0, "restore")).contains("20990101T000000Z is ignored", "of backup " + first.name());
        assertThat(run(0, "backup --list")).containsPattern("20990101T000000Z .* damaged");
        assertThat(run(0, "backup --keep 1d")).contains("--prune-lost");
        assertThat(run(0, "backup --keep 1d --prune-lost")).contains("removed 1 old backup");
    }

    @Test
    void a_wrong_key_is_not_taken_for_damage() throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "k".repeat(32));
        assertThat(run(4, "backup --keep 1s --prune-lost --encryption-key-file " + key))
                .contains("is not encrypted");
        assertThat(Manifest.names(Archives.in(directory))).containsExactly(first.name());
    }

    @Test
    void a_gradual_collapse_makes_the_restore_ask() {
        for (int left : List.of(70, 45)) {
            List.copyOf(node.states.keySet()).subList(left, 100).forEach(key -> node.put(key, Content.delete()));
            run(0, "backup");
        }
        assertThat(run(4, "restore")).contains("--backup " + first.name() + "  has 100 keys", "has 45 keys");
    }

    @Test
    void at_finds_backups_whose_names_have_run_ahead() throws Exception {
        Archive archive = Archives.in(directory);
        node.clock = InstantSource.offset(InstantSource.system(), Duration.ofDays(30));
        assertThat(run(0, "backup")).contains("Set the clock");
        node.clock = InstantSource.system();
        Manifest right = Archives.backUp(node, archive).manifest();
        assertThat(new BackupChoice(archive).endedBy(right.ended()).manifest().name())
                .isEqualTo(right.name());
    }

    @Test
    void a_new_cluster_replaces_the_lost_one_only_when_everything_is_restored() {
        node.clusterId = "2";
        run(0, "restore --bucket b");
        run(0, "backup");
        assertThat(run(4, "restore")).contains("not restored completely", "--backup " + first.name());

        run(0, "restore --backup " + first.name());
        run(0, "backup");
        assertThat(run(0, "restore")).contains("the cluster that has replaced");
    }

    @Test
    void a_backup_that_began_during_the_restore_does_not_replace_the_lost_cluster() {
        node.clusterId = "2";
        node.clock = InstantSource.offset(InstantSource.system(), Duration.ofHours(1));
        run(0, "restore");
        node.clock = InstantSource.system();
        run(0, "backup");

        assertThat(run(4, "restore")).contains("--backup " + first.name());
    }

    @Test
    void a_renamed_manifest_is_not_taken_for_the_newest() throws Exception {
        Files.copy(directory.resolve(Manifest.file(first.name())), directory.resolve(Manifest.file("before-upgrade")));
        Manifest newest = Archives.backUp(node, Archives.in(directory)).manifest();

        assertThat(run(0, "restore")).contains("of backup " + newest.name());
    }
}
