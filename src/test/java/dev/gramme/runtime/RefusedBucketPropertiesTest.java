package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.runtime.beans.UnsavedChangeException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RefusedBucketPropertiesTest {
    private final Vertx vertx = Vertx.vertx();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private static void setTtl(InProcessNode node) {
        BucketProperties asked = BucketProperties.builder("sessions")
                .quorums(1, 1)
                .ttlSeconds(60)
                .build();
        node.buckets().set(asked, Set.of(BucketProperty.TTL)).await().indefinitely();
    }

    @Test
    void a_property_is_used_at_once_but_acknowledged_only_once_the_disk_has_taken_it() throws IOException {
        try (InProcessNode node = new InProcessNode(
                InProcessNode.alone(directory, Map.of()), "127.0.0.1:0", vertx, new SimpleMeterRegistry())) {
            node.awaitReady();
            // The new file can't be created while a directory with contents has its name.
            Path obstacle = Files.createDirectories(directory.resolve("buckets.new/obstacle"));

            assertThatThrownBy(() -> setTtl(node)).isInstanceOf(UnsavedChangeException.class);

            assertThat(node.buckets().properties("sessions").ttlSeconds()).isEqualTo(60);
            Files.delete(obstacle);
            setTtl(node);
        }
    }
}
