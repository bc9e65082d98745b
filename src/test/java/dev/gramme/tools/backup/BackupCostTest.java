package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.backup.chain.ChainPolicy;
import dev.gramme.tools.backup.chain.BlockReader;
import dev.gramme.tools.backup.chain.Chain;
import dev.gramme.tools.backup.source.BackupSource;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.MemoryLocation;
import java.io.Closeable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the bytes that backups store and read. */
@Tag("slow")
class BackupCostTest {
    private final MemoryLocation store = new MemoryLocation();
    private final Archive archive = new Archive(store, null);
    private final Random random = new Random(1);

    private void write(FakeBackupNode node, String bucket, IntStream keys) {
        keys.forEach(i -> node.putRandom(Key.of(bucket, "key-" + i), random));
    }

    /** Runs from one full copy up to and including the next. {@code -Dkeys} and {@code -Dchanged} set the sizes. */
    @Test
    void a_long_schedule_stores_at_most_three_times_its_changes_in_bounded_chains() throws Exception {
        int keys = Integer.getInteger("keys", 1_000);
        int changed = Integer.getInteger("changed", 15);
        try (FakeBackupNode node = new FakeBackupNode(1, 100)) {
            write(node, "b", IntStream.range(0, keys));
            Manifest first = Archives.backUp(node, archive).manifest();
            PreviousBackup previous = new PreviousBackup(archive, List.of(first), first.ended());
            List<BackupSource> owner = List.of(new BackupSource(node.client(), new LongAdder()));
            store.bytesWritten.reset();
            double changedBytes = 0;
            BackupManifest.File last;
            do {
                write(node, "b", random.ints(0, keys).distinct().limit(changed));
                changedBytes += (double) first.bytes() * changed / keys;
                last = new PartitionBackup(
                                0,
                                1,
                                archive,
                                previous,
                                FakeRings.survey(owner),
                                new Semaphore(1),
                                Long.MAX_VALUE,
                                () -> false)
                        .run()
                        .file();
                assertThat(last.bytes()).isLessThan(4 * first.bytes());
                assertThat(Chain.open(new BlockReader(archive), last).names())
                        .hasSizeLessThanOrEqualTo(ChainPolicy.MAX_FILES);
            } while (last.file().endsWith(".inc"));
            System.out.println("bytes stored for each changed byte: " + store.bytesWritten.sum() / changedBytes);
            assertThat(store.bytesWritten.sum() / changedBytes).isLessThan(3);
        }
    }

    @Test
    void of_a_large_partition_only_the_changed_states_are_fetched() throws Exception {
        try (FakeBackupNode node = new FakeBackupNode(1, 1_000)) {
            write(node, "b", IntStream.range(0, 2_500));
            Archives.backUp(node, archive);
            for (int changed : List.of(250, 2_000)) {
                node.statesSent.reset();
                write(node, "b", IntStream.range(0, changed));
                node.forget("key-" + changed);
                Archives.backUp(node, archive);
                assertThat(node.statesSent.sum()).isEqualTo(changed == 250 ? changed : node.states.size());
                assertThat(Archives.states(Archives.last(archive))).isEqualTo(node.states);
            }
        }
    }

    @Test
    void the_passes_of_a_restore_download_one_bucket_once() throws Exception {
        try (FakeBackupNode node = new FakeBackupNode(2, 100)) {
            write(node, "large", IntStream.range(0, 3_800));
            write(node, "small", IntStream.range(0, 200));
            long bucketBytes = Archives.backUp(node, archive).newBytes() / 20;
            StoredBackup backup = new BackupChoice(archive).named(null);
            try (Closeable cache = backup.cacheDownloads()) {
                backup.verify(new RestoreScope("small", null, List.of(), null, 0), false);
                assertThat(Archives.states(backup)).hasSize(200).isEqualTo(Archives.states(backup));
            }
            assertThat(store.bytesRead.sum()).isLessThan(bucketBytes * 5 / 4);
        }
    }

    @Test
    void an_interrupted_backup_continues() throws Exception {
        try (FakeBackupNode node = new FakeBackupNode(1, 100)) {
            node.put("key");
            // The lock, the file and its summary.
            store.changesLeft.set(3);
            assertThatThrownBy(() -> Archives.backUp(node, archive)).hasMessageContaining("killed");
            store.changesLeft.set(Integer.MAX_VALUE);
            store.clock = InstantSource.offset(store.clock, Duration.ofMinutes(1));
            assertThat(Archives.backUp(node, archive).newBytes()).isZero();
            assertThat(Archives.states(Archives.last(archive))).isEqualTo(node.states);
        }
    }
}
