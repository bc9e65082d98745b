package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.runtime.beans.RefusedBucketException;
import dev.gramme.runtime.beans.UnsavedChangeException;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.testing.FreePorts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RefusedBucketPropertiesTest {
    private final Vertx vertx = Vertx.vertx();
    private final Vertx otherVertx = Vertx.vertx();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        Future.join(vertx.close(), otherVertx.close())
                .toCompletionStage()
                .toCompletableFuture()
                .join();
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
            assertThatThrownBy(() -> setTtl(node)).isInstanceOf(RefusedBucketException.class);
            Files.delete(obstacle);
            Awaitility.await().ignoreException(RefusedBucketException.class).untilAsserted(() -> setTtl(node));
        }
    }

    @Test
    void a_property_that_another_member_has_confirmed_is_acknowledged() throws IOException {
        List<String> bridges = List.of("127.0.0.1:" + FreePorts.next(), "127.0.0.1:" + FreePorts.next());
        try (InProcessNode full = member(0, bridges, vertx);
                InProcessNode other = member(1, bridges, otherVertx)) {
            full.awaitReady();
            other.awaitReady();
            Awaitility.await().until(() -> full.buckets().now().isConfirmed());
            Files.createDirectories(directory.resolve("n0/buckets.new/obstacle"));

            setTtl(full);

            assertThat(other.buckets().properties("sessions").ttlSeconds()).isEqualTo(60);
        }
    }

    private InProcessNode member(int number, List<String> bridges, Vertx own) {
        String id = "n" + number;
        String members = "n0=" + bridges.get(0) + ",n1=" + bridges.get(1);
        NodeConfig config = InProcessNode.alone(
                directory.resolve(id), Map.of("node-id", id, "bridge", bridges.get(number), "members", members));
        return new InProcessNode(config, "127.0.0.1:0", own, new SimpleMeterRegistry());
    }
}
