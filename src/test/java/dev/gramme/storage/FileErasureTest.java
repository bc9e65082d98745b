package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.erasure.Hold;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.testing.Markers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileErasureTest {
    private final Markers markers = new Markers(1);

    @TempDir
    private Path directory;

    private ErasingStorage node;

    @BeforeEach
    void open() {
        node = new ErasingStorage(directory, 1);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void write(int key, long counter, String label) {
        node.persist(Fixture.set(key, Fixture.state(counter, markers.of(label))));
        assertTrue(node.storage.checkpoint());
    }

    private long erase() throws Exception {
        long before = node.storage.erasure().rewrittenBytes();
        assertTrue(node.erase(ErasingStorage.Mutant.NONE));
        return node.storage.erasure().rewrittenBytes() - before;
    }

    @Test
    void a_replaced_value_leaves_all_files_and_its_successor_stays() throws Exception {
        write(1, 1, "old");
        write(1, 2, "new");
        assertThat(markers.findIn(directory)).containsOnlyKeys("old", "new");

        assertThat(erase()).isPositive();

        assertThat(markers.findIn(directory)).containsOnlyKeys("new");
    }

    @Test
    void a_file_without_garbage_is_not_rewritten_even_after_a_restart() throws Exception {
        write(1, 1, "one");
        write(1 + Fixture.PARTITIONS, 2, "another");
        node.persist(new Mutation.Purge(1, PurgeFence.of(1), List.of()));
        assertThat(erase()).isZero();

        write(1, 3, "replacement");
        assertThat(erase()).isPositive();
        write(1 + 2 * Fixture.PARTITIONS, 4, "third");
        node.storage.erasure().save(new byte[1]);
        node.restartCleanly();
        assertThat(erase()).isZero();
    }

    @Test
    void after_a_crash_no_file_passes_for_clean_because_a_flush_may_have_been_interrupted() throws Exception {
        write(1, 1, "one");
        node.storage.erasure().save(new byte[1]);
        node.failPower();

        assertThat(erase()).isPositive();
        assertThat(erase()).isZero();
    }

    @Test
    void the_name_of_a_purged_key_does_not_stay_as_the_boundary_of_a_block() throws Exception {
        // Each key has two records, so that some block begins between them, with the whole name.
        List<Key> records = new ArrayList<>();
        for (int i = 0; records.size() < 6_000; i++) {
            Key first = record(i, "a");
            if (first.token().partition(Fixture.PARTITIONS) == 0) {
                records.addAll(List.of(first, record(i, "b")));
            }
        }
        VersionSet state = Fixture.state(1, "v".repeat(71));
        node.persist(records.stream()
                .map(key -> new Mutation.SetState(0, key, state))
                .toArray(Mutation[]::new));
        assertTrue(node.storage.checkpoint());
        List<KeyDigest> purged = IntStream.range(0, records.size())
                .filter(index -> index / 2 % 4 == 0)
                .mapToObj(index -> new KeyDigest(records.get(index), StateDigest.of(state)))
                .toList();
        node.persist(new Mutation.Purge(0, PurgeFence.of(1), purged));

        erase();

        Set<String> names =
                purged.stream().map(each -> each.key().name().text()).collect(Collectors.toSet());
        Set<String> found =
                markers.findIn(directory).keySet().stream().map(markers::of).collect(Collectors.toSet());
        assertEquals(0, found.stream().filter(names::contains).count());
        assertEquals(2_250, found.size());
    }

    private Key record(int number, String sort) {
        return Key.of(
                "b", new FullName(Bytes.utf8(markers.of("name " + number)), Bytes.utf8(sort)), Fixture.PARTITIONS);
    }

    @Test
    void a_rewrite_that_has_no_room_is_named_until_it_has() throws Exception {
        write(1, 1, "old");
        write(1, 2, "new");
        FileErasure erasure = node.storage.erasure();
        assertTrue(erasure.begin());
        assertFalse(erasure.erase(1));
        assertThat(erasure.stall()).isNull();

        node.disk.free.set(1);
        assertEquals(Hold.Cause.NO_ROOM_TO_REWRITE, erasure.stall());

        node.disk.free.set(Long.MAX_VALUE);
        erase();
        assertThat(erasure.stall()).isNull();
    }

    @Test
    void a_file_that_can_not_be_opened_is_named() {
        write(1, 1, "one");
        node.restartCleanly();
        assertTrue(node.storage.erasure().begin());
        node.disk.opening = name -> new IOException("Permission denied");

        assertFalse(node.storage.erasure().erase(1));

        assertEquals(Hold.Cause.FILE_UNAVAILABLE, node.storage.erasure().stall());
    }

    @Test
    void a_checkpoint_that_fails_is_named() {
        node.persist(Fixture.set(1, Fixture.state(1, "one")));
        node.disk.opening = name -> new IOException("Permission denied");

        assertFalse(node.storage.erasure().begin());

        assertEquals(Hold.Cause.FILE_UNAVAILABLE, node.storage.erasure().stall());
    }

    @Test
    void a_quarantined_file_is_reported_until_it_is_deleted() throws Exception {
        write(1, 1, "one");
        assertFalse(node.storage.erasure().hasQuarantine());
        node.persist(new Mutation.QuarantinePartition(1));
        erase();
        assertTrue(node.storage.erasure().hasQuarantine());

        for (Path file : Fixture.files(directory.resolve("quarantine"), "")) {
            Files.delete(file);
        }

        assertFalse(node.storage.erasure().hasQuarantine());
        assertThat(markers.findIn(directory)).isEmpty();
    }
}
