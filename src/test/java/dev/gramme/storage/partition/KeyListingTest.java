package dev.gramme.storage.partition;

import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.persist;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.testing.generators.StatePages;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A listing shows the visible keys and records of a bucket in bytewise order, whatever of them a checkpoint has stored.
 */
@Tag("slow")
class KeyListingTest {
    private static final long NOW = 1_000_000;
    private static final String[] BUCKETS = {"a", "ab", "b"};

    @TempDir
    private Path directory;

    /** The states that were written, by bucket and name. */
    private final Map<String, TreeMap<FullName, VersionSet>> written = new TreeMap<>();

    private final Random random = new Random(3);
    private long counter;

    /** A name with zeros and high bytes, where an encoding could go wrong. */
    private Bytes name() {
        byte[] name = new byte[1 + random.nextInt(3)];
        for (int i = 0; i < name.length; i++) {
            name[i] = (byte) new int[] {0, 1, 2, 'a', 0xFE, 0xFF}[random.nextInt(6)];
        }
        return Bytes.of(name);
    }

    /** One of a few keys that have records. */
    private Bytes firstPart() {
        return Bytes.of(new byte[][] {{0}, {0, 0}, {1}, {'a', (byte) 0xFF}}[random.nextInt(4)]);
    }

    private VersionSet next(VersionSet before) {
        Content content = switch (random.nextInt(6)) {
            case 0, 1 -> Content.delete();
            case 2 -> Content.value(Bytes.utf8("v"), "").withExpiry(NOW + random.nextInt(3) - 1);
            default -> Content.value(Bytes.utf8("v".repeat(random.nextInt(9) == 0 ? 5_000 : 1)), "");
        };
        CausalContext seen = random.nextInt(4) == 0 ? CausalContext.EMPTY : before.context();
        return before.put(seen, new Version(new Dot(1, ++counter), counter, content));
    }

    private void change(NodeStorage storage) {
        String bucket = BUCKETS[random.nextInt(BUCKETS.length)];
        Key key = random.nextBoolean()
                ? new Key(bucket, name())
                : Key.of(bucket, new FullName(firstPart(), name()), PARTITIONS);
        int partition = key.token().partition(PARTITIONS);
        TreeMap<FullName, VersionSet> states = written.computeIfAbsent(bucket, b -> new TreeMap<>());
        VersionSet before = states.getOrDefault(key.fullName(), VersionSet.EMPTY);
        if (!before.isEmpty() && random.nextInt(8) == 0) {
            persist(
                    storage,
                    new Mutation.Purge(
                            partition, PurgeFence.of(++counter), List.of(new KeyDigest(key, StateDigest.of(before)))));
            states.remove(key.fullName());
        } else {
            VersionSet next = next(before);
            persist(storage, new Mutation.SetState(partition, key, next));
            states.put(key.fullName(), next);
        }
    }

    private List<KeyPage.ListedKey> expected(KeyRange range, int partition) {
        SortedMap<Key, VersionSet> states = new TreeMap<>();
        written.getOrDefault(range.bucket(), new TreeMap<>())
                .forEach((name, state) -> states.put(Key.of(range.bucket(), name, PARTITIONS), state));
        states.keySet().removeIf(key -> key.token().partition(PARTITIONS) != partition);
        return StatePages.list(states, range, Integer.MAX_VALUE, true, NOW).keys();
    }

    private static List<KeyPage.ListedKey> listed(NodeStorage storage, KeyRange range, int partition, int maxKeys) {
        List<KeyPage.ListedKey> keys = new ArrayList<>();
        KeyPage page = storage.store().list(partition, range, maxKeys, true, NOW);
        while (true) {
            keys.addAll(page.keys());
            assertThat(page.keys()).hasSizeLessThanOrEqualTo(maxKeys);
            FullName last = page.last();
            if (last == null) {
                return keys;
            }
            page = storage.store().list(partition, range.behind(last), maxKeys, true, NOW);
        }
    }

    private Bytes nameOrNone() {
        return random.nextBoolean() ? Bytes.EMPTY : name();
    }

    private void compare(NodeStorage storage) {
        for (String bucket : BUCKETS) {
            for (KeyRange range : List.of(
                    new KeyRange(bucket, nameOrNone(), nameOrNone()),
                    new KeyRange(bucket, nameOrNone(), new FullName(nameOrNone(), nameOrNone()), null, true, false),
                    KeyRange.ofRecords(bucket, firstPart(), nameOrNone(), random.nextBoolean() ? null : name(), false),
                    KeyRange.ofRecords(
                            bucket, firstPart(), nameOrNone(), random.nextBoolean() ? null : name(), true))) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    assertThat(listed(storage, range, partition, 1 + random.nextInt(9)))
                            .as("%s of partition %s", range, partition)
                            .isEqualTo(expected(range, partition));
                }
            }
            written.getOrDefault(bucket, new TreeMap<>()).forEach((name, state) -> {
                Key key = Key.of(bucket, name, PARTITIONS);
                int partition = key.token().partition(PARTITIONS);
                assertThat(storage.store().read(partition, key)).isEqualTo(state);
                assertThat(storage.store()
                                .scan(partition, Key.positionBefore(key.token().high()), 1)
                                .entries())
                        .contains(new ReplicaStore.Entry(key, state));
            });
        }
    }

    @Test
    void a_listing_shows_what_was_written_in_memory_in_files_and_after_crashes() {
        for (int round = 0; round < 4; round++) {
            NodeStorage storage = NodeStorage.open(settings(directory));
            for (int i = 0; i < 600; i++) {
                change(storage);
                if (i % 150 == 99) {
                    assertThat(storage.checkpoint()).isTrue();
                }
                if (i % 75 == 0) {
                    compare(storage);
                }
            }
            persistNow(storage, new Mutation.Barrier(0));
            if (round % 2 == 0) {
                storage.crash();
            } else {
                storage.close();
            }
        }
    }

    @Test
    void many_expired_keys_fill_pages_without_a_key_and_the_listing_goes_on() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            VersionSet expired = Register.alone(
                    new Version(new Dot(1, 1), 1, Content.value(Bytes.EMPTY, "").withExpiry(NOW)));
            Key last = Key.of("b", "z");
            int partition = last.token().partition(PARTITIONS);
            List<Mutation> all = new ArrayList<>(List.of(new Mutation.SetState(partition, last, state(1, "v"))));
            for (int i = 0; all.size() < 600; i++) {
                Key key = Key.of("b", "expired-" + i);
                if (key.token().partition(PARTITIONS) == partition) {
                    all.add(new Mutation.SetState(partition, key, expired));
                }
            }
            Fixture.persistNow(storage, all.toArray(new Mutation[0]));
            KeyRange range = KeyRange.all("b");
            KeyPage first = storage.store().list(partition, range, 10, false, NOW);
            assertThat(first.keys()).isEmpty();
            assertThat(first.last()).isNotNull();
            assertThat(listed(storage, range, partition, 10))
                    .containsExactly(new KeyPage.ListedKey(last.fullName(), true));
        }
    }

    @Test
    void the_sizes_of_buckets_are_estimated_from_memory_and_files() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            List<Mutation> all = new ArrayList<>();
            for (int i = 0; i < 4_000; i++) {
                FullName name = new FullName(Bytes.utf8("key-" + i), i % 3 == 0 ? Bytes.utf8("record") : Bytes.EMPTY);
                Key key = Key.of(i % 4 == 0 ? "small" : "large", name, PARTITIONS);
                int partition = key.token().partition(PARTITIONS);
                all.add(new Mutation.SetState(partition, key, state(i + 1, "v".repeat(i % 4 == 0 ? 10 : 1_000))));
            }
            Fixture.persistNow(storage, all.subList(0, 3_000).toArray(new Mutation[0]));
            assertThat(storage.checkpoint()).isTrue();
            Fixture.persistNow(storage, all.subList(2_000, 4_000).toArray(new Mutation[0]));
            Map<String, Long> keys = new TreeMap<>();
            Map<String, Long> bytes = new TreeMap<>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                String after = "";
                BucketPage page;
                do {
                    page = storage.store().buckets(partition, after);
                    for (BucketPage.BucketSize size : page.buckets()) {
                        keys.merge(size.bucket(), size.keys(), Long::sum);
                        bytes.merge(size.bucket(), size.bytes(), Long::sum);
                        after = size.bucket();
                    }
                } while (!page.complete());
            }
            assertThat(keys.get("small")).isBetween(800L, 1_200L);
            assertThat(keys.get("large")).isBetween(2_500L, 3_500L);
            assertThat(bytes.get("large") / keys.get("large")).isBetween(1_000L, 1_200L);
        }
    }
}
