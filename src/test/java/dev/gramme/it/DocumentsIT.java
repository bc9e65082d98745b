package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.DocumentLoad;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Namespaces;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Twenty clients change two documents at all of five nodes. Meanwhile nodes are killed and paused, and the network is
 * partitioned. So several nodes carry out the same change: a paused one when it wakes up, and one on the other side of
 * a network partition before the sides meet again.
 */
@Tag("native-in-ci")
@Tag("mostly-waits")
class DocumentsIT {
    private static final int NODES_ON_THE_LEFT = 3;
    private static final int NODES = 5;
    private static final int CLIENTS = 20;
    private static final int SOME = 10;
    private static final Duration GAP = Duration.ofMillis(150);

    @TempDir
    private Path directory;

    @Test
    void each_acknowledged_change_is_there_once_after_kills_and_pauses_and_a_network_partition() throws Exception {
        try (Namespaces network = Namespaces.make(directory, NODES_ON_THE_LEFT);
                TestCluster cluster = TestCluster.start(directory, network, NODES);
                DocumentLoad load = DocumentLoad.start(cluster, CLIENTS, GAP)) {
            load.awaitAcknowledged(cluster.nodes(), SOME);
            List<TestNode> owners = owners(cluster);
            killAndPause(load, owners.get(0), owners.get(1));
            load.awaitAcknowledged(cluster.nodes(), SOME);
            splitAndPause(load, network, cluster);
            load.awaitAcknowledged(cluster.nodes(), SOME);
            load.close();
            assertThat(load.wrong()).isEmpty();
            Members.awaitAllUp(cluster);
            Members.awaitNoHints(cluster);
            Members.awaitComplete(cluster);
            cluster.nodes().forEach(load::assertEachChangeOnce);
        }
    }

    /** Returns the nodes that own the counter. Only they carry out changes while they can be reached. */
    private static List<TestNode> owners(TestCluster cluster) {
        JsonNode explained = Values.json(
                cluster.node(1).get("/v1/explain/" + DocumentLoad.COUNTER).body());
        return explained
                .path("replicas")
                .valueStream()
                .filter(replica -> replica.path("owner").asBoolean())
                .map(replica -> cluster.node(replica.path("node").asText()))
                .toList();
    }

    private static void killAndPause(DocumentLoad load, TestNode killed, TestNode paused) throws InterruptedException {
        killed.kill9();
        paused.pause();
        load.awaitUnanswered(paused, CLIENTS);
        paused.resume();
        killed.start().awaitReady();
    }

    /**
     * Lets both sides take changes. Then one of the two nodes on the right is alone, and can store no second replica.
     */
    private static void splitAndPause(DocumentLoad load, Namespaces network, TestCluster cluster)
            throws IOException, InterruptedException {
        network.cut();
        load.awaitAcknowledged(cluster.nodes(), SOME);
        TestNode paused = cluster.node(NODES);
        paused.pause();
        load.awaitUnanswered(paused, CLIENTS);
        network.heal();
        paused.resume();
    }
}
