package dev.gramme.storage.file;

import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.VersionSet;
import dev.gramme.storage.settings.StorageMemory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class StorageMemoryTest {
    private static final long MEGABYTE = 1 << 20;
    private static final int STORES = 32;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(longs = {128, 256, 384, 768, 2_048, 6_144, 65_536})
    void all_shares_are_half_of_the_heap_and_the_log_pauses_before_writes_are_refused(long megabytes) {
        long heap = megabytes * MEGABYTE;
        StorageMemory memory = StorageMemory.ofHeap(heap);
        long all = memory.stateCacheBytes() + memory.openFileBytes() + memory.unflushedBytes() + memory.queuedBytes();
        assertTrue(all <= heap / 2, () -> memory.toString());
        long crowded = 4 * StorageMemory.segmentBytes(heap);
        assertTrue(crowded < memory.unflushedBytes(), () -> memory + ", and the log pauses at " + crowded);
    }

    @Test
    void a_larger_heap_is_used() {
        StorageMemory small = StorageMemory.ofHeap(256 * MEGABYTE);
        StorageMemory large = StorageMemory.ofHeap(4_096 * MEGABYTE);
        assertEquals(16 * small.stateCacheBytes(), large.stateCacheBytes());
        assertEquals(16 * small.unflushedBytes(), large.unflushedBytes());
        assertTrue(small.queuedBytes() < large.queuedBytes());
        assertEquals(8 * MEGABYTE, StorageMemory.segmentBytes(256 * MEGABYTE));
        assertEquals(32 * MEGABYTE, StorageMemory.segmentBytes(4_096 * MEGABYTE));
    }

    @Test
    void an_open_file_keeps_neither_a_buffer_nor_its_large_state_in_memory() {
        WriteBuffers buffers = new WriteBuffers();
        VersionSet big = state(1, "x".repeat(512 << 10));
        List<StateFile> open = new ArrayList<>();
        long before = usedBytes();
        for (int i = 0; i < STORES; i++) {
            Path file = directory.resolve(i + ".mv");
            StateFile store =
                    StateFile.open(file, file.toString(), StateFile.FileVersion.UNKNOWN, 0, "states", buffers);
            open.add(store);
            store.put(StateKeys.of(key(i)), MemtableEntry.of(big));
            store.commit();
        }
        long kept = usedBytes() - before;
        assertEquals(big, open.get(STORES - 1).read(StateKeys.of(key(STORES - 1))));
        open.forEach(StateFile::abandon);
        assertTrue(kept < 8 * MEGABYTE, () -> STORES + " open files keep " + kept + " bytes");
    }

    @Test
    void a_page_of_a_file_without_cache_holds_at_most_one_large_state() {
        WriteBuffers buffers = new WriteBuffers();
        Path file = directory.resolve("many.mv");
        StateFile store = StateFile.open(file, file.toString(), StateFile.FileVersion.UNKNOWN, 0, "states", buffers);
        long before = usedBytes();
        for (int i = 0; i < STORES; i++) {
            store.put(StateKeys.of(key(i)), MemtableEntry.of(state(i + 1, "x".repeat(512 << 10))));
            store.commit();
        }
        long kept = usedBytes() - before;
        store.abandon();
        assertTrue(kept < 6 * MEGABYTE, () -> "one file keeps " + kept + " bytes");
    }

    private static long usedBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
