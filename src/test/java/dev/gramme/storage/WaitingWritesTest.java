package dev.gramme.storage;

import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.persistWaiting;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers see a write that waits for room in the log. Nothing on the disk may rely on it until the log has it. */
class WaitingWritesTest {
    private static final int P = 1;
    private static final VersionSet OLD = state(1, "old");
    private static final VersionSet NEW = state(2, "new");

    private final FaultyDisk disk = new FaultyDisk();

    @TempDir
    private Path directory;

    private StorageSettings settings;
    private NodeStorage storage;

    enum Checkpointed {
        ALL_FILES,
        OTHER_FILES,
        ALL_AVAILABLE_FILES
    }

    @BeforeEach
    void open() {
        settings = Fixture.segments(Fixture.settings(directory), 1 << 20, 1 << 20);
        storage = NodeStorage.open(settings, disk);
    }

    @AfterEach
    void stop() {
        storage.close();
    }

    @ParameterizedTest
    @EnumSource
    void a_rebuilt_partition_is_complete_after_a_crash_only_if_its_file_was_written(Checkpointed checkpointed) {
        persistNow(storage, set(P, OLD), set(2, state(2, Fixture.noise(1, 20_000))));
        Fixture.markAllComplete(storage);
        disk.opening = name -> checkpointed == Checkpointed.ALL_AVAILABLE_FILES && name.startsWith("0001")
                ? new AccessDeniedException(name)
                : null;

        boolean isWritten =
                checkpointed == Checkpointed.OTHER_FILES ? Fixture.partialCheckpoint(storage) : storage.checkpoint();
        crash();

        assertThat(read(storage, P)).isEqualTo(OLD);
        assertThat(isWritten).isEqualTo(checkpointed != Checkpointed.ALL_AVAILABLE_FILES);
        assertThat(Fixture.incomplete(storage).contains(P)).isEqualTo(checkpointed != Checkpointed.ALL_FILES);
    }

    @Test
    void a_checkpoint_saves_nothing_that_the_log_lacks() {
        persistNow(storage, set(1, OLD), set(2, OLD), set(3, OLD));
        denyLog();

        persistWaiting(storage, new Mutation.DropPartition(1), new Mutation.QuarantinePartition(2));
        persistWaiting(storage, set(3, NEW), new Mutation.PromiseFence(P, PurgeFence.of(9)));
        assertThat(storage.checkpoint()).isFalse();
        crash();

        assertThat(List.of(read(storage, 1), read(storage, 2), read(storage, 3)))
                .containsOnly(OLD);
        assertThat(storage.store().promisedFence(P)).isEqualTo(PurgeFence.NONE);
    }

    @Test
    void a_rewrite_saves_nothing_that_the_log_lacks() {
        Fixture.mergeManually(storage);
        for (int counter = 1; counter <= 3; counter++) {
            persistNow(storage, set(P, state(counter, Fixture.noise(counter, 50_000))));
            assertThat(storage.checkpoint()).isTrue();
        }
        persistNow(storage, set(P, OLD));
        denyLog();

        persistWaiting(storage, set(P, NEW));
        assertThat(storage.checkpoint()).isFalse();
        Throwable failure = catchThrowable(() -> Fixture.compact(storage));
        crash();

        assertThat(read(storage, P)).isEqualTo(OLD);
        assertThat(failure).matches(Disk::isFull);
    }

    /** The old file goes although the checkpoint file still names it, because that frees space. */
    @Test
    void a_dropped_partition_gets_no_new_file_that_a_start_would_take_for_the_old_one() {
        Fixture.markAllComplete(storage);
        persistNow(storage, set(P, OLD));
        assertThat(storage.checkpoint()).isTrue();
        // The replay of this purge looks for the file before it comes to the drop.
        persistNow(storage, new Mutation.Purge(P, PurgeFence.NONE, List.of(new KeyDigest(Fixture.key(P), 1))));
        persistNow(storage, new Mutation.DropPartition(P), set(P, NEW));
        denyLog();

        assertThat(storage.checkpoint()).isFalse();

        assertThat(directory.resolve("partitions/0001.mv")).doesNotExist();
        crash();
        assertThat(read(storage, P)).isEqualTo(NEW);
        assertThat(storage.status().damage()).isEmpty();
    }

    /** A quarantine first flushes what it hides, and so needs the file that the checkpoint file still names. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_file_that_was_removed_on_a_full_disk_is_not_missed_by_a_quarantine_after_a_crash(boolean wasDeleted) {
        Fixture.markAllComplete(storage);
        persistNow(storage, set(P, OLD));
        assertThat(storage.checkpoint()).isTrue();
        persistNow(storage, wasDeleted ? new Mutation.DropPartition(P) : new Mutation.QuarantinePartition(P));
        denyLog();
        assertThat(storage.checkpoint()).isFalse();
        assertThat(directory.resolve("partitions/0001.mv")).doesNotExist();
        crash();

        persistNow(storage, set(P, NEW), new Mutation.QuarantinePartition(P));
        assertThat(storage.checkpoint()).isTrue();

        assertThat(storage.status().damage()).isEmpty();
        assertThat(Fixture.incomplete(storage)).isEmpty();
        assertThat(read(storage, P)).isEqualTo(VersionSet.EMPTY);
    }

    @Test
    void a_shutdown_with_waiting_writes_is_a_crash() {
        persistNow(storage, set(P, OLD));
        denyLog();
        var outcome = persistWaiting(storage, set(P, NEW));

        storage.close();
        disk.creating = () -> null;
        open();

        assertThat(outcome).isCompletedWithValue(Outcome.BROKEN);
        assertThat(storage.status().keepsActors()).isFalse();
        assertThat(read(storage, P)).isEqualTo(OLD);
    }

    /** The last checkpoint comes after the log has closed, so it can't log the file's changes again. */
    @Test
    void a_shutdown_keeps_the_segments_that_an_unavailable_file_needs() {
        storage.engine.checkpointer.stop();
        disk.opening = name -> name.startsWith("0001") ? new AccessDeniedException(name) : null;
        persistNow(storage, set(P, OLD));
        for (int counter = 1; counter <= 12; counter++) {
            persistNow(storage, set(2, state(counter, Fixture.noise(counter, 300_000))));
        }

        storage.close();
        disk.opening = name -> null;
        open();

        assertThat(read(storage, P)).isEqualTo(OLD);
    }

    @Test
    void a_small_backlog_is_written_into_the_room_that_a_full_log_keeps() {
        reopenWithReserve();
        disk.free.set(settings.logFloorBytes() - 1);

        assertThat(persistNow(storage, set(P, NEW))).isEqualTo(Outcome.DURABLE);
        assertThat(storage.store().takesDeletes()).isFalse();
    }

    @Test
    void a_node_waits_without_room_but_stops_if_only_its_backlog_keeps_it_from_deleting() {
        reopenWithReserve();
        long floorBytes = settings.logFloorBytes();
        disk.free.set(0);
        var outcome = persistWaiting(storage, set(P, state(1, Fixture.noise(1, (int) (2 * floorBytes)))));
        retryOften();
        assertThat(storage.status().logFailure()).isEmpty();

        disk.free.set(4 * floorBytes);
        retryOften();

        assertThat(storage.status().logFailure()).contains("no room for deletes");
        assertThat(Fixture.await(outcome)).isEqualTo(Outcome.BROKEN);
    }

    private void retryOften() {
        for (int i = 0; i < 200; i++) {
            assertThat(Fixture.fsyncLog(storage)).isFalse();
        }
    }

    private void reopenWithReserve() {
        storage.close();
        settings = Fixture.withReserve(settings, 1 << 20);
        storage = NodeStorage.open(settings, disk);
        // Neither a checkpoint nor the ballast may take the room that the test leaves.
        storage.engine.checkpointer.stop();
        storage.engine.space.stop();
    }

    /** The log can't begin its next segment, while the data files have room. */
    private void denyLog() {
        disk.creating = () -> new IOException("No space left on device");
        // The first may move on to a segment that was prepared before.
        for (int i = 0; i < 2; i++) {
            assertThat(catchThrowable(storage.engine.log::roll)).isNull();
            Fixture.persist(storage, new Mutation.Barrier(0));
            Fixture.fsyncLog(storage);
        }
    }

    private void crash() {
        storage.crash();
        disk.opening = name -> null;
        disk.creating = () -> null;
        open();
    }
}
