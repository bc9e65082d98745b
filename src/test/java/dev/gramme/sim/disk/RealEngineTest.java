package dev.gramme.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.sim.engine.Randomness;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.settings.Durability;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RealEngineTest {
    @TempDir
    private Path directory;

    @Test
    void work_during_a_flush_does_not_close_the_flushed_file_to_open_others() {
        try (RealEngine engine = withFewOpenFiles()) {
            IntStream.range(0, Fixture.PARTITIONS).forEach(number -> write(engine, number, 1));
            assertThat(engine.storage().checkpoint()).isTrue();
            AtomicInteger interruptions = new AtomicInteger();
            for (int counter = 2; counter < 10; counter++) {
                write(engine, 0, counter);
                engine.maintain(() -> {
                    interruptions.incrementAndGet();
                    IntStream.range(1, Fixture.PARTITIONS)
                            .forEach(other -> engine.storage().store().readUncached(other, Fixture.key(other)));
                });
                assertThat(engine.storage().status().unavailableFiles()).isEmpty();
            }
            assertThat(interruptions).hasPositiveValue();
        }
    }

    private RealEngine withFewOpenFiles() {
        for (int seed = 1; ; seed++) {
            RealEngine engine = new RealEngine(
                    directory.resolve("seed" + seed), Fixture.PARTITIONS, Durability.SYNC, new Randomness(seed));
            if (engine.limits().maxOpenFiles() < Integer.MAX_VALUE) {
                return engine;
            }
            engine.close();
        }
    }

    private static void write(RealEngine engine, int number, long counter) {
        engine.await(engine.persist(List.of(Fixture.set(number, Fixture.state(counter, "value")))));
    }
}
