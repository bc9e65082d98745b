package dev.gramme.storage;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.THIRD;
import static dev.gramme.storage.Fixture.files;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persist;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ActorLine;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.hints.Hints.Hint;
import dev.gramme.storage.checkpoint.Checkpointer;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.Durability;
import dev.gramme.testing.generators.TestBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStorageTest {
    @TempDir
    Path directory;

    @Test
    void a_persisted_state_is_visible_before_it_is_durable() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            VersionSet state = state(1, "a");
            var outcome = persist(storage, set(3, state));
            assertEquals(state, read(storage, 3));
            assertEquals(Outcome.DURABLE, Fixture.await(outcome));
            assertTrue(storage.status().logFsyncs() >= 1);
        }
    }

    @Test
    void a_paused_log_admits_no_large_values_and_then_no_writes_but_refuses_none() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            Mutation large = set(1, state(1, "x".repeat(1 << 20)));
            CompletableFuture<Outcome> last;
            synchronized (storage.engine.checkpointer) { // As if a checkpoint waited for the disk.
                while (storage.store().takesLargeValues()) {
                    persist(storage, large);
                }
                assertTrue(storage.store().isWritable());
                while (storage.store().isWritable()) {
                    persist(storage, large);
                }
                assertFalse(storage.store().takesDeletes());
                last = persist(storage, large);
                assertFalse(last.isDone());
            }
            assertEquals(Outcome.DURABLE, Fixture.await(last));
            assertTrue(storage.store().takesLargeValues());
        }
    }

    @Test
    void writes_that_fill_the_memory_start_a_checkpoint_at_once_even_after_a_quiet_time() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            byte[] value = new byte[(int) settings(directory).segmentBytes() / 4];
            for (int i = 0; i < 14; i++) {
                Content content = Content.value(Bytes.of(value), "");
                VersionSet large =
                        VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(1, i + 1), 7, content));
                assertEquals(Outcome.DURABLE, persistNow(storage, set(i, large)));
            }
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofMillis(Checkpointer.SLEEP_MILLIS * 4 / 5))
                    .until(() -> storage.status().openPartitionFiles() > 0);
            await().until(() -> storage.status().checkpoints() > 0);
        }
    }

    @Test
    void a_read_does_not_wait_while_the_first_file_of_its_partition_is_written() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            VersionSet found = storage.engine
                    .stores
                    .partitionFiles()
                    .exclusively(
                            Fixture.partition(1),
                            () -> Fixture.await(CompletableFuture.supplyAsync(() -> read(storage, 1))));

            assertEquals(VersionSet.EMPTY, found);
        }
    }

    @Test
    void a_values_expiry_is_stored() {
        Content content = Content.value(Bytes.utf8("v"), "text/plain").withExpiry(1_800_000_000_000L);
        VersionSet expiring = VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(1, 1), 7, content));
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertEquals(Outcome.DURABLE, persistNow(storage, set(3, expiring)));
        }
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(expiring, read(again, 3));
        }
    }

    @Test
    void a_write_acknowledged_before_the_crash_is_read_after_it() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        for (int i = 0; i < 50; i++) {
            assertEquals(Outcome.DURABLE, persistNow(storage, set(i, state(i + 1, "v" + i))));
        }
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(50, again.status().replayedMutations());
            assertEquals(0, again.status().openPartitionFiles());
            for (int i = 0; i < 50; i++) {
                assertEquals(state(i + 1, "v" + i), read(again, i));
            }
            assertEquals(List.of(), again.status().damage());
        }
    }

    @Test
    void a_clean_shutdown_leaves_an_empty_log_and_the_same_actors() throws Exception {
        long actor;
        long hintActor;
        long lastCounter;
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            persistNow(storage, set(1, state(1, "a")));
            actor = storage.dots().actor();
            hintActor = storage.dots().hintActor();
            lastCounter = storage.dots().mint().counter();
        }
        assertEquals(List.of(), files(directory.resolve("log"), ".log"));
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertTrue(storage.status().keepsActors());
            assertEquals(actor, storage.dots().actor());
            assertEquals(hintActor, storage.dots().hintActor());
            assertTrue(storage.dots().mint().counter() > lastCounter);
            assertEquals(0, storage.status().openPartitionFiles());
            assertEquals(state(1, "a"), read(storage, 1));
            assertEquals(1, storage.status().openPartitionFiles());
        }
    }

    @Test
    void the_number_of_an_actor_shows_that_it_followed_another_one_at_the_same_node() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            long first = storage.dots().mint().actor();
            long firstHint = storage.dots().mintForHint().actor();
            storage.dots().renewActor();
            storage.dots().renewHintActor();
            assertTrue(ActorLine.isLater(storage.dots().mint().actor(), first));
            assertTrue(ActorLine.isLater(storage.dots().mintForHint().actor(), firstHint));
        }
    }

    @Test
    void after_a_crash_both_actors_are_new() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        long actor = storage.dots().actor();
        long hintActor = storage.dots().hintActor();
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertFalse(again.status().keepsActors());
            assertNotEquals(actor, again.dots().actor());
            assertNotEquals(hintActor, again.dots().hintActor());
        }
    }

    @Test
    void many_writes_survive_many_segments_and_checkpoints() throws Exception {
        Random random = new Random(5);
        Map<Integer, VersionSet> expected = new TreeMap<>();
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            for (int i = 0; i < 3_000; i++) {
                int number = random.nextInt(500);
                VersionSet state = state(i + 1, "x".repeat(random.nextInt(900)));
                expected.put(number, state);
                var outcome = persist(storage, set(number, state));
                if (i % 50 == 0) {
                    Fixture.await(outcome);
                    assertEquals(expected.get(number), read(storage, number));
                }
            }
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            expected.forEach((number, state) -> assertEquals(state, read(storage, number)));
            assertEquals(VersionSet.EMPTY, read(storage, 501));
        }
    }

    @Test
    void a_checkpoint_ends_even_if_its_budget_never_opens() {
        TestBudget gate = new TestBudget();
        gate.open = false;
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            storage.setBackgroundBudgets(work -> gate);
            for (int i = 0; i < 4; i++) {
                persistNow(storage, set(i, state(i + 1, "value")));
            }
            assertTrue(Fixture.pacedCheckpoint(storage));
            assertEquals(0, storage.status().unflushedBytes());
            assertTrue(gate.took > 0);
        }
    }

    @Test
    void large_values_are_stored_and_replaced() {
        Random random = new Random(1);
        byte[] first = Fixture.randomBytes(random, 1 << 20);
        byte[] second = Fixture.randomBytes(random, 300_000);
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            persistNow(storage, set(1, state(new dev.gramme.model.version.Dot(1, 1), first)));
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertArrayEquals(
                    first, read(storage, 1).siblings().get(0).content().value().array());
            persistNow(storage, set(1, state(new dev.gramme.model.version.Dot(1, 2), second)));
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertArrayEquals(
                    second, read(storage, 1).siblings().get(0).content().value().array());
        }
    }

    @Test
    void a_hint_is_found_although_those_behind_it_were_delivered_before() {
        Key early = Key.of("b", "a");
        Key middle = Key.of("b", "m");
        Key late = Key.of("b", "z");
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            for (Key key : List.of(middle, late)) {
                persistNow(storage, new Mutation.SetHint(1, key, OTHER, state(1, "h")));
            }
            assertTrue(storage.checkpoint());
            persistNow(storage, new Mutation.DropHint(1, middle, OTHER));
            assertEquals(List.of(late), keys(storage.hints().first(OTHER, 1, 10)));
            persistNow(storage, new Mutation.SetHint(1, early, OTHER, state(1, "h")));
            assertEquals(List.of(early, late), keys(storage.hints().first(OTHER, 1, 10)));
            persistNow(storage, new Mutation.DropHint(1, early, OTHER), new Mutation.DropHint(1, late, OTHER));
            assertEquals(List.of(), storage.hints().first(OTHER, 1, 10));
            persistNow(storage, new Mutation.SetHint(1, middle, OTHER, state(1, "h")));
            assertEquals(List.of(middle), keys(storage.hints().first(OTHER, 1, 10)));
        }
    }

    private static List<Key> keys(List<Hint> hints) {
        return hints.stream().map(Hint::key).toList();
    }

    @Test
    void hints_are_found_by_owner_and_loop() {
        List<Hint> delivered = new ArrayList<>();
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            for (int i = 0; i < 40; i++) {
                persistNow(
                        storage,
                        new Mutation.SetHint(
                                partition(i), key(i), OTHER, i % 2 == 0 ? VersionSet.EMPTY : state(1, "h" + i)));
            }
            persistNow(storage, new Mutation.SetHint(partition(1), key(1), THIRD, state(2, "third")));
            persistNow(storage, new Mutation.SetHint(partition(1), key(1), THIRD, state(3, "third again")));
            assertEquals(Map.of(OTHER, 40L, THIRD, 1L), storage.hints().counts());
            assertEquals(VersionSet.EMPTY, storage.hints().read(partition(2), key(2), OTHER));
            assertNull(storage.hints().read(partition(2), key(2), THIRD));
            assertEquals(List.of(), storage.hints().next(new dev.gramme.model.ring.NodeId("nobody"), 0, 10, 1 << 20));
            assertEquals(
                    1,
                    storage.hints().next(OTHER, partition(1), 10, 1).size(),
                    "one hint is more than the requested bytes");
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertEquals(Map.of(OTHER, 40L, THIRD, 1L), storage.hints().counts());
            for (int partition = 0; partition < Fixture.PARTITIONS; partition++) {
                for (List<Hint> batch = storage.hints().next(OTHER, partition, 3, 1 << 20);
                        !batch.isEmpty();
                        batch = storage.hints().next(OTHER, partition, 3, 1 << 20)) {
                    for (Hint hint : batch) {
                        assertEquals(partition, hint.partition());
                        delivered.add(hint);
                        persistNow(storage, new Mutation.DropHint(hint.partition(), hint.key(), OTHER));
                    }
                }
            }
            assertEquals(40, delivered.size());
            assertEquals(Map.of(THIRD, 1L), storage.hints().counts());
            assertEquals(state(3, "third again"), storage.hints().read(partition(1), key(1)));
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertEquals(Map.of(THIRD, 1L), storage.hints().counts());
        }
    }

    @Test
    void the_size_of_an_owners_hints_is_estimated_in_memory_and_in_the_file() {
        int hints = 60;
        VersionSet state = state(1, "h".repeat(2_000));
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            for (int i = 0; i < hints; i++) {
                persistNow(storage, new Mutation.SetHint(partition(i), key(i), OTHER, state));
            }
            assertHintBytes(storage, hints * 2_000);
            assertEquals(0, storage.hints().bytes(THIRD));
            assertTrue(storage.checkpoint());
            assertHintBytes(storage, hints * 2_000);
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertHintBytes(storage, hints * 2_000);
            for (int i = 0; i < hints; i++) {
                persistNow(storage, new Mutation.DropHint(partition(i), key(i), OTHER));
            }
            assertEquals(0, storage.hints().bytes(OTHER));
        }
    }

    private static void assertHintBytes(NodeStorage storage, long about) {
        long bytes = storage.hints().bytes(OTHER);
        assertTrue(bytes > about / 2 && bytes < about * 2, bytes + " for " + about);
    }

    @Test
    void hints_are_counted_after_a_crash() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        for (int i = 0; i < PARTITIONS; i++) {
            persistNow(storage, new Mutation.SetHint(partition(i), key(i), OTHER, state(1, "h")));
        }
        persistNow(storage, new Mutation.DropHint(partition(0), key(0), OTHER));
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(Map.of(OTHER, PARTITIONS - 1L), again.hints().counts());
        }
    }

    @Test
    void bucket_properties_are_saved_and_replaced() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertNull(storage.loadBuckets());
            storage.saveBuckets(new byte[] {1});
            storage.saveBuckets(new byte[] {2, 3});
        }
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            assertArrayEquals(new byte[] {2, 3}, storage.loadBuckets());
        }
    }

    @Test
    void with_interval_durability_the_log_is_fsynced_soon() throws Exception {
        NodeStorage storage = NodeStorage.open(settings(directory).withDurability(Durability.INTERVAL, 5));
        persistNow(storage, set(1, state(1, "a")));
        org.awaitility.Awaitility.await().until(() -> storage.status().logFsyncs() >= 1);
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(state(1, "a"), read(again, 1));
        }
    }
}
