package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gramme.runtime.beans.FollowedChange;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.testing.FreePorts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FollowedFileTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final List<Vertx> vertxOfNodes = List.of(Vertx.vertx(), Vertx.vertx());
    private final List<String> bridges =
            FreePorts.next(2).stream().map(port -> "127.0.0.1:" + port).toList();
    private final List<FollowedChange> audited = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        vertxOfNodes.forEach(Vertx::close);
    }

    @Test
    void nodes_create_and_shrink_their_ring_by_the_number_in_a_file() throws IOException {
        Path size = directory.resolve("size");
        try (InProcessNode first = start(0, size);
                InProcessNode second = start(1, size)) {
            await().atMost(TIMEOUT).until(() -> first.problems().toString().contains("the size can't be read"));

            Files.writeString(size, "2");
            await().atMost(TIMEOUT).until(() -> members(second) == 2);
            Files.writeString(size, "1");
            second.askToStop();
            await().atMost(TIMEOUT).until(second::mayStop);

            assertThat(members(first)).isEqualTo(1);
            assertThat(audited).flatMap(FollowedChange::changes).containsExactly("leave vm-1");
        }
    }

    private static int members(InProcessNode node) {
        return node.ring().view().topology().members().size();
    }

    private InProcessNode start(int number, Path size) {
        Map<String, String> settings = Map.of(
                "node-id", "vm-" + number,
                "follow", size.toString(),
                "bridge", bridges.get(number),
                "seeds", String.join(",", bridges),
                "data", directory.resolve("vm-" + number).toString(),
                "partitions", "4",
                "replicas", "1");
        NodeConfig config = new NodeConfig(setting -> Given.of(settings.get(setting.name()), "the test"));
        InProcessNode node =
                new InProcessNode(config, "127.0.0.1:0", vertxOfNodes.get(number), new SimpleMeterRegistry());
        node.follow(audited::add);
        return node;
    }
}
