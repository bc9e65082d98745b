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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the storage with a plain map through writes, purges, flushes, merges, copies and power failures. More seeds:
 * {@code -Dgramme.test.storageSeeds=200}.
 */
@Tag("slow")
class StorageModelTest {
    private static final int KEYS = 400;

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
}
