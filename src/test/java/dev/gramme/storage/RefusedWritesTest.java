package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.log.PersistCallback;
import dev.gramme.storage.partition.StateUpdater;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The log has refused a write, which readers see all the same. After a crash, nothing may rely on it. */
class RefusedWritesTest {
    private static final int P = 1;
    private static final VersionSet REBUILT = Fixture.state(1, "rebuilt");

    private final FaultyDisk disk = new FaultyDisk();

    @TempDir
    private Path directory;

    private NodeStorage storage;

    enum Checkpointed {
        ALL_FILES,
        OTHER_FILES,
        ALL_AVAILABLE_FILES
    }

    @BeforeEach
    void open() {
        storage = NodeStorage.open(Fixture.segments(Fixture.settings(directory), 1 << 20, 1 << 20), disk);
    }

    @AfterEach
    void stop() {
        storage.close();
    }

    @ParameterizedTest
    @EnumSource
    void a_rebuilt_partition_is_complete_after_a_crash_only_if_its_file_was_written(Checkpointed checkpointed) {
        Fixture.persistNow(storage, Fixture.set(P + Fixture.PARTITIONS, REBUILT));
        refuse(Fixture.set(P, REBUILT));
        Fixture.persistNow(storage, Fixture.set(2, Fixture.state(2, Fixture.noise(1, 20_000))));
        Fixture.markAllComplete(storage);
        disk.opening = name -> checkpointed == Checkpointed.ALL_AVAILABLE_FILES && name.startsWith("0001")
                ? new AccessDeniedException(name)
                : null;

        boolean isWritten =
                checkpointed == Checkpointed.OTHER_FILES ? Fixture.partialCheckpoint(storage) : storage.checkpoint();
        crash();

        assertThat(Fixture.read(storage, P + Fixture.PARTITIONS))
                .as("the acknowledged write")
                .isEqualTo(REBUILT);
        assertThat(isWritten).isEqualTo(checkpointed != Checkpointed.ALL_AVAILABLE_FILES);
        assertThat(Fixture.read(storage, P))
                .isEqualTo(checkpointed == Checkpointed.ALL_FILES ? REBUILT : VersionSet.EMPTY);
        assertThat(Fixture.incomplete(storage).contains(P)).isEqualTo(checkpointed != Checkpointed.ALL_FILES);
    }

    @Test
    void a_checkpoint_does_not_save_a_refused_promise() {
        refuse(new Mutation.PromiseFence(P, PurgeFence.of(9)));

        assertThat(storage.checkpoint()).isTrue();
        crash();

        assertThat(storage.store().promisedFence(P)).isEqualTo(PurgeFence.NONE);
    }

    @Test
    void a_checkpoint_does_not_carry_out_a_refused_drop_or_quarantine() {
        Fixture.persistNow(storage, Fixture.set(1, REBUILT), Fixture.set(2, REBUILT));

        refuse(new Mutation.DropPartition(1), new Mutation.QuarantinePartition(2));
        assertThat(storage.checkpoint()).isTrue();
        crash();

        assertThat(List.of(Fixture.read(storage, 1), Fixture.read(storage, 2))).containsOnly(REBUILT);
    }

    @Test
    void a_checkpoint_keeps_the_log_of_a_partition_whose_drop_is_refused_only_afterwards() {
        Fixture.markAllComplete(storage);
        Fixture.persistNow(storage, Fixture.set(P, REBUILT));
        StateUpdater updater = storage.engine.stores.states().updater();
        var drop = updater.drop(P);

        boolean isWritten = storage.checkpoint();
        updater.resolve(P, drop, false);
        crash();

        assertThat(Fixture.read(storage, P)).as("the acknowledged write").isEqualTo(REBUILT);
        assertThat(isWritten).isFalse();
    }

    private void refuse(Mutation... mutations) {
        disk.free.set(0);
        assertThat(Fixture.persistNow(storage, mutations)).isEqualTo(PersistCallback.Outcome.FULL);
        disk.free.set(Long.MAX_VALUE);
        Awaitility.await().pollInterval(Duration.ofMillis(5)).until(storage.store()::isWritable);
    }

    private void crash() {
        storage.crash();
        disk.opening = name -> null;
        open();
    }
}
