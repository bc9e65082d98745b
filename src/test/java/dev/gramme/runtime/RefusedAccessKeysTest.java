package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.SecretText;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RefusedAccessKeysTest {
    private final Vertx vertx = Vertx.vertx();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private InProcessNode start() {
        InProcessNode node = new InProcessNode(
                InProcessNode.alone(directory, Map.of()), "127.0.0.1:0", vertx, new SimpleMeterRegistry());
        node.awaitReady();
        return node;
    }

    private static void change(InProcessNode node, AccessKeyChange change) {
        assertThat(node.accessKeys().change(change).await().indefinitely().refusal())
                .isEmpty();
    }

    private static boolean isConfirmed(InProcessNode node) {
        return node.accessKeys()
                .compare(/* toAll= */ true)
                .await()
                .indefinitely()
                .isMajority();
    }

    private static void awaitConfirmation(InProcessNode node) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> isConfirmed(node));
    }

    @Test
    void a_revocation_is_confirmed_only_once_the_disk_has_taken_it() throws IOException {
        try (InProcessNode node = start()) {
            AccessKey first = AccessKey.ofDisk(Grant.everything("first"), SecretText.hash("first"), 0);
            change(node, new AccessKeyChange.Install(first, false));
            change(node, new AccessKeyChange.Add(Grant.everything("leaked"), SecretText.hash("leaked"), ""));
            awaitConfirmation(node);
            // The new file can't be created while a directory with contents has its name.
            Path obstacle = Files.createDirectories(directory.resolve("access-keys.new/obstacle"));

            change(node, new AccessKeyChange.Remove("leaked"));

            assertThat(isConfirmed(node)).isFalse();
            assertThat(node.accessKeys().table().named("leaked")).isEmpty();
            Files.delete(obstacle);
            awaitConfirmation(node);
        }
        try (InProcessNode restarted = start()) {
            assertThat(restarted.accessKeys().table().named("leaked")).isEmpty();
        }
    }
}
