package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.settings.StorageSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers run concurrently with the real threads that flush, merge, rewrite and reopen a file. */
@Tag("slow")
class ReadsDuringMergesTest {
    private static final int KEYS = 200;
    private static final int ROUNDS = Integer.getInteger("gramme.test.mergeRounds", 16);

    private final AtomicIntegerArray written = new AtomicIntegerArray(KEYS);
    private volatile boolean isDone;

    @Test
    void a_reader_never_fails_and_never_finds_an_older_state(@TempDir Path directory) {
        StorageSettings settings =
                Fixture.segments(Fixture.with(Fixture.settings(directory), "test", "n1", 1, 3), 1 << 20, 4_000);
        try (NodeStorage storage = NodeStorage.open(settings);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            List<CompletableFuture<Void>> readers = IntStream.range(0, 3)
                    .mapToObj(seed -> CompletableFuture.runAsync(() -> read(storage, new Random(seed)), threads))
                    .toList();
            try {
                write(storage);
                Awaitility.await()
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> storage.fileStatus().merges() > 0);
            } finally {
                isDone = true;
            }
            readers.forEach(Fixture::await);
            assertThat(storage.status().damage()).isEmpty();
        }
    }

    private void write(NodeStorage storage) {
        Random random = new Random(1);
        for (int round = 1; round <= ROUNDS; round++) {
            for (int number = round % 2; number < KEYS; number += 2) {
                VersionSet state =
                        Fixture.state(new Dot(1, round), Fixture.randomBytes(random, number < 2 ? 20_000 : 3_000));
                Fixture.persist(storage, new Mutation.SetState(0, ModelledStorage.key(number), state));
                written.set(number, round);
            }
            assertThat(storage.checkpoint()).isTrue();
        }
    }

    private void read(NodeStorage storage, Random random) {
        while (!isDone) {
            int number = random.nextInt(KEYS);
            long least = written.get(number);
            VersionSet found = storage.store().readUncached(0, ModelledStorage.key(number));
            assertThat(found.isEmpty() ? 0 : found.latestValue().dot().counter())
                    .isGreaterThanOrEqualTo(least);
        }
    }
}
