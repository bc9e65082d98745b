package dev.gramme.storage.partition.files;

import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins with the salvage of a large file in partition 1, which waits until the test lets it proceed. */
@Tag("slow")
class StateSalvageTest {
    private static final int KEYS = 18;

    @TempDir
    private Path directory;

    private final FaultyDisk disk = new FaultyDisk();
    private final CompletableFuture<Thread> salvage = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayProceed = new CompletableFuture<>();
    private StorageSettings settings;
    private NodeStorage storage;

    private static int number(int index) {
        return 1 + index * Fixture.PARTITIONS;
    }

    private static VersionSet value(int index) {
        return state(new Dot(1, 1 + index), Fixture.randomBytes(new Random(index), 1 << 20));
    }

    @BeforeEach
    void findDamage() throws IOException {
        settings = Fixture.segments(Fixture.settings(directory), 16 << 20, 0);
        storage = NodeStorage.open(settings, disk);
        Fixture.markAllComplete(storage);
        for (int index = 0; index < KEYS; index++) {
            persistNow(storage, set(number(index), value(index)));
        }
        assertThat(storage.checkpoint()).isTrue();
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("partitions/0001.mv").toFile(), "rw")) {
            file.seek(500_000);
            file.writeLong(0);
        }
        disk.opening = name -> {
            if (name.contains(".salvaged")) {
                salvage.complete(Thread.currentThread());
                Fixture.await(mayProceed);
            }
            return null;
        };
        assertThatThrownBy(this::keysLeft).isInstanceOf(StoreBrokenException.class);
        Fixture.await(salvage);
    }

    @AfterEach
    void close() {
        mayProceed.complete(true);
        storage.close();
    }

    private int keysLeft() {
        return Fixture.scan(storage, 1, 1 << 20).size();
    }

    private void finishSalvage() {
        mayProceed.complete(true);
        until(() -> !salvage.join().isAlive());
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(1)).until(condition);
    }

    @Test
    void neither_readers_nor_checkpoints_wait_for_it_and_it_keeps_all_intact_and_new_states() {
        assertThatThrownBy(() -> read(storage, 1)).hasMessageContaining("being salvaged");
        assertThat(storage.status().unavailableFiles())
                .singleElement()
                .asString()
                .contains("Wait for the salvage");
        persistNow(storage, set(number(KEYS), state(99, "new")), set(2, state(100, "other")));
        assertThat(storage.checkpoint()).isFalse();
        assertThat(Fixture.partitionFiles(storage).known().has(2)).isTrue();
        assertThat(Fixture.reservedForRewrites(storage)).isGreaterThan((KEYS - 1L) << 20);

        finishSalvage();

        assertThat(storage.checkpoint()).isTrue();
        assertThat(keysLeft()).as("one lost, one new").isEqualTo(KEYS);
        assertThat(read(storage, number(KEYS))).isEqualTo(state(99, "new"));
        assertThat(Fixture.incomplete(storage)).containsExactly(1);
        assertThat(storage.status().damage()).hasSize(1);
        assertThat(Fixture.reservedForRewrites(storage)).isZero();
        assertThat(storage.status().unavailableFiles()).isEmpty();
    }

    @Test
    void a_partition_that_is_dropped_meanwhile_does_not_come_back() throws IOException {
        persistNow(storage, new Mutation.DropPartition(1));
        persistNow(storage, set(1, state(99, "new")));
        assertThat(storage.checkpoint()).isTrue();

        finishSalvage();

        assertThat(keysLeft()).isEqualTo(1);
        assertThat(Fixture.files(directory.resolve("partitions"), ".new")).isEmpty();
        assertThat(storage.status().unavailableFiles()).isEmpty();
    }

    @Test
    void a_shutdown_cancels_it_and_the_next_boot_starts_over() {
        Thread closing = Thread.ofPlatform().start(storage::close);
        until(() -> Stream.of(closing.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(SalvageQueue.class.getName())));
        finishSalvage();
        until(() -> !closing.isAlive());

        storage = NodeStorage.open(settings, disk);

        assertThatThrownBy(this::keysLeft).isInstanceOf(StoreBrokenException.class);
        until(() -> !Fixture.partitionFiles(storage).quarantine().isSalvaging(1));
        assertThat(keysLeft()).isEqualTo(KEYS - 1);
    }
}
