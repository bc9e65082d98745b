package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.tools.backup.chain.Chain;
import dev.gramme.tools.backup.chain.ChainCache;
import dev.gramme.tools.backup.chain.DataFiles;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.MemoryLocation;
import java.io.IOException;
import java.nio.LongBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A long chain in S3 costs a backup only a few requests. */
@Tag("slow")
class ChainCacheTest {
    private static final int RUNS = 12;

    private final MemoryLocation store = new MemoryLocation();
    private final Archive archive = new Archive(store, null);
    private FakeBackupNode node;
    private Manifest last;

    @BeforeEach
    void a_long_chain() throws Exception {
        store.clock = InstantSource.offset(store.clock, Duration.ofMinutes(-1));
        node = new FakeBackupNode(1, 10);
        for (int i = 0; i < RUNS; i++) {
            node.put("k" + i);
            last = Archives.backUp(node, archive).manifest();
        }
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Chain continued(Duration later) throws IOException {
        return new PreviousBackup(
                        archive,
                        List.of(last),
                        Instant.parse(last.content().began()).plus(later))
                .of(0)
                .chain();
    }

    @Test
    void the_requests_do_not_grow_with_the_chain_and_a_damaged_cache_is_replaced() throws IOException {
        for (int i = 0; i < 2; i++) {
            store.reads.reset();
            continued(Duration.ZERO).index(bucket -> true, LongBuffer::allocate);
            assertThat(store.reads.sum()).isLessThanOrEqualTo(ChainCache.MAX_MISSES);

            store.flip(ChainCache.FOLDER + "p0000", 100);
            assertThat(continued(Duration.ZERO).names()).hasSize(RUNS);
        }
    }

    @Test
    void the_cache_hides_neither_a_missing_file_nor_a_damaged_table_of_contents() throws IOException {
        List<String> names = continued(Duration.ZERO).names();
        store.delete(DataFiles.FOLDER + names.get(5));
        assertThat(continued(Duration.ZERO).names()).hasSize(5);

        String file = DataFiles.FOLDER + names.get(2);
        store.flip(file, store.find(file).bytes() - 1);
        assertThat(continued(Duration.ofDays(9)).names()).hasSize(2);
    }
}
