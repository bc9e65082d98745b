package dev.gramme.storage;

import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.storage.log.PersistCallback.Outcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A purge removes the named keys, each only if its state has not changed, and raises the partition's purged fence. */
class PurgeMutationTest {
    @TempDir
    private Path directory;

    /** An event between two steps of a test. */
    private enum Stop {
        NONE,
        CHECKPOINT,
        CRASH,
        CHECKPOINT_AND_CRASH,
        CLOSE
    }

    private NodeStorage after(Stop stop, NodeStorage storage) {
        switch (stop) {
            case NONE -> {
                return storage;
            }
            case CHECKPOINT -> {
                assertTrue(storage.checkpoint());
                return storage;
            }
            case CRASH -> storage.crash();
            case CHECKPOINT_AND_CRASH -> {
                assertTrue(storage.checkpoint());
                storage.crash();
            }
            case CLOSE -> storage.close();
        }
        return NodeStorage.open(settings(directory));
    }

    private static Mutation purge(int partition, PurgeFence purgedFence, KeyDigest... keys) {
        return new Mutation.Purge(partition, purgedFence, List.of(keys));
    }

    private static String name(int number) {
        return key(number).name().text();
    }

    private static KeyDigest named(int number, VersionSet state) {
        return new KeyDigest(key(number), StateDigest.of(state));
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void purged_keys_stay_gone_and_the_fence_stays(Stop stop) {
        int p = partition(1);
        NodeStorage storage = NodeStorage.open(settings(directory));
        for (int number = 1; number < 50; number += Fixture.PARTITIONS) {
            persistNow(storage, set(number, state(number, "v" + number)));
        }
        storage = after(stop, storage);
        List<KeyDigest> keys = new ArrayList<>();
        for (int number = 1; number < 30; number += Fixture.PARTITIONS) {
            keys.add(named(number, state(number, "v" + number)));
        }
        assertEquals(Outcome.DURABLE, persistNow(storage, new Mutation.Purge(p, PurgeFence.of(3), keys)));
        for (Stop next : List.of(Stop.NONE, stop, Stop.CLOSE, Stop.CRASH)) {
            storage = after(next, storage);
            assertEquals(VersionSet.EMPTY, read(storage, 1));
            assertEquals(VersionSet.EMPTY, read(storage, 25));
            assertEquals(state(33, "v33"), read(storage, 33));
            assertEquals(
                    Set.of(name(33), name(41), name(49)),
                    Fixture.scan(storage, p, 1).keySet());
            assertEquals(PurgeFence.of(3), storage.store().purgedFence(p));
            assertEquals(PurgeFence.NONE, storage.store().purgedFence(p + 1));
        }
        storage.close();
    }

    @Test
    void a_key_that_has_changed_is_not_purged() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            persistNow(storage, set(1, state(1, "was")), set(9, state(2, "gone")));
            assertTrue(storage.checkpoint());
            persistNow(storage, set(1, state(3, "is")));
            persistNow(
                    storage,
                    purge(partition(1), PurgeFence.of(1), named(1, state(1, "was")), named(9, state(2, "gone"))));
            assertEquals(state(3, "is"), read(storage, 1));
            assertEquals(VersionSet.EMPTY, read(storage, 9));
        }
    }

    @Test
    void a_purged_key_can_be_written_again() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        persistNow(storage, set(1, state(1, "first")));
        assertTrue(storage.checkpoint());
        persistNow(storage, purge(partition(1), PurgeFence.of(1), named(1, state(1, "first"))));
        persistNow(storage, set(1, state(2, "again")));
        assertEquals(state(2, "again"), read(storage, 1));
        storage.crash();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(state(2, "again"), read(again, 1));
        }
    }

    @Test
    void only_dropping_the_partition_resets_the_fence() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        persistNow(storage, purge(1, PurgeFence.of(5)));
        persistNow(storage, purge(1, PurgeFence.of(4)));
        assertEquals(PurgeFence.of(5), storage.store().purgedFence(1));
        assertTrue(storage.checkpoint());
        persistNow(storage, new Mutation.DropPartition(1));
        assertEquals(PurgeFence.NONE, storage.store().purgedFence(1));
        storage.crash();
        storage = NodeStorage.open(settings(directory));
        assertEquals(PurgeFence.NONE, storage.store().purgedFence(1));
        persistNow(storage, purge(1, PurgeFence.of(2)));
        storage.close();
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(PurgeFence.of(2), again.store().purgedFence(1));
        }
    }

    @Test
    void the_fence_of_a_purge_without_keys_survives_a_crash_during_a_quarantine() {
        NodeStorage storage = NodeStorage.open(settings(directory));
        assertTrue(storage.checkpoint());
        persistNow(storage, purge(1, PurgeFence.of(5)), set(2, state(1, "in the only chosen partition")));
        assertTrue(Fixture.partialCheckpoint(storage));
        persistNow(storage, new Mutation.QuarantinePartition(1));
        // A merge does this, before a checkpoint has carried out the quarantine.
        Fixture.partitionFiles(storage).context().checkpointed().write();
        try (NodeStorage recovered = after(Stop.CRASH, storage)) {
            assertEquals(PurgeFence.of(5), recovered.store().purgedFence(1));
        }
    }
}
