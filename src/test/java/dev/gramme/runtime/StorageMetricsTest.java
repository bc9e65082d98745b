package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gramme.http.ScriptedNode;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageMetricsTest {
    @TempDir
    private Path directory;

    @Test
    void the_end_of_the_last_complete_scrub_is_unix_time_in_seconds() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (NodeStorage storage = NodeStorage.open(Fixture.settings(directory))) {
            new StorageMetrics(storage, new ScriptedNode(), new NodeMetrics(registry)).register();
            Gauge complete = registry.get("gramme.scrub.last.complete.seconds").gauge();
            assertThat(complete.value()).isZero();

            double before = System.currentTimeMillis() / 1e3;
            storage.scrub().readAllNow();
            await().pollInterval(Duration.ofMillis(5))
                    .until(() -> storage.scrub().status().partsLeft() == 0);

            assertThat(complete.value()).isBetween(before, System.currentTimeMillis() / 1e3);
        }
    }
}
