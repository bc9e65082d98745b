package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.directory.PowerFailureDisk;
import dev.gramme.storage.directory.Volume;
import dev.gramme.storage.log.PersistCallback;
import dev.gramme.storage.partition.files.PartitionCompaction;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.testing.generators.ReferenceTrees;
import dev.gramme.testing.generators.StatePages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * A storage with one partition, and a plain map that gets the same writes. Only the test starts flushes and merges,
 * unless the disk has a limited size.
 */
final class ModelledStorage implements AutoCloseable {
    static final long NOW = 1_800_000_000_000L;

    /** For a disk of limited size. */
    static final long SMALL_SEGMENT_BYTES = 512 << 10;

    static final long RESERVE_BYTES = 32 << 20;

    final SortedMap<Key, VersionSet> model = new TreeMap<>();
    final Random random;
    PowerFailureDisk disk;
    NodeStorage storage;

    private final StorageSettings settings;
    private final Set<Key> everWritten = new TreeSet<>();
    private final @Nullable Volume volume;
    private long counter;

    /** @param cacheBytes for states, and again for filters */
    ModelledStorage(Path directory, long seed, long cacheBytes) {
        this.random = new Random(seed);
        this.volume = null;
        this.settings =
                Fixture.segments(Fixture.with(Fixture.settings(directory), "test", "n1", 1, 3), 2 << 20, cacheBytes);
        open();
    }

    ModelledStorage(Path directory, long seed, Volume volume) {
        this.random = new Random(seed);
        this.volume = volume;
        this.settings = new StorageSettings(
                directory,
                Fixture.SELF,
                "test",
                1,
                3,
                Durability.SYNC,
                20,
                2,
                Fixture.MEMORY,
                SMALL_SEGMENT_BYTES,
                100_000,
                RESERVE_BYTES);
        open();
    }

    void open() {
        disk = new PowerFailureDisk(random.nextLong());
        disk.volume = volume;
        storage = NodeStorage.open(settings, disk);
        if (volume == null) {
            Fixture.mergeManually(storage);
        }
    }

    Path file() {
        return settings.directory().resolve("partitions/0000.mv");
    }

    static Key key(int number) {
        return Key.of("b", "key-" + number);
    }

    static Key record(int number) {
        return Key.of("b", new FullName(Bytes.utf8("queue"), Bytes.utf8("%08d".formatted(number))), 1);
    }

    Content noise(int bytes) {
        return Content.value(Bytes.of(Fixture.randomBytes(random, bytes)), "");
    }

    Version version(Content content) {
        return new Version(new Dot(1, ++counter), counter, content);
    }

    void put(Key key, Content content) {
        set(key, Register.alone(version(content)));
    }

    void set(Key key, VersionSet state) {
        Fixture.persist(storage, new Mutation.SetState(0, key, state));
        model.put(key, state);
        everWritten.add(key);
    }

    void purge(Key key) {
        VersionSet state = model.remove(key);
        if (state != null) {
            Fixture.persist(
                    storage,
                    new Mutation.Purge(
                            0, PurgeFence.of(++counter), List.of(new KeyDigest(key, StateDigest.of(state)))));
        }
    }

    /** Waits until all writes are durable. */
    void sync() {
        assertThat(Fixture.persistNow(storage, new Mutation.Barrier(0))).isEqualTo(PersistCallback.Outcome.DURABLE);
    }

    void flush() {
        sync();
        assertThat(storage.checkpoint()).isTrue();
    }

    /** Runs the merge that is due, or a rewrite. It calls {@code meanwhile} after each megabyte. */
    void merge(boolean isRewrite, Runnable meanwhile) throws IOException {
        Fixture.partitionFiles(storage).compaction().run(new PartitionCompaction.Task(0, isRewrite), bytes -> {
            meanwhile.run();
            return true;
        });
    }

    void failPower() throws IOException {
        disk.left.set(0);
        storage.crash();
        disk.failPower(settings.directory());
        open();
    }

    long fileBytesWritten() {
        return storage.engine.stores.context().buffers().writtenBytes();
    }

    /** Returns how often the action reads from the file. */
    long reads(Runnable action) {
        long before = storage.fileStatus().reads();
        action.run();
        return storage.fileStatus().reads() - before;
    }

    /** Compares every kind of read with the model. */
    void check() {
        ReplicaStore store = storage.store();
        for (Key key : everWritten) {
            assertEquals(model.getOrDefault(key, VersionSet.EMPTY), store.read(0, key), key::toString);
        }
        assertEquals(model, scan());
        assertEquals(
                model.values().stream().map(StateDigest::of).toList(),
                List.copyOf(Fixture.digests(storage, 0, 5_000).values()));
        for (KeyRange range : List.of(
                new KeyRange("b", Bytes.EMPTY, FullName.of(Bytes.EMPTY), null, true, false),
                KeyRange.ofRecords("b", Bytes.utf8("queue"), Bytes.EMPTY, null, true))) {
            assertEquals(
                    StatePages.list(model, range, Integer.MAX_VALUE, true, NOW).keys(),
                    list(range, rest -> store.list(0, rest, 50, true, NOW)));
        }
        assertEquals(
                model.keySet().stream()
                        .filter(key -> Visibility.of(model.get(key), NOW) == Visibility.HIDDEN)
                        .toList(),
                purgeCandidates());
        assertEquals(
                model.keySet().stream()
                        .filter(key -> Stub.firstExpiry(model.get(key)) <= NOW)
                        .toList(),
                expiredValues());
        storage.engine.stores.states().trees().unload(0);
        storage.merkleTrees().prepareBuild(0).run();
        assertEquals(
                new ReferenceTrees(1, partition -> model).root(0),
                storage.merkleTrees().root(0));
        assertThat(storage.status().damage()).isEmpty();
    }

    SortedMap<Key, VersionSet> scan() {
        SortedMap<Key, VersionSet> found = new TreeMap<>();
        ReplicaStore.Page page;
        do {
            page = storage.store().scan(0, found.isEmpty() ? null : found.lastKey(), 100_000);
            page.entries().forEach(entry -> found.put(entry.key(), entry.state()));
        } while (!page.complete());
        return found;
    }

    static List<KeyPage.ListedKey> list(KeyRange range, Function<KeyRange, KeyPage> pages) {
        KeyPage page = pages.apply(range);
        List<KeyPage.ListedKey> found = new ArrayList<>(page.keys());
        while (page.last() != null) {
            page = pages.apply(range.behind(page.last()));
            found.addAll(page.keys());
        }
        return found;
    }

    List<Key> purgeCandidates() {
        return search(after -> storage.store().purgeCandidates(0, after, 4_096, 32, NOW));
    }

    List<Key> expiredValues() {
        return search(after -> storage.store().expiredValues(0, after, 1 << 20, 64, NOW));
    }

    private List<Key> search(Function<Key, ReplicaStore.Candidates> pageAfter) {
        List<Key> found = new ArrayList<>();
        Key after = null;
        do {
            ReplicaStore.Candidates page = pageAfter.apply(after);
            page.entries()
                    .forEach(entry -> assertEquals(
                            Stub.inPlaceOfExpired(model.get(entry.key()), NOW),
                            Stub.inPlaceOfExpired(entry.state(), NOW)));
            page.keep().run();
            page.entries().forEach(entry -> found.add(entry.key()));
            after = page.last();
        } while (after != null);
        return found;
    }

    /** Returns how much damage the scrub has found in this boot. */
    long scrub() {
        storage.scrub().readAllNow();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofMinutes(1))
                .until(() -> storage.scrub().status().partsLeft() == 0);
        return storage.scrub().status().findingCount();
    }

    @Override
    public void close() {
        storage.close();
    }
}
