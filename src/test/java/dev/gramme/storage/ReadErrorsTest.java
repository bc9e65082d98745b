package dev.gramme.storage;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.persistNow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.replica.UnreadableFiles;
import dev.gramme.storage.sstable.MergePolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An I/O error proves no damage, whoever meets it. */
@Tag("slow")
class ReadErrorsTest {
    private static final int KEYS = 60;
    private static final Key VICTIM = ModelledStorage.key(30);

    @TempDir
    private Path temporary;

    private Path directory;
    private ModelledStorage node;

    enum Finder {
        READER,
        OPENING,
        SCRUB,
        MERGE,
        REWRITE,
        CHECKPOINT
    }

    @BeforeEach
    void fill() {
        directory = temporary.resolve("node");
        node = new ModelledStorage(directory, 1, 0);
        IncompletePartitions incomplete = node.storage.incompletePartitions();
        incomplete.markComplete(0, incomplete.lossOf(0), 1);
        for (int sstable = 0; sstable < MergePolicy.TIER_SSTABLES; sstable++) {
            for (int number = 0; number < KEYS; number++) {
                node.put(ModelledStorage.key(number), node.noise(2_000));
            }
            node.flush();
        }
        node.close();
        node.open();
        node.storage.openFiles();
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void failReads(BiPredicate<String, Long> where) {
        node.disk.reading = (file, place) -> where.test(file, place) ? new IOException("Input/output error") : null;
    }

    private UnreadableFiles unreadable() {
        return node.storage.store().unreadableFiles();
    }

    private void assertUnreadable(Key key) {
        assertThatThrownBy(() -> node.storage.store().readUncached(0, key)).isInstanceOf(StoreBrokenException.class);
    }

    private void recover() {
        failReads((file, place) -> false);
        await().until(() -> node.storage.status().unavailableFiles().isEmpty());
    }

    private void assertNothingLost() {
        node.flush();
        node.check();
        assertThat(node.storage.incompletePartitions().isIncomplete(0)).isFalse();
        assertThat(directory.resolve("quarantine")).doesNotExist();
    }

    /** Where the block with the key's newest state begins. */
    private long placeOf(Key key) {
        AtomicLong last = new AtomicLong();
        node.disk.reading = (file, place) -> {
            last.set(place);
            return null;
        };
        node.storage.store().readUncached(0, key);
        return last.get();
    }

    @ParameterizedTest
    @EnumSource
    void a_file_is_unavailable_until_the_disk_reads_again(Finder finder) {
        failReads((file, place) -> file.equals("0000.mv"));

        switch (finder) {
            case READER -> assertUnreadable(VICTIM);
            case OPENING -> {
                Fixture.partitionFiles(node.storage).close();
                node.storage.openFiles();
            }
            case SCRUB -> assertThat(node.scrub()).isZero();
            case MERGE, REWRITE ->
                assertThatThrownBy(() -> node.merge(finder == Finder.REWRITE, () -> {}))
                        .isInstanceOf(StoreBrokenException.class);
            case CHECKPOINT -> {
                node.put(VICTIM, node.noise(10));
                assertThat(node.storage.checkpoint()).isFalse();
            }
        }

        assertThat(unreadable().contains(0)).isTrue();
        assertThat(node.storage.status().unavailableFiles())
                .singleElement()
                .asString()
                .contains("0000.mv", "Input/output error", "conv=noerror");
        recover();
        assertNothingLost();
    }

    @Test
    void no_unreadable_place_makes_a_file_open_at_an_older_version() {
        Set<Long> places = new TreeSet<>();
        node.disk.reading = (file, place) -> {
            places.add(place);
            return null;
        };
        Fixture.partitionFiles(node.storage).close();
        node.storage.openFiles();

        assertThat(places).hasSizeGreaterThan(5);
        for (long bad : places) {
            failReads((file, place) -> place == bad);
            Fixture.partitionFiles(node.storage).close();
            assertUnreadable(VICTIM);
        }
        recover();
        assertNothingLost();
    }

    @Test
    void a_bad_sector_costs_only_its_own_keys_and_only_once_the_file_is_set_aside() {
        long bad = placeOf(VICTIM);
        Key other = node.model.keySet().stream()
                .filter(key -> placeOf(key) != bad)
                .findFirst()
                .orElseThrow();
        failReads((file, place) -> file.equals("0000.mv") && place == bad);
        assertUnreadable(VICTIM);
        await().ignoreException(StoreBrokenException.class)
                .until(() -> node.storage.store().readUncached(0, other).equals(node.model.get(other)));

        assertThat(unreadable().setAside(0)).isTrue();

        assertThat(unreadable().contains(0)).isFalse();
        recover();
        assertThat(node.storage.incompletePartitions().isIncomplete(0)).isTrue();
        assertThat(directory.resolve("quarantine/0000.mv")).exists();
        assertThat(node.scan()).doesNotContainKey(VICTIM).hasSizeGreaterThan(KEYS * 3 / 4);
        assertThat(node.model).containsAllEntriesOf(node.scan());
    }

    @Test
    void a_file_is_not_set_aside_while_the_whole_disk_fails_or_after_it_has_recovered() {
        failReads((file, place) -> true);
        assertUnreadable(VICTIM);

        assertThat(unreadable().setAside(0)).isFalse();
        failReads((file, place) -> false);
        assertThat(unreadable().setAside(0)).isFalse();

        assertNothingLost();
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "open", "move"})
    void a_damaged_file_stays_if_a_step_of_its_salvage_fails(String step) throws IOException {
        long bad = placeOf(VICTIM);
        switch (step) {
            case "read" -> failReads((file, place) -> file.equals("0000.mv") && place == bad);
            case "open" -> node.disk.opening = file -> new FileSystemException(file, null, "Too many open files");
            default -> Files.createFile(directory.resolve("quarantine"));
        }

        assertThatThrownBy(() -> Fixture.partitionFiles(node.storage)
                        .quarantine()
                        .replaceDamaged(0, new StoreBrokenException("a page fails its checksum")))
                .hasMessageContaining("keeps the file");

        node.disk.opening = file -> null;
        failReads((file, place) -> false);
        node.check();
    }

    @Test
    void a_missing_file_that_comes_back_is_not_deleted() throws IOException {
        node.close();
        Path away = Files.move(node.file(), temporary.resolve("away"));
        node.open();
        Files.copy(away, node.file());

        node.put(VICTIM, node.noise(10));
        node.flush();

        assertThat(directory.resolve("quarantine/0000.mv")).hasSameBinaryContentAs(away);
    }

    @Test
    void hints_outlast_read_errors() {
        VersionSet hint = Fixture.state(1, "hint");
        persistNow(node.storage, new Mutation.SetHint(0, VICTIM, OTHER, hint));
        node.flush();
        node.storage.engine.stores.hintFile().close();
        failReads((file, place) -> file.equals("hints.mv"));

        assertThatThrownBy(() -> node.storage.hints().read(0, VICTIM, OTHER)).hasMessageContaining("hints.mv");
        assertThat(node.scrub()).isZero();

        recover();
        assertThat(node.storage.hints().read(0, VICTIM, OTHER)).isEqualTo(hint);
        assertNothingLost();
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "checkpoint", "lacking", "log-reach"})
    void an_unreadable_metadata_file_prevents_the_start_and_costs_nothing(String name) throws IOException {
        node.close();
        Path kept = Files.move(directory.resolve(name), temporary.resolve(name));
        // A directory can be opened, but reading it fails.
        Files.createDirectory(directory.resolve(name));

        assertThatThrownBy(node::open).hasMessageContainingAll(directory.resolve(name) + ":", "conv=noerror");

        Files.move(kept, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        node.open();
        assertNothingLost();
    }

    @Test
    void the_files_of_a_vanished_volume_are_not_missing_and_nothing_is_written_to_its_mount_point() throws IOException {
        Path volume = Files.move(directory, temporary.resolve("volume"));
        Files.createDirectory(directory);

        assertThat(node.scrub()).isZero();
        Fixture.partitionFiles(node.storage).close();
        assertUnreadable(VICTIM);
        assertThat(node.storage.checkpoint()).isFalse();
        assertThatThrownBy(() -> node.storage.saveBuckets(new byte[1])).isInstanceOf(UncheckedIOException.class);

        assertThat(node.storage.status().unavailableFiles().getFirst()).contains("still mounted");
        assertThat(directory).isEmptyDirectory();
        Files.move(volume, directory, StandardCopyOption.REPLACE_EXISTING);
        assertNothingLost();
    }
}
