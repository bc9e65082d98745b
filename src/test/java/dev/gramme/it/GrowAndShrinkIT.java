package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.AcknowledgedKey;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Load;
import dev.gramme.it.harness.LoadPeriod;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.PreloadedValues;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.ReadBack;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Grows a cluster from three nodes to five, shrinks it to four and replaces a node that lost its disk, all under load
 * with strict quorums. Every read must return the last acknowledged write of its key, and a retry must clear every
 * failed request. Latencies depend on the machine, so they are only printed.
 */
@Tag("native-in-ci")
@Tag("mostly-waits")
class GrowAndShrinkIT {
    private static final String STRICT = "?quorum=strict";
    private static final int CLIENTS = 12;
    private static final int PER_SECOND = 80;
    private static final int REQUESTS_PER_PERIOD = 200;

    @TempDir
    private Path directory;

    private final StringBuilder plans = new StringBuilder();

    @Test
    void a_cluster_grows_shrinks_and_replaces_a_node_under_load() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3)) {
            Members.awaitAllUp(cluster);
            Members.awaitComplete(cluster);
            PreloadedValues preloaded = PreloadedValues.write(cluster);
            growShrinkAndReplace(cluster, preloaded);
        }
    }

    private void growShrinkAndReplace(TestCluster cluster, PreloadedValues preloaded) throws Exception {
        try (Load load = Load.start(cluster, STRICT, CLIENTS, PER_SECOND, "warm-up")) {
            load.awaitRequests(REQUESTS_PER_PERIOD);
            LoadPeriod before = load.period("before, three nodes");
            load.awaitRequests(2 * REQUESTS_PER_PERIOD);

            load.period("two nodes start");
            List<TestNode> joining = List.of(cluster.add("n4"), cluster.add("n5"));
            joining.forEach(cluster::forget);
            LoadPeriod growing = load.period("three to five");
            growToFive(cluster, joining);
            load.period("five nodes");
            load.awaitRequests(REQUESTS_PER_PERIOD);

            LoadPeriod shrinking = load.period("five to four");
            TestNode left = shrinkToFour(cluster);
            assertHoldsNothing(left);
            assertThat(left.stop()).isIn(0, 143);
            load.period("four nodes");
            load.awaitRequests(REQUESTS_PER_PERIOD);

            load.period("one is killed, another starts");
            TestNode successor = killAndStartSuccessor(cluster);
            LoadPeriod replacing = load.period("replaced");
            replaceDeadNode(cluster, successor);
            load.period("after");
            load.awaitRequests(REQUESTS_PER_PERIOD);

            List<AcknowledgedKey> acknowledged = load.stop();
            String ratios = ratios("three to five", before, growing)
                    + ratios("five to four", before, shrinking)
                    + ratios("replaced", before, replacing);
            Figures.show("grow-and-shrink", plans + "\n" + load.table() + ratios);
            assertThat(load.wrong()).isEmpty();
            Members.awaitNoHints(cluster);
            Operator.awaitSettled(cluster.nodes(), 4);
            ReadBack.everywhere(cluster.nodes(), acknowledged, "?r=3&quorum=strict");
            ReadBack.everywhere(cluster.nodes(), acknowledged, "?r=2");
            preloaded.assertReadBack(cluster, "?r=2");
            preloaded.assertReadBack(cluster, "?r=3&quorum=strict");
        }
    }

    /** Clients use the new nodes as soon as those are ready. */
    private void growToFive(TestCluster cluster, List<TestNode> joining) {
        plans.append(Operator.summary("three to five", Operator.commitJoins(cluster.node("n1"), "n4", "n5")));
        joining.forEach(TestNode::awaitReady);
        joining.forEach(cluster::remember);
        Operator.awaitSettled(cluster.nodes(), 2);
    }

    /** Removes a node with the command line. Returns that node, which clients no longer use. */
    private TestNode shrinkToFour(TestCluster cluster) throws IOException, InterruptedException {
        TestNode leaver = cluster.node("n2");
        String url = cluster.node("n4").url();
        Program.Run staged = Program.run(directory, "cluster", "leave", "n2", "--url", url);
        assertThat(staged.status()).as(staged.err()).isZero();
        plans.append(staged.out());
        Program.Run committed = Program.run(directory, "cluster", "commit", "--yes", "--watch", "--url", url);
        assertThat(committed.status()).as(committed.err()).isZero();
        plans.append(committed.out());
        Operator.awaitSettled(cluster.nodes(), 3);
        cluster.forget(leaver);
        return leaver;
    }

    /** Kills a node and deletes its data. Returns the node that will replace it. */
    private TestNode killAndStartSuccessor(TestCluster cluster) throws InterruptedException {
        TestNode dead = cluster.node("n3");
        dead.kill9();
        dead.wipe();
        cluster.forget(dead);
        TestNode successor = cluster.add("n6");
        cluster.forget(successor);
        TestNode at = cluster.node("n5");
        Awaitility.await("the killed node is down, and its replacement is known")
                .atMost(Duration.ofMinutes(1))
                .until(() -> "down".equals(Members.liveness(at).get("n3"))
                        && Members.liveness(at).containsKey("n6"));
        return successor;
    }

    private void replaceDeadNode(TestCluster cluster, TestNode successor) {
        TestNode at = cluster.node("n5");
        JsonNode plan = Operator.replace(at, "n3", successor.id());
        plans.append(Operator.summary("replaced", plan));
        Operator.commit(at, plan);
        successor.awaitReady();
        cluster.remember(successor);
        Operator.awaitSettled(cluster.nodes(), 4);
    }

    private static void assertHoldsNothing(TestNode left) {
        Awaitility.await("the node that left has deleted its data")
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    JsonNode status = Operator.status(left);
                    assertThat(status.path("ring").path("members").toString()).doesNotContain(left.id());
                    for (JsonNode member : status.path("members")) {
                        if (member.path("id").asText().equals(left.id())) {
                            assertThat(member.path("partitions").asInt()).isZero();
                            assertThat(member.path("storedBytes").asLong())
                                    .as(status.toPrettyString())
                                    .isZero();
                        }
                    }
                });
    }

    private static String ratios(String what, LoadPeriod before, LoadPeriod during) {
        return String.format(
                Locale.ROOT,
                "p99 %s as a multiple of before: puts %.1f, gets %.1f%n",
                what,
                during.putP99() / before.putP99(),
                during.getP99() / before.getP99());
    }
}
