package dev.gramme.storage.partition.names;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.log.PersistCallback;
import dev.gramme.storage.partition.StateStore;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Numbered items in a storage with one partition. A listing finds them in the order of their numbers. */
final class StoredQueue implements AutoCloseable {
    static final long NOW = 1_800_000_000_000L;
    static final Content VALUE = Content.value(Bytes.utf8("a job"), "");

    private static final Bytes QUEUE = Bytes.utf8("queue");
    private static final int HIGHEST = 99_999_999;
    private static final int BATCH = 5_000;

    enum Shape {
        KEYS,
        RECORDS,
        RECORDS_BACKWARDS,
        KEYS_AND_RECORDS
    }

    private final StorageSettings settings;
    private final Shape shape;
    private NodeStorage storage;
    private long counter;

    StoredQueue(Path directory, Shape shape) {
        this.settings =
                Fixture.segments(Fixture.with(Fixture.settings(directory), "test", "n1", 1, 3), 8 << 20, 1 << 20);
        this.shape = shape;
        this.storage = open(settings);
    }

    private static NodeStorage open(StorageSettings settings) {
        NodeStorage opened = NodeStorage.open(settings);
        Fixture.mergeManually(opened);
        return opened;
    }

    StateStore store() {
        return (StateStore) storage.store();
    }

    FullName name(int number) {
        Bytes digits = Bytes.utf8("%08d".formatted(shape == Shape.RECORDS_BACKWARDS ? HIGHEST - number : number));
        return switch (shape) {
            case KEYS -> FullName.of(digits);
            case RECORDS, RECORDS_BACKWARDS -> new FullName(QUEUE, digits);
            case KEYS_AND_RECORDS -> new FullName(digits, number % 2 == 0 ? Bytes.EMPTY : QUEUE);
        };
    }

    KeyRange range() {
        return switch (shape) {
            case KEYS -> KeyRange.all("b");
            case RECORDS, RECORDS_BACKWARDS ->
                KeyRange.ofRecords("b", QUEUE, Bytes.EMPTY, null, shape == Shape.RECORDS_BACKWARDS);
            case KEYS_AND_RECORDS -> new KeyRange("b", Bytes.EMPTY, FullName.FIRST, null, true, false);
        };
    }

    /** Writes the items from {@code from} up to, but not including, {@code to}. */
    void write(int from, int to, Content content) {
        VersionSet state = Register.alone(new Version(new Dot(1, ++counter), counter, content));
        for (int first = from; first < to; first += BATCH) {
            Mutation[] batch = IntStream.range(first, Math.min(to, first + BATCH))
                    .mapToObj(number -> new Mutation.SetState(0, Key.of("b", name(number), 1), state))
                    .toArray(Mutation[]::new);
            assertThat(Fixture.persistNow(storage, batch)).isEqualTo(PersistCallback.Outcome.DURABLE);
        }
    }

    void purge(int from, int to) {
        List<KeyDigest> keys = IntStream.range(from, to)
                .mapToObj(number -> Key.of("b", name(number), 1))
                .map(key -> new KeyDigest(key, store().digest(0, key)))
                .toList();
        Fixture.persistNow(storage, new Mutation.Purge(0, PurgeFence.of(++counter), keys));
    }

    void flush() {
        assertThat(storage.checkpoint()).isTrue();
    }

    void merge() throws IOException {
        Fixture.compact(storage);
    }

    void restart() {
        storage.close();
        storage = open(settings);
    }

    /** Reads pages until it has {@code limit} names. */
    List<FullName> list(KeyRange range, int limit, long wallMillis) {
        List<FullName> names = new ArrayList<>();
        for (KeyRange rest = range; rest != null && names.size() < limit; ) {
            KeyPage page = store().list(0, rest, limit - names.size(), true, wallMillis);
            page.keys().forEach(key -> names.add(key.name()));
            rest = page.last() == null ? null : range.behind(page.last());
        }
        return names;
    }

    /** Checks that the queue begins with these items, and returns how many stored entries it took to find them. */
    long costOfHead(int... expected) {
        long before = store().entriesReadByListings();
        assertThat(list(range(), Math.max(1, expected.length), NOW))
                .isEqualTo(IntStream.of(expected).mapToObj(this::name).toList());
        return store().entriesReadByListings() - before;
    }

    @Override
    public void close() {
        storage.close();
    }
}
