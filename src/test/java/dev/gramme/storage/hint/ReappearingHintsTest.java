package dev.gramme.storage.hint;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.log.PersistCallback;
import dev.gramme.storage.log.PersistCallback.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A dropped hint counts as gone only when no crash can bring it back. */
class ReappearingHintsTest {
    private static final int P = 1;
    private static final Mutation SET = new Mutation.SetHint(P, key(1), OTHER, state(1, "v"));
    private static final Mutation DROP = new Mutation.DropHint(P, key(1), OTHER);

    @TempDir
    private Path directory;

    private final FaultyDisk disk = new FaultyDisk();

    /** A storage whose disk has a hint, and whose log has refused to drop it. */
    private NodeStorage refused() {
        NodeStorage storage = NodeStorage.open(settings(directory), disk);
        assertEquals(Outcome.DURABLE, persistNow(storage, SET));
        assertTrue(storage.checkpoint());
        disk.free.set(0);
        assertEquals(Outcome.FULL, persistNow(storage, DROP));
        assertEquals(null, storage.hints().read(P, key(1), OTHER));
        disk.free.set(Long.MAX_VALUE);
        await().until(() -> storage.store().isWritable());
        return storage;
    }

    @Test
    void a_hint_whose_drop_was_refused_returns_after_a_crash() {
        NodeStorage storage = refused();
        assertTrue(storage.hints().hasAny(P));
        assertTrue(storage.hints().mayReappear(P));
        assertFalse(storage.hints().hasAny(P + 1));
        storage.crash();

        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertNotNull(again.hints().read(P, key(1), OTHER));
            assertTrue(again.hints().hasAny(P));
            assertFalse(again.hints().mayReappear(P));
        }
    }

    @Test
    void after_a_checkpoint_the_dropped_hint_stays_gone() {
        NodeStorage storage = refused();
        assertTrue(storage.checkpoint());
        assertFalse(storage.hints().hasAny(P));
        storage.crash();

        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertFalse(again.hints().hasAny(P));
        }
    }

    @Test
    void a_hint_whose_replacement_was_refused_may_return() {
        NodeStorage storage = NodeStorage.open(settings(directory), disk);
        persistNow(storage, SET);
        disk.free.set(0);
        VersionSet less = state(2, "w");
        assertEquals(Outcome.FULL, persistNow(storage, new Mutation.SetHint(P, key(1), OTHER, less)));
        assertEquals(less, storage.hints().read(P, key(1), OTHER));

        assertTrue(storage.hints().mayReappear(P));
        storage.crash();
    }

    @Test
    void a_dropped_hint_may_return_until_the_log_has_the_drop() {
        ReappearingHints returning = new ReappearingHints(2);
        PersistCallback callback = returning.follow(List.of(DROP), outcome -> {});
        assertTrue(returning.isPossible(P));

        callback.persisted(Outcome.DURABLE);

        assertFalse(returning.isPossible(P));
        PersistCallback written = returning.follow(List.of(SET), outcome -> {});
        assertFalse(returning.isPossible(P), "a new hint replaces none");
        written.persisted(Outcome.DURABLE);
    }

    @Test
    void a_checkpoint_settles_no_refused_change_while_another_of_the_partition_is_pending() {
        ReappearingHints returning = new ReappearingHints(2);
        PersistCallback queued = returning.follow(List.of(SET), outcome -> {});
        returning.follow(List.of(DROP), outcome -> {}).persisted(Outcome.FULL);

        returning.checkpointed(returning.beforeCheckpoint());
        assertTrue(returning.isPossible(P));

        queued.persisted(Outcome.DURABLE);
        returning.checkpointed(returning.beforeCheckpoint());
        assertFalse(returning.isPossible(P));
        assertFalse(returning.needCheckpoint());
    }

    @Test
    void a_change_refused_during_a_checkpoint_waits_for_the_next_one() {
        ReappearingHints returning = new ReappearingHints(2);
        returning.follow(List.of(DROP), outcome -> {}).persisted(Outcome.FULL);
        var settled = returning.beforeCheckpoint();
        returning.follow(List.of(DROP), outcome -> {}).persisted(Outcome.FULL);

        returning.checkpointed(settled);

        assertTrue(returning.isPossible(P));
    }
}
