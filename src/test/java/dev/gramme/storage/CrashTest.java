package dev.gramme.storage;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persist;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.Durability;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Crashes the storage after random operations, from seeds. Acknowledged writes must be there afterwards, and nothing
 * that nobody wrote.
 */
class CrashTest {
    private static final int SEEDS = Integer.getInteger("storage.crashes", 8);

    @TempDir
    Path temporary;

    @Test
    void acknowledged_writes_survive_a_crash_after_any_operation() throws IOException {
        long checkpointsSeen = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            checkpointsSeen += crashAndCheck(seed);
        }
        assertTrue(checkpointsSeen > 0, "no trial reached a checkpoint: this proves less than it should");
    }

    private long crashAndCheck(int seed) throws IOException {
        Random random = new Random(seed);
        Path directory = temporary.resolve("crash" + seed);
        FaultyDisk disk = new FaultyDisk();
        disk.left.set(random.nextInt(600));
        NodeStorage storage = NodeStorage.open(settings(directory), disk);
        Map<Integer, List<VersionSet>> written = new TreeMap<>();
        Map<Integer, Integer> acknowledged = new TreeMap<>();
        boolean alive = true;
        for (int i = 1; i < 2_000 && alive; i++) {
            int number = random.nextInt(60);
            VersionSet state = state(i, "x".repeat(random.nextInt(2_500)));
            List<VersionSet> versions = written.computeIfAbsent(number, n -> new ArrayList<>());
            versions.add(state);
            alive = persistNow(storage, set(number, state)) == Outcome.DURABLE;
            if (alive && random.nextInt(10) == 0) {
                disturb(storage, random.nextInt(3));
            }
            if (alive) {
                acknowledged.put(number, versions.size() - 1);
            }
        }
        long checkpoints = storage.status().checkpoints();
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(List.of(), again.status().damage(), "seed " + seed);
            written.forEach((number, versions) -> {
                int least = acknowledged.getOrDefault(number, -1);
                VersionSet found = read(again, number);
                boolean allowed = (least < 0 && found.isEmpty())
                        || versions.subList(Math.max(0, least), versions.size()).contains(found);
                assertTrue(allowed, "key " + number + " with seed " + seed + " is " + found.context());
            });
        }
        return checkpoints;
    }

    /** One file has much to write and much to free, and a partition without a file waits. */
    @Test
    @Tag("slow")
    void a_crash_at_any_step_of_partial_checkpoints_and_of_a_compaction_loses_nothing() throws IOException {
        Path original = temporary.resolve("steps");
        try (NodeStorage storage = NodeStorage.open(settings(original))) {
            for (int i = 1; i <= 5; i++) {
                persistNow(storage, set(1, state(i, "x".repeat(40_000))));
                assertTrue(storage.checkpoint());
            }
        }
        boolean alive = false;
        for (int steps = 0; !alive; steps++) {
            Path directory = temporary.resolve("steps" + steps);
            Fixture.copy(original, directory);
            FaultyDisk disk = new FaultyDisk();
            NodeStorage storage = NodeStorage.open(settings(directory), disk);
            persistNow(storage, set(1, state(6, "y".repeat(40_000))), set(2, state(1, "waits")));
            disk.left.set(steps);
            alive = disturb(storage, 1) && disturb(storage, 2) && disturb(storage, 1);
            storage.crash();
            assertTrue(!alive || Files.size(directory.resolve("partitions/0001.mv")) < 100_000, "was not compacted");
            try (NodeStorage again = NodeStorage.open(settings(directory))) {
                assertEquals(List.of(), again.status().damage(), "after " + steps + " steps");
                assertEquals(state(6, "y".repeat(40_000)), read(again, 1));
                assertEquals(state(1, "waits"), read(again, 2));
            }
        }
    }

    /** The log is so long that the checkpoint writes the first key to it again. */
    @Test
    @Tag("slow")
    void a_crash_at_any_step_keeps_what_waits_for_an_unavailable_file() {
        boolean alive = false;
        for (int steps = 0; !alive; steps++) {
            Path directory = temporary.resolve("waits" + steps);
            FaultyDisk disk = new FaultyDisk();
            disk.opening = file -> file.equals("0001.mv") ? new AccessDeniedException(file) : null;
            NodeStorage storage = NodeStorage.open(settings(directory), disk);
            persistNow(storage, set(1, state(1, "waits")));
            for (int i = 1; i <= 25; i++) {
                persistNow(storage, set(2, state(i, "x".repeat(10_000))));
            }
            disk.left.set(steps);
            disturb(storage, 1);
            alive = disk.left.get() >= 0;
            long logBytes = storage.status().logBytes();
            storage.crash();
            assertTrue(!alive || logBytes < 3 * settings(directory).segmentBytes(), "the log has " + logBytes);
            try (NodeStorage again = NodeStorage.open(settings(directory))) {
                assertEquals(List.of(), again.status().damage(), "after " + steps + " steps");
                assertEquals(state(1, "waits"), read(again, 1));
                assertEquals(state(25, "x".repeat(10_000)), read(again, 2));
            }
        }
    }

    /** The log has the older state of the first key, and another file still needs it. */
    @Test
    void a_file_is_replayed_only_from_its_own_first_segment() {
        Path directory = temporary.resolve("partial");
        NodeStorage storage = NodeStorage.open(settings(directory));
        persistNow(storage, set(2, state(1, "waits")), set(1, state(1, "x".repeat(5_000))));
        persistNow(storage, set(1, state(2, "y".repeat(5_000))));
        assertTrue(Fixture.partialCheckpoint(storage));
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(state(2, "y".repeat(5_000)), read(again, 1));
            assertEquals(state(1, "waits"), read(again, 2));
            assertTrue(again.status().replayedMutations() <= 1);
        }
    }

    /** Returns whether the disk still worked at the end. */
    private static boolean disturb(NodeStorage storage, int how) {
        try {
            return switch (how) {
                case 0 -> storage.checkpoint();
                case 1 -> Fixture.partialCheckpoint(storage);
                default -> {
                    Fixture.compact(storage);
                    yield true;
                }
            };
        } catch (IOException | RuntimeException dead) {
            return false;
        }
    }

    @Test
    void repeated_crashes_lose_nothing() {
        Path directory = temporary.resolve("again");
        Random random = new Random(11);
        Map<Integer, VersionSet> expected = new TreeMap<>();
        Set<Dot> used = new HashSet<>();
        for (int boot = 0; boot < 8; boot++) {
            NodeStorage storage = NodeStorage.open(settings(directory));
            expected.forEach((number, state) -> assertEquals(state, read(storage, number)));
            List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
            for (int i = 0; i < 120; i++) {
                Dot dot = storage.dots().mint();
                assertTrue(used.add(dot), "used twice: " + dot);
                assertTrue(used.add(storage.dots().mintForHint()), "a hint's dot was used twice");
                int number = random.nextInt(40);
                expected.put(number, state(dot, "x".repeat(random.nextInt(2_000))));
                outcomes.add(persist(storage, set(number, expected.get(number))));
            }
            outcomes.forEach(future -> assertEquals(Outcome.DURABLE, Fixture.await(future)));
            if (boot % 3 == 2) {
                storage.close();
            } else {
                storage.crash();
            }
        }
    }

    @Test
    void acknowledged_hints_survive_a_crash() {
        Path directory = temporary.resolve("hints");
        FaultyDisk disk = new FaultyDisk();
        NodeStorage storage = NodeStorage.open(settings(directory), disk);
        persistNow(storage, new Mutation.SetHint(partition(1), key(1), OTHER, state(1, "kept")));
        disk.left.set(0);
        assertEquals(
                Outcome.BROKEN,
                persistNow(storage, new Mutation.SetHint(partition(2), key(2), OTHER, state(2, "lost"))));
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(state(1, "kept"), again.hints().read(partition(1), key(1), OTHER));
            assertEquals(1L, again.hints().counts().get(OTHER));
        }
    }

    /** With durability by intervals, the first frames of a log segment wait together for one fsync. */
    @Test
    void a_log_segment_whose_header_was_never_fsynced_is_no_damage() throws IOException {
        Path directory = temporary.resolve("interval");
        FaultyDisk disk = new FaultyDisk();
        NodeStorage storage = NodeStorage.open(settings(directory).withDurability(Durability.INTERVAL, 60_000), disk);
        Fixture.markAllComplete(storage);
        persistNow(storage, set(1, state(1, "fsynced")));
        assertTrue(storage.checkpoint());
        persistNow(storage, set(2, state(2, "x".repeat(8_000))));
        persistNow(storage, set(3, state(3, "later")));
        disk.left.set(0);
        storage.crash();

        Path last = Fixture.files(directory.resolve("log"), ".log").getLast();
        byte[] bytes = Files.readAllBytes(last);
        Arrays.fill(bytes, 0, 4_096, (byte) 0);
        Files.write(last, bytes);
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(state(1, "fsynced"), read(again, 1));
            assertEquals(List.of(), again.status().damage());
            assertEquals(Set.of(), Fixture.incomplete(again));
        }
    }

    @Test
    void copied_and_restored_directories_never_use_a_dot_twice() throws IOException {
        Path directory = temporary.resolve("original");
        Path backup = temporary.resolve("backup");
        Set<Dot> used = new HashSet<>();
        mintSome(directory, used);
        Fixture.copy(directory, backup);
        mintSome(directory, used);
        mintSome(backup, used);
        // Restores a file from a backup over the original.
        Files.copy(
                backup.resolve("identity"),
                directory.resolve("identity"),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        mintSome(directory, used);
        Path moved = temporary.resolve("moved");
        Files.move(directory, moved);
        mintSome(moved, used);
        assertFalse(used.isEmpty());
    }

    private static void mintSome(Path directory, Set<Dot> used) {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            for (int i = 0; i < 20; i++) {
                assertTrue(used.add(storage.dots().mint()));
                assertTrue(used.add(storage.dots().mintForHint()));
            }
        }
    }

    @Test
    void dots_go_on_beyond_the_reserved_block() {
        try (NodeStorage storage = NodeStorage.open(settings(temporary.resolve("block")))) {
            long last = 0;
            for (long i = 0; i < ActorCounters.BLOCK * 5 / 2; i++) {
                long next = storage.dots().mint().counter();
                assertTrue(next > last);
                last = next;
            }
        }
    }
}
