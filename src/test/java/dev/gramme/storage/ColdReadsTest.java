package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.replica.LargeStateException;
import dev.gramme.protocol.replica.ReplicaStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the disk reads of gets and of pages of records. */
@Tag("slow")
class ColdReadsTest {
    private static final long PAST = ModelledStorage.NOW - 1;
    private static final long LATER = ModelledStorage.NOW + 1_000;
    private static final long MUCH_LATER = ModelledStorage.NOW + 2_000;

    @TempDir
    private Path directory;

    private ModelledStorage node;

    @BeforeEach
    void open() {
        node = new ModelledStorage(directory, 1, 1 << 20);
    }

    @AfterEach
    void close() {
        node.close();
    }

    /** It has the bytes that end a key in the index, and may be the beginning of other parents. */
    private static Bytes parent(int number) {
        return Bytes.utf8("p\0\1" + number);
    }

    private static Key record(int parent, String sort) {
        return Key.of("b", new FullName(parent(parent), Bytes.utf8(sort)), 1);
    }

    private List<KeyPage.ListedKey> page(int parent, boolean withStates) {
        KeyRange range = KeyRange.ofRecords("b", parent(parent), Bytes.EMPTY, null, parent % 2 == 1);
        return node.storage
                .store()
                .listSmall(0, range, 10, withStates, ModelledStorage.NOW)
                .keys();
    }

    private long readsOfPages(int from, int to, int records) {
        return node.reads(() -> IntStream.range(from, to)
                .forEach(parent -> assertThat(page(parent, true)).hasSize(records)));
    }

    @Test
    void a_get_from_a_large_sstable_reads_only_its_block() {
        for (int number = 0; number < 300; number++) {
            node.put(ModelledStorage.key(number), node.noise(9_000));
        }
        node.flush();

        assertThat(node.reads(() -> node.model.forEach(
                        (key, state) -> assertEquals(state, node.storage.store().readUncached(0, key)))))
                .isBetween(300L, 320L);
    }

    @Test
    void reads_count_for_the_background_work_that_makes_them() throws IOException {
        for (int number = 0; number < 300; number++) {
            node.put(ModelledStorage.key(number), node.noise(9_000));
        }
        node.flush();

        node.storage.readFor(BackgroundWork.BACKUP, node::scan);
        long scanned = node.storage.readBytes(BackgroundWork.BACKUP);
        node.scan();
        node.merge(true, () -> {});

        assertThat(node.storage.readBytes(BackgroundWork.BACKUP))
                .isEqualTo(scanned)
                .isGreaterThan(2_700_000);
        assertThat(node.storage.readBytes(BackgroundWork.COPIES)).isBetween(2_700_000L, 4_000_000L);
        assertThat(node.storage.readBytes(BackgroundWork.MERGES)).isZero();
    }

    @Test
    void a_page_reads_only_the_sstables_that_have_its_key() throws IOException {
        for (int sstable = 0; sstable < 7; sstable++) {
            for (int parent = sstable; parent < 700; parent += 7) {
                node.put(record(parent, "a"), node.noise(200));
                node.put(record(parent, "b\0\1"), node.noise(200));
            }
            node.flush();
        }
        node.failPower();

        assertThat(readsOfPages(0, 700, 2)).isBetween(700L, 900L);
        assertThat(readsOfPages(700, 1_400, 0)).isLessThan(50);
    }

    @Test
    void an_sstable_with_several_filters_hides_no_key() {
        for (int parent = 0; parent < 4_200; parent++) {
            node.put(record(parent, "a"), node.noise(1));
        }
        node.flush();

        assertThat(readsOfPages(0, 4_200, 1)).isLessThan(4_500);
    }

    @Test
    void an_sstable_that_only_removes_a_record_is_not_skipped() {
        node.put(record(0, "a"), node.noise(1));
        node.flush();
        node.purge(record(0, "a"));
        node.put(record(1, "a"), node.noise(1));
        node.flush();

        assertThat(page(0, true)).isEmpty();
    }

    @Test
    void a_small_page_reads_no_large_state() {
        node.put(record(0, "a"), node.noise(200_000));
        assertThrows(LargeStateException.class, () -> page(0, true));
        node.flush();
        assertThrows(LargeStateException.class, () -> page(0, true));

        assertThat(page(0, false)).hasSize(1);
        node.check();
    }

    @Test
    void an_sstable_is_searched_only_once_for_a_prefix_that_it_lacks() {
        node.put(ModelledStorage.key(1), node.noise(1));
        node.flush();
        assertThat(keys("key-0", "")).isEmpty();
        assertThat(keys("key", "key-2")).isEmpty();

        assertThat(node.reads(() -> keys("key-0", ""))).isZero();
        node.put(ModelledStorage.key(0), node.noise(1));
        node.flush();
        assertThat(keys("key-0", "")).hasSize(1);
        assertThat(keys("key", "")).hasSize(2);
    }

    private List<KeyPage.ListedKey> keys(String prefix, String from) {
        KeyRange range = new KeyRange("b", Bytes.utf8(prefix), Bytes.utf8(from));
        return node.storage
                .store()
                .list(0, range, 10, false, ModelledStorage.NOW)
                .keys();
    }

    private void putExpiring(IntStream numbers, long expiresMillis) {
        Content value = node.noise(128).withExpiry(expiresMillis);
        numbers.forEach(number -> node.put(ModelledStorage.key(number), value));
        node.flush();
    }

    /** Searches for expired values and for old tombstones, and returns the bytes read. */
    private long search(long wallMillis, int... expected) {
        long before = node.storage.readBytes(BackgroundWork.EXPIRY);
        node.storage.readFor(BackgroundWork.EXPIRY, () -> expectFound(wallMillis, expected));
        return node.storage.readBytes(BackgroundWork.EXPIRY) - before;
    }

    private void expectFound(long wallMillis, int[] expected) {
        ReplicaStore store = node.storage.store();
        for (boolean isPurge : List.of(false, true)) {
            List<Key> found = new ArrayList<>();
            Key last = null;
            do {
                ReplicaStore.Candidates page = isPurge
                        ? store.purgeCandidates(0, last, 1 << 20, 100, wallMillis)
                        : store.expiredValues(0, last, 1 << 20, 100, wallMillis);
                page.entries().forEach(entry -> found.add(entry.key()));
                last = page.last();
            } while (last != null);
            assertThat(found)
                    .isEqualTo(IntStream.of(expected)
                            .mapToObj(ModelledStorage::key)
                            .sorted()
                            .toList());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_500, 15_000})
    void a_search_reads_neither_the_sstables_nor_the_slices_in_which_nothing_is_due(int keys) throws IOException {
        putExpiring(IntStream.range(2, keys), MUCH_LATER);
        putExpiring(IntStream.of(0), PAST);
        putExpiring(IntStream.of(1), LATER);
        assertThat(search(ModelledStorage.NOW, 0)).isLessThan(2_000);

        node.merge(true, () -> {});
        assertThat(search(ModelledStorage.NOW, 0))
                .as("the first search of an SSTable")
                .isGreaterThan(20L * keys);
        assertThat(search(ModelledStorage.NOW, 0)).isLessThan(60_000);

        putExpiring(IntStream.of(0), 0);
        search(ModelledStorage.NOW);
        assertThat(search(ModelledStorage.NOW)).isZero();
        assertThat(search(LATER, 1)).isLessThan(60_000);
    }

    @Test
    void deadlines_that_newer_sstables_have_replaced_are_read_once_and_hide_no_others() {
        putExpiring(IntStream.range(0, 5_000), PAST);
        putExpiring(IntStream.range(0, 5_000).filter(number -> number % 7 != 0), LATER);
        int[] due = IntStream.range(0, 5_000).filter(number -> number % 7 == 0).toArray();
        search(ModelledStorage.NOW, due);
        search(ModelledStorage.NOW, due);

        putExpiring(IntStream.of(due), LATER);
        search(ModelledStorage.NOW);
        assertThat(search(ModelledStorage.NOW)).isZero();
        search(LATER, IntStream.range(0, 5_000).toArray());
    }
}
