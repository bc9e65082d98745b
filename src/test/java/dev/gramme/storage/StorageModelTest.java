package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.storage.directory.Ballast;
import dev.gramme.storage.directory.Volume;
import dev.gramme.storage.sstable.MergePolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the storage with a plain map through writes, purges, flushes, merges, rewrites and power failures. More
 * seeds: {@code -Dgramme.test.storageSeeds=200}.
 */
@Tag("slow")
class StorageModelTest {
    private static final int KEYS = 400;
    private static final int VALUE_BYTES = 14_000;

    @TempDir
    private Path directory;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("gramme.test.storageSeeds", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void the_storage_answers_like_a_map(int seed) throws IOException {
        try (ModelledStorage node = new ModelledStorage(directory, seed, seed % 2 == 0 ? 1_000 : 8 << 20)) {
            for (int step = 0; step < 60; step++) {
                write(node, node.random.nextInt(step % 10 == 0 ? 600 : 60));
                maintain(node);
                if (step % 6 == 5) {
                    node.check();
                }
            }
            node.flush();
            assertThat(node.scrub()).isZero();
            assertThat(node.storage.store().buckets(0, "").buckets().getFirst().keys())
                    .isEqualTo(node.model.values().stream()
                            .filter(state -> Visibility.of(state) != Visibility.HIDDEN)
                            .count());

            List.copyOf(node.model.keySet()).forEach(node::purge);
            node.flush();
            node.merge(true, () -> {});
            assertThat(Files.size(node.file()))
                    .as("the file after the purge of all keys")
                    .isLessThanOrEqualTo(16 << 10);
        }
    }

    /** The disk is as small as docs/operate/sizing.md allows. */
    @Test
    void data_can_be_overwritten_forever_on_a_disk_of_the_advised_size() throws IOException {
        Volume volume = new Volume(
                directory,
                KEYS * VALUE_BYTES * 23L / 10
                        + 10 * ModelledStorage.SMALL_SEGMENT_BYTES
                        + ModelledStorage.RESERVE_BYTES);
        try (ModelledStorage node = new ModelledStorage(directory, 1, volume)) {
            for (int i = 0; i < 6 * KEYS; i++) {
                awaitWritable(node);
                putValue(node, i < KEYS ? i : node.random.nextInt(KEYS));
                if (i == 3 * KEYS) {
                    node.sync();
                    node.failPower();
                }
            }
            node.check();
            assertThat(volume.refusals).hasValue(0);
        }
    }

    @Test
    void a_disk_that_values_have_filled_starts_and_shrinks_after_deletes() throws IOException {
        Volume volume = new Volume(directory, ModelledStorage.RESERVE_BYTES + (16 << 20));
        try (ModelledStorage node = new ModelledStorage(directory, 2, volume)) {
            while (node.storage.engine.space.measure().headroom() >= 0) {
                putValue(node, node.model.size());
            }
            assertThat(node.storage.store().isWritable()).isFalse();
            node.flush();
            node.failPower();

            deleteMostAndAwaitShrinking(node);
            awaitWritable(node);
            assertThat(volume.refusals).hasValue(0);
        }
    }

    @Test
    void a_disk_that_another_program_has_filled_starts_and_shrinks_after_deletes() throws IOException {
        Volume volume = new Volume(directory, 4 * ModelledStorage.RESERVE_BYTES);
        try (ModelledStorage node = new ModelledStorage(directory, 3, volume)) {
            IntStream.range(0, KEYS).forEach(number -> putValue(node, number));
            node.sync();
            soon().until(() -> new Ballast(directory, node.disk).bytes() > KEYS * VALUE_BYTES);
            node.storage.crash();
            volume.fill();
            node.open();

            assertThat(node.storage.store().isWritable()).isFalse();
            deleteMostAndAwaitShrinking(node);
            assertThat(volume.refusals).hasValue(0);
        }
    }

    /** Some of the values are large, and so lie outside the SSTables. */
    private static void putValue(ModelledStorage node, int number) {
        node.put(ModelledStorage.record(number), node.noise(VALUE_BYTES / 2 + node.random.nextInt(VALUE_BYTES)));
        if (number % 32 == 0) {
            node.sync();
        }
    }

    private static void deleteMostAndAwaitShrinking(ModelledStorage node) {
        node.check();
        for (Key key : List.copyOf(node.model.keySet()).subList(0, node.model.size() * 3 / 4)) {
            // A rewrite may hold the room for a moment, until it has freed more.
            if (!node.storage.store().takesDeletes()) {
                soon().until(node.storage.store()::takesDeletes);
            }
            node.put(key, Content.delete());
        }
        node.flush();
        soon().until(() -> Files.size(node.file()) < node.model.size() * VALUE_BYTES / 2);
        node.check();
    }

    private static void awaitWritable(ModelledStorage node) {
        if (!node.storage.store().isWritable()) {
            soon().untilAsserted(() -> assertThat(node.storage.store().isWritable())
                    .as(
                            "%s, with a file of %d bytes",
                            node.storage.engine.space.measure(),
                            node.file().toFile().length())
                    .isTrue());
        }
    }

    private static ConditionFactory soon() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1));
    }

    private static void maintain(ModelledStorage node) throws IOException {
        switch (node.random.nextInt(20)) {
            case 0 -> {
                node.sync();
                node.failPower();
            }
            case 1, 2 -> {
                node.sync();
                node.disk.left.set(node.random.nextInt(16));
                node.storage.checkpoint();
                node.failPower();
            }
            case 3 -> node.merge(true, () -> writeAndFlush(node));
            case 4, 5, 6, 7, 8 -> writeDuringFlush(node);
            default -> {
                node.flush();
                node.merge(false, () -> writeAndFlush(node));
            }
        }
    }

    private static void writeAndFlush(ModelledStorage node) {
        write(node, 30);
        node.flush();
    }

    /** Writes whenever the flush reads a replaced state, up to a limit. */
    private static void writeDuringFlush(ModelledStorage node) {
        Fixture.partitionFiles(node.storage).query(0, file -> true);
        Thread test = Thread.currentThread();
        AtomicInteger left = new AtomicInteger(100);
        node.storage.engine.stores.states().trees().unload(0);
        node.disk.reading = (name, place) -> {
            if (Thread.currentThread() == test && left.getAndDecrement() > 0) {
                node.put(anyKey(node.random), content(node));
            }
            return null;
        };
        node.flush();
        left.set(0);
    }

    private static Key anyKey(Random random) {
        int number = random.nextInt(KEYS);
        return random.nextBoolean() ? ModelledStorage.key(number) : ModelledStorage.record(number);
    }

    private static void write(ModelledStorage node, int count) {
        for (int i = 0; i < count; i++) {
            Key key = anyKey(node.random);
            VersionSet before = node.model.getOrDefault(key, VersionSet.EMPTY);
            if (node.random.nextBoolean()) {
                assertEquals(before, node.storage.store().read(0, key));
            }
            switch (node.random.nextInt(8)) {
                case 0 -> node.purge(key);
                case 3 -> {
                    if (!before.isEmpty()) {
                        node.set(key, Stub.inPlaceOfExpired(before, ModelledStorage.NOW));
                    }
                }
                case 1 -> node.set(key, before.put(CausalContext.EMPTY, node.version(content(node))));
                case 2 -> node.set(key, Register.promising(before, new Ballot(1 + node.random.nextInt(1_000), 1, 0)));
                default -> node.put(key, content(node));
            }
        }
    }

    private static Content content(ModelledStorage node) {
        return switch (node.random.nextInt(16)) {
            case 0, 1 -> Content.delete();
            case 2, 3 ->
                node.noise(List.of(10, 300, 17_000).get(node.random.nextInt(3)))
                        .withExpiry(ModelledStorage.NOW + node.random.nextInt(3) - 1);
            case 4 -> node.noise(16_300 + node.random.nextInt(200));
            case 5 -> Content.value(Bytes.utf8("text ".repeat(node.random.nextInt(8_000))), "text/plain");
            default -> node.noise(node.random.nextInt(2_000));
        };
    }

    /** A restore writes keys in token order, so its SSTables hardly overlap, and their merge keeps most blocks. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_merge_of_adjacent_sstables_has_the_writes_and_purges_that_came_in_between(boolean isRewrite)
            throws IOException {
        int keysPerSstable = 201;
        List<Key> keys = IntStream.range(0, MergePolicy.TIER_SSTABLES * keysPerSstable)
                .mapToObj(ModelledStorage::key)
                .sorted()
                .toList();
        try (ModelledStorage node = new ModelledStorage(directory, 1, 1 << 20)) {
            for (int i = 0; i < keys.size(); i++) {
                node.put(
                        keys.get(i),
                        i % 97 == 0 ? node.noise(6_000) : Content.value(Bytes.utf8((i + " ").repeat(200)), ""));
                if ((i + 1) % keysPerSstable == 0) {
                    node.put(keys.get(node.random.nextInt(i)), node.noise(100));
                    node.purge(keys.get(node.random.nextInt(i)));
                    node.flush();
                }
            }
            node.merge(isRewrite, () -> {});

            assertThat(Fixture.partitionFiles(node.storage).known().shape(0).sstables())
                    .isOne();
            node.failPower();
            node.check();
            assertThat(node.scrub()).isZero();
        }
    }
}
