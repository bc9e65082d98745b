package dev.gramme.storage.directory;

import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.createComplete;
import static dev.gramme.storage.Fixture.files;
import static dev.gramme.storage.Fixture.incomplete;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.markAllComplete;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.log.LogFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A partition that may have lost something is marked incomplete before a reader can notice, and stays so after a crash.
 */
class IncompletePartitionsFileTest {
    @TempDir
    Path temporary;

    private Path directory() {
        return temporary.resolve("node");
    }

    private NodeStorage open() {
        return NodeStorage.open(settings(directory()));
    }

    @Test
    void a_new_directory_is_incomplete_until_it_is_rebuilt() {
        try (NodeStorage storage = open()) {
            assertEquals(PARTITIONS, incomplete(storage).size());
            storage.incompletePartitions()
                    .markComplete(3, storage.incompletePartitions().lossOf(3), 1);
            assertFalse(incomplete(storage).contains(3));
        }
        try (NodeStorage storage = open()) {
            assertEquals(PARTITIONS - 1, incomplete(storage).size());
            assertEquals(List.of(), storage.status().damage());
            markAllComplete(storage);
        }
        try (NodeStorage storage = open()) {
            assertEquals(Set.of(), incomplete(storage));
        }
    }

    @Test
    void a_lost_partition_stays_lost_in_a_copied_directory_until_the_loss_is_accepted() throws IOException {
        IncompletePartitionsFile.createWithAll(temporary, PARTITIONS).markDamaged(5);

        IncompletePartitionsFile copied = IncompletePartitionsFile.createWithAll(temporary, PARTITIONS);
        copied.acceptLoss(5);
        copied.markComplete(5, copied.lossOf(5), 1);
        copied.checkpointed(copied.rebuilt());
        assertTrue(IncompletePartitionsFile.read(temporary, PARTITIONS).isLost(5), "accepted before it was lost");

        copied.acceptLoss(5);
        assertEquals(
                ReplicaStatus.OK,
                IncompletePartitionsFile.read(temporary, PARTITIONS).statusOf(5));
    }

    @Test
    void rebuilding_one_loss_does_not_make_up_for_a_later_one() {
        createComplete(directory());
        NodeStorage crashing = open();
        IncompletePartitions losses = crashing.incompletePartitions();
        losses.markIncomplete(5);
        long first = losses.lossOf(5);
        losses.markIncomplete(5);
        losses.markComplete(5, first, 1);
        assertTrue(losses.isIncomplete(5));
        assertNotEquals(first, losses.lossOf(5));
        crashing.crash();
        try (NodeStorage storage = open()) {
            assertEquals(Set.of(5), incomplete(storage));
        }
    }

    /**
     * Readers, and the comparison with other owners, also see writes that the log has not fsynced. A crash takes them
     * away.
     */
    @Test
    void a_rebuilt_partition_stays_complete_only_after_a_checkpoint() {
        createComplete(directory());
        NodeStorage crashing = open();
        crashing.incompletePartitions().markIncomplete(5);
        crashing.incompletePartitions()
                .markComplete(5, crashing.incompletePartitions().lossOf(5), 1);
        assertFalse(crashing.incompletePartitions().isIncomplete(5));
        crashing.crash();
        NodeStorage checkpointed = open();
        assertEquals(Set.of(5), incomplete(checkpointed));
        markAllComplete(checkpointed);
        assertTrue(checkpointed.checkpoint());
        checkpointed.crash();
        try (NodeStorage storage = open()) {
            assertEquals(Set.of(), incomplete(storage));
        }
    }

    @Test
    void a_checkpoint_does_not_confirm_a_rebuild_that_came_after_its_beginning() throws IOException {
        Files.createDirectories(directory());
        IncompletePartitionsFile.write(
                new SmallFile(directory().resolve(IncompletePartitionsFile.NAME)),
                new BitSet(),
                Set.of(),
                Set.of(),
                /* hasRejoined= */ false);
        IncompletePartitionsFile losses = IncompletePartitionsFile.read(directory(), PARTITIONS);
        losses.markIncomplete(4);
        losses.markComplete(4, losses.lossOf(4), 1);
        Map<Integer, Long> began = losses.rebuilt();
        losses.markIncomplete(4);
        losses.markComplete(4, losses.lossOf(4), 1);
        losses.checkpointed(began);
        assertFalse(losses.isIncomplete(4));
        assertTrue(IncompletePartitionsFile.read(directory(), PARTITIONS).isIncomplete(4));
        losses.checkpointed(losses.rebuilt());
        assertFalse(IncompletePartitionsFile.read(directory(), PARTITIONS).isIncomplete(4));
    }

    @Test
    void only_the_partition_of_a_quarantined_file_is_incomplete() throws IOException {
        createComplete(directory());
        Path file = files(directory().resolve("partitions"), "0001.mv").get(0);
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, (byte) 0x5A);
        Files.write(file, bytes);
        NodeStorage crashing = open();
        assertEquals(Set.of(), incomplete(crashing));
        assertThrows(StoreBrokenException.class, () -> read(crashing, 1));
        assertEquals(Set.of(1), incomplete(crashing));
        crashing.crash();
        try (NodeStorage storage = open()) {
            assertEquals(VersionSet.EMPTY, read(storage, 1));
            assertEquals(Set.of(1), incomplete(storage));
        }
    }

    @Test
    void a_missing_file_makes_its_partition_incomplete() throws IOException {
        createComplete(directory());
        Files.delete(files(directory().resolve("partitions"), "0002.mv").get(0));
        try (NodeStorage storage = open()) {
            assertEquals(Set.of(2), incomplete(storage));
        }
    }

    @Test
    void without_the_file_of_incomplete_partitions_all_are_incomplete() throws IOException {
        createComplete(directory());
        Files.delete(directory().resolve(IncompletePartitionsFile.NAME));
        try (NodeStorage storage = open()) {
            assertEquals(PARTITIONS, incomplete(storage).size());
            assertFalse(storage.status().damage().isEmpty());
            assertEquals(state(1, "one"), read(storage, 1));
        }
    }

    @Test
    void a_log_without_its_last_segments_makes_all_partitions_incomplete() throws IOException {
        for (boolean all : new boolean[] {false, true}) {
            createComplete(directory());
            NodeStorage crashing = NodeStorage.open(Fixture.segments(settings(directory()), 4_096, 1 << 20));
            // More than one segment, but too little for a checkpoint.
            for (int i = 1; i <= 12; i++) {
                persistNow(crashing, set(1, state(10 + i, "later " + i + "x".repeat(400))));
            }
            crashing.crash();
            List<Path> segments = files(directory().resolve("log"), ".log");
            assertEquals(2, segments.size());
            for (Path segment : all ? segments : segments.subList(segments.size() - 1, segments.size())) {
                Files.delete(segment);
            }
            try (NodeStorage storage = open()) {
                assertTrue(storage.status().damage().getFirst().contains("the last log segments"));
                assertEquals(PARTITIONS, incomplete(storage).size());
                markAllComplete(storage);
            }
            try (NodeStorage storage = open()) {
                assertEquals(List.of(), storage.status().damage(), "reported only once");
                assertEquals(Set.of(), incomplete(storage));
            }
        }
    }

    @Test
    void an_empty_last_segment_is_no_damage() throws IOException {
        createComplete(directory());
        NodeStorage crashing = open();
        persistNow(crashing, set(1, state(10, "later")));
        crashing.crash();
        Path segment = files(directory().resolve("log"), ".log").getLast();
        Files.write(segment, new byte[0]);
        for (int start = 0; start < 2; start++) {
            NodeStorage again = open();
            assertEquals(List.of(), again.status().damage());
            assertEquals(Set.of(), incomplete(again));
            again.crash();
        }
    }

    @Test
    void without_the_marker_of_the_logs_end_all_partitions_are_incomplete() throws IOException {
        createComplete(directory());
        Files.delete(directory().resolve(LogEndMarker.NAME));
        try (NodeStorage storage = open()) {
            assertEquals(PARTITIONS, incomplete(storage).size());
            assertFalse(storage.status().damage().isEmpty());
        }
    }

    @Test
    void a_damaged_topology_makes_all_partitions_incomplete() throws IOException {
        createComplete(directory());
        try (NodeStorage storage = open()) {
            storage.saveTopology(new byte[] {1, 2, 3});
        }
        Files.write(directory().resolve("topology"), new byte[] {9});
        try (NodeStorage storage = open()) {
            assertNull(storage.loadTopology());
            assertEquals(PARTITIONS, incomplete(storage).size());
        }
    }

    @Test
    void a_rebuild_by_an_older_topology_does_not_count() throws IOException {
        createComplete(directory());
        try (NodeStorage storage = open()) {
            IncompletePartitions losses = storage.incompletePartitions();
            losses.markAllIncomplete(7);
            losses.markComplete(2, losses.lossOf(2), 6);
            assertTrue(losses.isIncomplete(2));
            losses.markComplete(2, losses.lossOf(2), 7);
            assertFalse(losses.isIncomplete(2));
        }
    }

    @Test
    void a_rebuild_after_the_storage_was_closed_is_not_saved() {
        NodeStorage closed = open();
        IncompletePartitions losses = closed.incompletePartitions();
        closed.crash();
        losses.markComplete(2, losses.lossOf(2), 1);
        try (NodeStorage storage = open()) {
            assertEquals(PARTITIONS, incomplete(storage).size());
        }
    }

    @Test
    void a_tree_from_before_a_loss_is_not_used() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        NodeStorage storage = NodeStorage.open(settings(directory()), disk);
        markAllComplete(storage);
        persistNow(storage, set(1, state(1, "one")), set(1 + PARTITIONS, state(2, "two")));
        assertTrue(storage.checkpoint());
        storage.merkleTrees().prepareBuild(1).run();
        assertTrue(storage.merkleTrees().isReady(1));
        // A failure closes the file, and it is missing when it is opened again.
        persistNow(storage, set(1, state(3, "three")));
        disk.storesFail = true;
        assertFalse(storage.checkpoint());
        Files.delete(files(directory().resolve("partitions"), "0001.mv").get(0));
        assertEquals(1, Fixture.scan(storage, 1, 1_000).size(), "the state in the memtable");
        assertTrue(storage.incompletePartitions().isIncomplete(1));
        assertFalse(storage.merkleTrees().isReady(1), "it covers the lost rows");
        storage.crash();
    }

    @Test
    void a_failed_write_of_the_file_is_repeated() throws IOException {
        Files.createDirectories(directory());
        IncompletePartitionsFile.write(
                new SmallFile(directory().resolve(IncompletePartitionsFile.NAME)),
                new BitSet(),
                Set.of(),
                Set.of(),
                /* hasRejoined= */ false);
        IncompletePartitionsFile losses = IncompletePartitionsFile.read(directory(), PARTITIONS);
        losses.markIncomplete(4);
        Path blocked = directory().resolve(IncompletePartitionsFile.NAME + ".new");
        Path inIt = Files.createDirectories(blocked.resolve("full"));
        losses.markComplete(4, losses.lossOf(4), 1);
        losses.checkpointed(losses.rebuilt());
        assertThrows(
                UncheckedIOException.class,
                () -> losses.markIncomplete(4),
                "the file may already say that 4 is complete");
        assertTrue(losses.isIncomplete(4), "a needless comparison does no harm");
        Files.delete(inIt);
        Files.delete(blocked);
        losses.markIncomplete(4);
        assertTrue(IncompletePartitionsFile.read(directory(), PARTITIONS).isIncomplete(4));
    }

    @Test
    void a_damaged_log_makes_all_partitions_incomplete() throws IOException {
        createComplete(directory());
        NodeStorage crashing = open();
        for (int i = 1; i <= 40; i++) {
            persistNow(crashing, set(1, state(10 + i, "later " + i)));
        }
        crashing.crash();
        Path segment = files(directory().resolve("log"), ".log").getLast();
        byte[] bytes = Files.readAllBytes(segment);
        bytes[LogFormat.HEADER_BYTES + LogFormat.FRAME_HEADER_BYTES + 5] ^= 0x10;
        Files.write(segment, bytes);
        try (NodeStorage storage = open()) {
            assertFalse(storage.status().damage().isEmpty());
            assertEquals(PARTITIONS, incomplete(storage).size());
        }
    }

    @Test
    void a_quarantined_partition_is_empty_and_takes_writes() throws IOException {
        createComplete(directory());
        try (NodeStorage storage = open()) {
            persistNow(storage, set(1, state(7, "in memory")));
            storage.incompletePartitions().markIncomplete(1);
            persistNow(storage, new Mutation.QuarantinePartition(1));
            assertEquals(VersionSet.EMPTY, read(storage, 1));
            persistNow(storage, set(1, state(9, "after")));
            assertTrue(storage.checkpoint());
            assertEquals(state(9, "after"), read(storage, 1));
            assertEquals(state(2, "two"), read(storage, 2));
            assertEquals(Set.of(1), incomplete(storage));
        }
        Path kept = directory().resolve("quarantine").resolve("0001.mv");
        assertEquals(state(7, "in memory"), Fixture.readFile(kept, file -> file.read(StateKeys.of(key(1)))));
    }

    @Test
    void a_quarantined_partition_stays_so_after_a_crash() throws IOException {
        createComplete(directory());
        NodeStorage crashing = open();
        persistNow(crashing, set(1, state(7, "in the log")));
        crashing.incompletePartitions().markIncomplete(1);
        persistNow(crashing, new Mutation.QuarantinePartition(1), set(1, state(9, "after")));
        crashing.crash();
        try (NodeStorage storage = open()) {
            assertEquals(state(9, "after"), read(storage, 1));
            assertTrue(storage.checkpoint());
            assertEquals(state(9, "after"), read(storage, 1));
            assertEquals(Set.of(1), incomplete(storage));
        }
        assertTrue(Files.exists(directory().resolve("quarantine").resolve("0001.mv")));
    }

    @Test
    void readiness_awaits_what_was_incomplete_at_the_start_but_no_later_damage(@TempDir Path root) throws IOException {
        IncompletePartitionsFile file = IncompletePartitionsFile.createWithAll(root, 2);
        file.markComplete(0, file.lossOf(0), 1);
        file.markIncomplete(0);
        file.markIncomplete(1);
        assertFalse(file.isAwaited(0));
        assertTrue(file.isAwaited(1));
        assertTrue(IncompletePartitionsFile.read(root, 2).isAwaited(1));

        file.markAllIncomplete(2);
        assertTrue(file.isAwaited(0));
    }

    @Test
    void a_moved_directory_remembers_what_was_intact_until_a_real_loss() throws IOException {
        createComplete(directory());
        try (NodeStorage storage = open()) {
            storage.incompletePartitions().markIncomplete(5);
        }
        Path moved = temporary.resolve("moved");
        Fixture.copy(directory(), moved);
        NodeStorage.open(settings(moved)).close();
        IncompletePartitionsFile.markAllCopied(moved, PARTITIONS);
        IncompletePartitionsFile movedTwice = IncompletePartitionsFile.read(moved, PARTITIONS);
        assertTrue(movedTwice.isOnlyCopied(1));
        assertFalse(movedTwice.isOnlyCopied(5));

        movedTwice.markAllIncomplete();
        assertFalse(IncompletePartitionsFile.read(moved, PARTITIONS).isOnlyCopied(1));
    }

    @Test
    void a_directory_remembers_that_it_has_rejoined_with_data_even_if_it_is_copied() throws IOException {
        IncompletePartitionsFile file = IncompletePartitionsFile.createWithAll(temporary, PARTITIONS);
        file.rejoins(partition -> false);
        file.markAllIncomplete(1);
        assertFalse(IncompletePartitionsFile.read(temporary, PARTITIONS).hasRejoined());
        file.rejoins(partition -> partition == 5);
        file.markAllIncomplete(2);
        IncompletePartitionsFile.markAllCopied(temporary, PARTITIONS);
        assertTrue(IncompletePartitionsFile.read(temporary, PARTITIONS).hasRejoined());
    }

    @Test
    void the_end_of_a_rebuild_is_saved_although_clients_are_busy() {
        try (NodeStorage storage = open()) {
            storage.checkpointAfterRebuild(partition -> incomplete(storage).isEmpty());
            // With this much in memory, no other checkpoint is due for half a minute.
            persistNow(storage, set(1, state(1, Fixture.noise(1, 16_000))));
            markAllComplete(storage);
            Awaitility.await()
                    .atMost(Duration.ofSeconds(25))
                    .until(() -> !IncompletePartitionsFile.read(directory(), PARTITIONS)
                            .isIncomplete(1));
        }
    }
}
