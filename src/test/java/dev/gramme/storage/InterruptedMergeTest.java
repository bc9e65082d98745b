package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.partition.files.PartitionCompaction;
import dev.gramme.storage.sstable.MergePolicy;
import dev.gramme.storage.sstable.PartitionFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults between the pieces of flushes, merges and rewrites lose nothing, and bring nothing back. */
@Tag("slow")
class InterruptedMergeTest {
    private static final int KEYS = 240;

    @TempDir
    private Path directory;

    enum Work {
        FLUSH,
        MERGE,
        REWRITE
    }

    /** Makes a full tier of SSTables and a memtable, each of several pieces, which overwrite and purge older keys. */
    private ModelledStorage filled() {
        ModelledStorage node = new ModelledStorage(directory, 1, 1 << 20);
        for (int sstable = 0; sstable < MergePolicy.TIER_SSTABLES; sstable++) {
            write(node, 50);
            node.flush();
        }
        write(node, 200);
        node.sync();
        return node;
    }

    private static void write(ModelledStorage node, int count) {
        for (int i = 0; i < count; i++) {
            Key key = ModelledStorage.key(node.random.nextInt(KEYS));
            if (i % 10 == 0) {
                node.purge(key);
            } else {
                node.put(key, node.noise(i % 10 == 1 ? 20_000 : 14_000));
            }
        }
    }

    private static boolean succeeds(Work work, ModelledStorage node) {
        try {
            if (work == Work.FLUSH) {
                return node.storage.checkpoint();
            }
            node.merge(work == Work.REWRITE, () -> {});
            return true;
        } catch (IOException | RuntimeException failure) {
            assertThat(node.disk.left.get() < 0 || node.disk.free.get() == 0)
                    .as("%s", failure)
                    .isTrue();
            return false;
        }
    }

    @ParameterizedTest
    @EnumSource
    void the_power_may_fail_at_any_write_or_fsync(Work work) throws IOException {
        try (ModelledStorage node = filled()) {
            int operations = 0;
            for (boolean isDone = false; !isDone; operations++) {
                node.disk.left.set(operations);
                isDone = succeeds(work, node);
                node.failPower();
                node.check();
            }
            assertThat(operations).isGreaterThan(5);
            assertThat(node.scrub()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void the_disk_may_fill_at_any_piece_and_unfinished_sstables_are_removed(Work work) throws IOException {
        try (ModelledStorage node = filled()) {
            int attempts = 0;
            for (boolean isDone = false; !isDone; attempts++) {
                node.disk.free.set(attempts * 400_000L);
                isDone = succeeds(work, node);
                node.disk.free.set(Long.MAX_VALUE);
                node.storage.engine.stores.context().checkpointed().write();
                node.check();
            }
            assertThat(attempts).isGreaterThan(3);
            assertThat(node.storage.status().logFailure()).isEmpty();
            assertThat(Fixture.files(node.file().getParent(), "")).containsExactly(node.file());
            try (ReadOnlyStoreFile bytes = ReadOnlyStoreFile.open(
                    node.file(), Fixture.partitionFiles(node.storage).known().fileVersion(0))) {
                PartitionFile file = PartitionFile.openReadOnly(node.file(), bytes, 1);
                assertThat(file.mapNames())
                        .filteredOn(name -> name.startsWith("run-"))
                        .hasSize(file.shape().sstables());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void flushes_reads_and_scrubs_continue_during_a_merge(boolean isRewrite) throws IOException {
        try (ModelledStorage node = filled()) {
            node.flush();
            AtomicInteger pauses = new AtomicInteger();
            node.merge(isRewrite, () -> {
                write(node, 20);
                node.flush();
                node.check();
                assertThat(node.scrub()).isZero();
                pauses.incrementAndGet();
            });
            assertThat(pauses).hasValueGreaterThan(1);
            node.check();
            node.failPower();
            node.check();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_partition_that_is_dropped_during_a_merge_does_not_come_back(boolean isRewrite) throws IOException {
        try (ModelledStorage node = filled()) {
            node.merge(isRewrite, () -> {
                Fixture.persistNow(node.storage, new Mutation.DropPartition(0));
                node.model.clear();
                node.put(ModelledStorage.key(1), node.noise(10));
                node.flush();
            });
            assertThat(node.model).hasSize(1);
            node.check();
            node.failPower();
            node.check();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sstables_that_are_flushed_during_a_long_merge_are_merged_meanwhile(boolean isRewrite) throws IOException {
        try (ModelledStorage node = filled()) {
            PartitionCompaction compaction =
                    Fixture.partitionFiles(node.storage).compaction();
            AtomicInteger steps = new AtomicInteger();
            node.merge(isRewrite, () -> {
                assertThat(compaction.waitingSstables(Long.MAX_VALUE, any -> true))
                        .isZero();
                if (steps.incrementAndGet() > 3) {
                    return;
                }
                for (int sstable = 0; sstable < MergePolicy.TIER_SSTABLES; sstable++) {
                    write(node, 12);
                    node.flush();
                }
                while (compaction.nextTier(Long.MAX_VALUE, any -> true) != null) {
                    assertDoesNotThrow(() -> compaction.mergeTier(0, bytes -> true));
                }
            });
            assertThat(steps).hasValueGreaterThan(1);
            assertThat(node.storage.fileStatus().sstables()).isLessThan(2 * MergePolicy.TIER_SSTABLES);
            node.check();
            assertThat(node.scrub()).isZero();
            node.failPower();
            node.check();
        }
    }

    /** The writer overwrites large values as fast as the rewrite advances, unless it is held back. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void flushes_wait_only_for_the_last_megabytes_of_a_copy(int megabytes) throws IOException {
        try (ModelledStorage node = new ModelledStorage(directory, 1, 1 << 20)) {
            AtomicInteger next = new AtomicInteger();
            IntConsumer writer = count -> {
                for (int i = 0; i < count; i++) {
                    node.put(ModelledStorage.key(next.getAndIncrement() % (4 * megabytes)), node.noise(256 << 10));
                }
                node.flush();
            };
            writer.accept(4 * megabytes);
            PartitionCompaction compaction =
                    Fixture.partitionFiles(node.storage).compaction();
            AtomicLong beforeLastRound = new AtomicLong();
            node.merge(true, () -> {
                writer.accept((int) (4 * (1 - compaction.runningRewrite().throttle())));
                beforeLastRound.set(node.fileBytesWritten());
            });

            assertThat(node.fileBytesWritten() - beforeLastRound.get()).isLessThan(5 << 20);
            node.check();
            node.merge(true, () -> {});
            assertThat(Files.size(node.file())).as("without replaced values").isLessThan((megabytes << 20) * 11L / 10);
        }
    }

    @Test
    void a_failed_fsync_in_a_merge_stops_the_node() throws IOException {
        try (ModelledStorage node = filled()) {
            node.disk.storesFail = true;
            assertThrows(RuntimeException.class, () -> node.merge(false, () -> {}));
            assertThat(node.storage.status().logFailure()).contains("0000.mv");
            node.failPower();
            node.check();
        }
    }
}
