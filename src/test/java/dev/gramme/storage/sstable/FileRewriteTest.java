package dev.gramme.storage.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Dot;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.file.StorageContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileRewriteTest {
    private static Batch batchOf(String name, int valueBytes) {
        Batch batch = new Batch();
        batch.put(
                StateKeys.of(Key.of("b", name)),
                MemtableEntry.of(Fixture.state(new Dot(1, 1), Fixture.randomBytes(new Random(1), valueBytes))));
        return batch;
    }

    @Test
    void the_round_under_the_lock_leaves_a_due_merge_for_later(@TempDir Path directory) throws IOException {
        try (NodeStorage storage = Fixture.openOnePartition(directory.resolve("node"))) {
            StorageContext context = Fixture.partitionFiles(storage).context();
            try (FileRewrite original = new FileRewrite(directory.resolve("original"), context);
                    FileRewrite rewrite = new FileRewrite(directory.resolve("copy"), context)) {
                for (int sstable = 0; sstable < MergePolicy.TIER_SSTABLES; sstable++) {
                    rewrite.file().flush(batchOf("received-" + sstable, 10));
                }
                original.file().flush(batchOf("late", 2_200_000));

                try (Snapshot late = original.file().snapshot()) {
                    rewrite.catchUpWithoutMerges(late);
                }

                assertThat(rewrite.file().fullTier().sstables()).isEqualTo(MergePolicy.TIER_SSTABLES + 1);
            }
        }
    }
}
