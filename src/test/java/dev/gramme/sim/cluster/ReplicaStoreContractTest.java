package dev.gramme.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.replica.LargeStateException;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.partition.names.KeyPageScan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The stores of the simulator and of the unit tests behave like the real one, apart from the sizes of their pages. */
@ParameterizedClass
@EnumSource(ReplicaStoreContractTest.Kind.class)
class ReplicaStoreContractTest {
    enum Kind {
        REAL_IN_MEMTABLES,
        REAL_IN_FILES,
        SIMULATED,
        IN_MEMORY
    }

    private static final long NOW = 1_800_000_000_000L;
    private static final int SMALL_PAGE = 1;
    private static final Key LIVE = Key.of("a", "live");
    private static final Key DELETED = Key.of("a", "deleted");
    private static final Key EXPIRED = Key.of("a", "expired");
    private static final Key ABSENT = Key.of("a", "absent");
    private static final List<Key> RECORDS = Stream.of("1", "2", "3", "4")
            .map(sort -> Key.of("b", new FullName(Bytes.utf8("parent"), Bytes.utf8(sort)), 1))
            .toList();

    private final Kind kind;
    private final SortedMap<Key, VersionSet> written = new TreeMap<>();
    private ReplicaStore store;
    private Consumer<List<Mutation>> disk;
    private Runnable close = () -> {};
    private long counter;

    ReplicaStoreContractTest(Kind kind) {
        this.kind = kind;
    }

    @BeforeEach
    void fill(@TempDir Path directory) {
        switch (kind) {
            case REAL_IN_MEMTABLES, REAL_IN_FILES -> openReal(directory);
            case SIMULATED -> {
                SimNode node =
                        SimCluster.forScript(Tampering.NONE).nodes().iterator().next();
                store = new SimStore(node, new SlowReads(node, null, 1));
                disk = mutations -> node.disk().append(mutations, () -> {}, () -> {});
            }
            case IN_MEMORY -> {
                MemoryDisk memory = new MemoryDisk(1);
                store = memory;
                disk = mutations -> mutations.forEach(memory::apply);
            }
        }
        List<Mutation> all = new ArrayList<>(List.of(
                set(LIVE, value(10)),
                set(DELETED, Content.delete()),
                set(EXPIRED, value(500).withExpiry(NOW - 60_000))));
        RECORDS.forEach(record -> all.add(set(record, value(20))));
        disk.accept(all);
    }

    private void openReal(Path directory) {
        NodeStorage storage = Fixture.openOnePartition(directory);
        store = storage.store();
        close = storage::crash;
        disk = mutations -> {
            Fixture.persistNow(storage, mutations.toArray(Mutation[]::new));
            if (kind == Kind.REAL_IN_FILES) {
                assertThat(storage.checkpoint()).isTrue();
            }
        };
    }

    @AfterEach
    void close() {
        close.run();
    }

    private static Content value(int bytes) {
        return Content.value(Bytes.utf8(Fixture.noise(1, bytes)), "text/plain");
    }

    private Mutation set(Key key, Content content) {
        VersionSet before = written.getOrDefault(key, VersionSet.EMPTY);
        written.put(key, before.put(before.context(), new Version(new Dot(1, ++counter), 7, content)));
        return new Mutation.SetState(0, key, written.get(key));
    }

    private void apply(Mutation... mutations) {
        disk.accept(List.of(mutations));
    }

    @Test
    void all_reads_of_a_key_agree() {
        written.forEach((key, state) -> {
            assertThat(store.digest(0, key)).isEqualTo(StateDigest.of(state));
            assertThat(store.readUncached(0, key)).isEqualTo(state);
            assertThat(store.read(0, key)).isEqualTo(state);
            assertThat(store.digestOf(0, store.read(0, key))).isEqualTo(StateDigest.of(state));
        });
        assertThat(store.read(0, ABSENT))
                .isEqualTo(store.readUncached(0, ABSENT))
                .isEqualTo(VersionSet.EMPTY);
        assertThat(store.digest(0, ABSENT)).isZero();
        assertThat(store.unreadableFiles().contains(0)).isFalse();
        assertThat(store.isWritable() && store.takesDeletes()).isTrue();
    }

    @Test
    void a_fetch_fills_the_cache_but_never_with_an_outdated_state() {
        if (kind != Kind.REAL_IN_MEMTABLES) {
            assertThat(store.fetch(0, store.generation(0), EXPIRED, 100))
                    .as("too large")
                    .isNull();
        }
        store.fetch(0, store.generation(0), LIVE, Integer.MAX_VALUE).keep().run();
        assertThat(store.isInMemory(0, LIVE)).isTrue();

        Runnable overtaken = store.fetchAll(0, List.of(LIVE));
        apply(set(LIVE, value(11)));
        overtaken.run();
        assertThat(store.read(0, LIVE)).isEqualTo(written.get(LIVE));

        Runnable dropped =
                store.fetch(0, store.generation(0), LIVE, Integer.MAX_VALUE).keep();
        apply(new Mutation.DropPartition(0));
        dropped.run();
        assertThat(store.read(0, LIVE)).isEqualTo(VersionSet.EMPTY);
    }

    @Test
    void scans_return_each_key_once_in_order_and_exclude_both_bounds() {
        List<Key> all = List.copyOf(written.keySet());
        assertThat(scanned(after -> store.scan(0, after, SMALL_PAGE))).isEqualTo(all);
        assertThat(scanned(after -> store.scanRecords(0, 1, after, SMALL_PAGE))).isEqualTo(RECORDS);
        assertThat(scanned(after -> store.scanPlain(0, after, SMALL_PAGE)))
                .isSorted()
                .containsOnlyOnce(LIVE, DELETED, EXPIRED);
        assertThat(store.scan(0, null, 2 * ReplicaStore.LEAST_ENTRY_BYTES).entries())
                .hasSize(2);

        ReplicaStore.Page middle = store.scan(0, all.get(1), all.get(4), 1 << 20, 1);
        assertThat(keys(middle.entries())).isEqualTo(all.subList(2, 4));
        assertThat(middle.complete()).isTrue();
        assertThat(store.scanDigests(0, all.get(1), all.get(4), 1 << 20)).isEqualTo(middle.withDigests(false));
    }

    private List<Key> scanned(Function<Key, ReplicaStore.Page> pageAfter) {
        List<Key> found = new ArrayList<>();
        ReplicaStore.Page page;
        do {
            page = pageAfter.apply(found.isEmpty() ? null : found.getLast());
            assertThat(page.entries()).allMatch(entry -> entry.state().equals(written.get(entry.key())));
            assertThat(page.complete() || !page.entries().isEmpty()).isTrue();
            found.addAll(keys(page.entries()));
        } while (!page.complete() && found.size() <= written.size());
        return found;
    }

    private static List<Key> keys(List<ReplicaStore.Entry> entries) {
        return entries.stream().map(ReplicaStore.Entry::key).toList();
    }

    @Test
    void listings_omit_deleted_and_expired_keys_and_have_the_states_of_records() {
        assertThat(listed(KeyRange.all("a"), NOW))
                .extracting(KeyPage.ListedKey::nameOnly)
                .containsExactly(new KeyPage.ListedKey(LIVE.fullName(), true));
        assertThat(listed(KeyRange.all("a"), NOW - 120_000))
                .extracting(KeyPage.ListedKey::name)
                .containsExactly(EXPIRED.fullName(), LIVE.fullName());
        assertThat(listed(KeyRange.all("b"), NOW)).isEmpty();

        List<KeyPage.ListedKey> records = RECORDS.stream()
                .map(key ->
                        new KeyPage.ListedKey(key.fullName(), true, StateDigest.of(written.get(key)), written.get(key)))
                .toList();
        assertThat(listed(records(false), NOW)).isEqualTo(records);
        assertThat(listed(records(true), NOW)).isEqualTo(records.reversed());
        assertThat(store.listSmall(0, records(false), 1, true, NOW).keys()).containsExactly(records.getFirst());

        apply(set(RECORDS.getFirst(), value(KeyPageScan.PAGE_BYTES + 1)));
        assertThatThrownBy(() -> store.listSmall(0, records(false), 1, true, NOW))
                .isInstanceOf(LargeStateException.class);
    }

    private static KeyRange records(boolean backwards) {
        return KeyRange.ofRecords("b", Bytes.utf8("parent"), Bytes.EMPTY, null, backwards);
    }

    private List<KeyPage.ListedKey> listed(KeyRange range, long wallMillis) {
        KeyPage page = store.list(0, range, 3, true, wallMillis);
        assertThat(page.keys()).hasSizeLessThanOrEqualTo(3);
        return page.last() == null
                ? page.keys()
                : Stream.concat(page.keys().stream(), listed(range.behind(page.last()), wallMillis).stream())
                        .toList();
    }

    @Test
    void searches_find_due_keys_and_buckets() {
        assertThat(keys(store.purgeCandidates(0, null, 1 << 20, 100, NOW).entries()))
                .containsExactlyInAnyOrder(DELETED, EXPIRED);
        assertThat(keys(store.expiredValues(0, null, 1 << 20, 100, NOW).entries()))
                .containsExactly(EXPIRED);
        assertThat(store.expiredValues(0, null, 1 << 20, 100, NOW - 120_000).entries())
                .isEmpty();
        assertThat(store.buckets(0, "").buckets().getFirst().bucket()).isEqualTo("a");
        assertThat(store.buckets(0, "a").buckets())
                .extracting(BucketPage.BucketSize::keys)
                .containsExactly((long) RECORDS.size());
    }

    @Test
    void a_purge_spares_changed_keys_and_only_promises_outlast_a_drop() {
        int generation = store.generation(0);
        apply(
                new Mutation.PromiseFence(0, PurgeFence.of(5)),
                new Mutation.PromiseFence(0, PurgeFence.of(6), true),
                new Mutation.PromiseFence(0, PurgeFence.of(4)),
                new Mutation.Purge(
                        0,
                        PurgeFence.of(5),
                        List.of(new KeyDigest(DELETED, store.digest(0, DELETED)), new KeyDigest(LIVE, 1))));
        assertThat(scanned(after -> store.scan(0, after, SMALL_PAGE)))
                .contains(LIVE)
                .doesNotContain(DELETED);
        assertThat(store.generation(0)).isEqualTo(generation);
        assertThat(store.holds(0)).isTrue();

        apply(new Mutation.QuarantinePartition(0));
        assertThat(store.read(0, LIVE)).isEqualTo(VersionSet.EMPTY);
        assertThat(store.purgedFence(0)).isEqualTo(PurgeFence.of(5));
        assertThat(store.generation(0)).isNotEqualTo(generation);

        generation = store.generation(0);
        apply(new Mutation.DropPartition(0));
        assertThat(store.generation(0)).isNotEqualTo(generation);
        assertThat(store.holds(0)).isFalse();
        assertThat(store.purgedFence(0)).isEqualTo(PurgeFence.NONE);
        assertThat(store.promisedFence(0)).isEqualTo(PurgeFence.of(6));
        assertThat(store.restoreFence(0)).isEqualTo(PurgeFence.of(5));
    }
}
