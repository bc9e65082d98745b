package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Namespaces;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.Retries;
import dev.gramme.it.harness.StrongCounter;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Conditions hold among real processes, whatever happens to fewer than half of a key's owners. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class StrongBucketIT {
    private static final int RACES = 100;
    private static final int CLIENTS = 20;
    private static final String STRONG = "{\"consistency\":\"strong\"}";

    @TempDir
    private Path directory;

    @Test
    void creates_have_one_winner_and_a_counter_stays_exact_through_faults_and_changes_of_the_ring() throws Exception {
        try (Namespaces network = Namespaces.make(directory, 3);
                TestCluster cluster = TestCluster.start(directory, network, 4, "--partitions", "16")) {
            Members.awaitAllUp(cluster);
            Members.awaitComplete(cluster);
            onlyAnEmptyBucketBecomesStrong(cluster);
            eachRaceHasOneWinner(cluster);
            worksAsElsewhere(cluster);

            try (StrongCounter counter = new StrongCounter(cluster.nodes(), CLIENTS)) {
                counter.awaitProgress();
                killAndPause(cluster, counter);
                split(network, cluster, counter);
                joinAndReplace(cluster, counter);
                counter.assertExact();
            }
        }
    }

    private static HttpResponse<String> setBucket(TestNode node, String bucket, String json) {
        return node.put("/v1/buckets/" + bucket, json, "Content-Type", "application/json");
    }

    private static void onlyAnEmptyBucketBecomesStrong(TestCluster cluster) {
        Retries.untilAnswered(() -> cluster.node(1).put("/v1/kv/used/key", "value"));
        assertThat(Retries.untilAnswered(() -> setBucket(cluster.node(2), "used", STRONG))
                        .statusCode())
                .isEqualTo(409);

        HttpResponse<String> set = Retries.untilAnswered(() -> setBucket(cluster.node(2), "accounts", STRONG));
        assertThat(set.statusCode()).as(set.body()).isEqualTo(200);
        Awaitility.await()
                .untilAsserted(() -> cluster.nodes()
                        .forEach(node -> assertThat(
                                        node.get("/v1/buckets/accounts").body())
                                .contains("\"consistency\":\"strong\"")));
        assertThat(setBucket(cluster.node(3), "accounts", "{\"consistency\":\"eventual\"}")
                        .statusCode())
                .isEqualTo(409);
    }

    private static void eachRaceHasOneWinner(TestCluster cluster) throws InterruptedException {
        try (ExecutorService racers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int race = 0; race < RACES; race++) {
                String path = "/v1/kv/accounts/name-" + race;
                List<Callable<String>> creates = new ArrayList<>();
                for (TestNode node : cluster.nodes()) {
                    creates.add(() -> Retries.untilAnswered(() -> node.put(
                                            path, node.id(), "If-None-Match", "*", "Idempotency-Key", node.id()))
                                    .statusCode()
                            + " " + node.id());
                }
                List<String> answers = racers.invokeAll(creates).stream()
                        .map(Future::resultNow)
                        .sorted()
                        .toList();

                String winner =
                        Retries.untilAnswered(() -> cluster.node(1).get(path)).body();
                assertThat(answers.getFirst()).isEqualTo("204 " + winner);
                assertThat(answers.subList(1, answers.size())).allMatch(answer -> answer.startsWith("412"));
            }
        }
    }

    /** Renews an expiry, sends a batch, explains a key, and deletes in the background. */
    private static void worksAsElsewhere(TestCluster cluster) {
        TestNode node = cluster.node(3);
        String lease = "/v1/kv/accounts/lease";
        String tag = Retries.untilAnswered(() -> node.put(lease, "n3", "Gramme-Ttl", "600"))
                .headers()
                .firstValue("ETag")
                .orElseThrow();
        HttpResponse<String> renewed = Retries.untilAnswered(() -> node.send(
                lease,
                request -> request.headers("If-Match", tag, "Gramme-Ttl", "6000")
                        .method("PATCH", HttpRequest.BodyPublishers.noBody())));
        assertThat(renewed.headers().firstValue("ETag")).contains(tag);
        assertThat(Retries.untilAnswered(() -> node.get(lease)).headers().firstValue("Gramme-Expires"))
                .isEqualTo(renewed.headers().firstValue("Gramme-Expires"));
        assertThat(node.get("/v1/explain/accounts/lease").statusCode()).isEqualTo(200);

        String create =
                "{\"op\":\"put\",\"bucket\":\"accounts\",\"key\":\"lease\",\"text\":\"n1\",\"ifNoneMatch\":\"*\"}";
        assertThat(node.post("/v1/batch", "[" + create + "]").body()).contains("\"status\":412");

        assertThat(Retries.untilAnswered(() -> node.send("/v1/kv/accounts?prefix=name-", HttpRequest.Builder::DELETE))
                        .statusCode())
                .isEqualTo(202);
        Awaitility.await("only the lease is left")
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(node.get("/v1/kv/accounts").body())
                        .isEqualTo("{\"bucket\":\"accounts\",\"keys\":[{\"key\":\"lease\"}]}"));
    }

    /** Returns the owner that proposes for the counter while all are up. */
    private static TestNode proposer(TestCluster cluster) {
        JsonNode explained =
                Values.json(Retries.untilAnswered(() -> cluster.node(1).get("/v1/explain/" + StrongCounter.KEY))
                        .body());
        return cluster.node(explained.path("replicas").get(0).path("node").asText());
    }

    private static void killAndPause(TestCluster cluster, StrongCounter counter) throws InterruptedException {
        TestNode proposer = proposer(cluster);
        TestNode other = cluster.node(proposer == cluster.node(1) ? 2 : 1);
        proposer.kill9();
        counter.awaitProgress();
        assertThat(setBucket(other, "later", STRONG).statusCode()).isEqualTo(200);
        proposer.start().awaitReady();
        counter.awaitProgress();

        proposer.pause();
        counter.awaitProgress();
        proposer.resume();
        counter.awaitProgress();
    }

    /** The fourth node is alone. It refuses strong keys, and goes on with others. */
    private static void split(Namespaces network, TestCluster cluster, StrongCounter counter)
            throws IOException, InterruptedException {
        TestNode alone = cluster.node(4);
        network.cut();
        counter.awaitProgress();
        Awaitility.await("a refusal that says why")
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                alone.get("/v1/kv/" + StrongCounter.KEY).body())
                        .contains("more than half of its owners"));
        assertThat(alone.put("/v1/kv/used/key?w=1", "value").statusCode()).isEqualTo(204);
        network.heal();
        Members.awaitAllUp(cluster);
    }

    private static void joinAndReplace(TestCluster cluster, StrongCounter counter) throws InterruptedException {
        cluster.add("n5");
        Operator.commitJoins(cluster.node(1), "n5");
        Operator.awaitSettled(cluster.nodes(), 2);
        counter.awaitProgress();

        TestNode dead = proposer(cluster);
        dead.kill9();
        cluster.forget(dead);
        TestNode operator = cluster.node(1);
        cluster.add("n6");
        String replace = "{\"old\":\"" + dead.id() + "\",\"new\":\"n6\"}";
        Awaitility.await("the replacement is staged")
                .atMost(Duration.ofMinutes(1))
                .until(() -> operator.post("/v1/cluster/replace", replace).statusCode() == 200);
        Operator.commit(operator, Values.json(operator.get("/v1/cluster/plan").body()));
        Operator.awaitSettled(cluster.nodes(), 3);
        counter.awaitProgress();
    }
}
