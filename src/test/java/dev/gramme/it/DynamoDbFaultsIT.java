package dev.gramme.it;

import static dev.gramme.it.harness.DynamoDb.n;
import static dev.gramme.it.harness.DynamoDb.s;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.DynamoDb;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Namespaces;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Clients of DynamoDB's API count and fill a set, while a node is killed and while the network is partitioned. */
@Tag("native-in-ci")
@Tag("mostly-waits")
class DynamoDbFaultsIT {
    private static final Map<String, AttributeValue> KEY = Map.of("id", s("shop"));
    private static final int CLIENTS = 6;
    private static final int ADDS = 25;

    @TempDir
    private Path directory;

    private final AtomicInteger added = new AtomicInteger();

    @Test
    void a_strong_table_counts_each_retried_add_once_through_a_kill() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, "--dynamodb", "--partitions", "8")) {
            create(cluster, false);
            addAt(cluster.nodes(), "", () -> {
                Awaitility.await()
                        .pollInterval(Duration.ofMillis(10))
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> added.get() > ADDS);
                cluster.node(2).kill9();
                return cluster.node(2).start();
            });
            cluster.awaitReady();

            assertHas(cluster.node(3), CLIENTS * ADDS);
        }
    }

    @Test
    void an_always_writable_table_has_the_adds_of_both_sides_of_a_network_partition_once() throws Exception {
        try (Namespaces network = Namespaces.make(directory, 2);
                TestCluster cluster = TestCluster.start(directory, network, 3, "--dynamodb", "--partitions", "8")) {
            create(cluster, true);
            addAt(cluster.nodes(), "before", () -> null);
            network.cut();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Collections.frequency(
                                    Members.liveness(cluster.node(3)).values(), "down")
                            == 2);
            addAt(cluster.nodes(), "split", () -> null);
            network.heal();
            Members.awaitAllUp(cluster);
            Members.awaitNoHints(cluster);

            cluster.nodes().forEach(node -> assertHas(node, 2 * CLIENTS * ADDS));
        }
    }

    private static void create(TestCluster cluster, boolean isAlwaysWritable) {
        Members.awaitAllUp(cluster);
        Members.awaitComplete(cluster);
        DynamoDb.at(cluster.node(1), "any", "any").createTable(DynamoDb.simpleTable("counts", isAlwaysWritable));
    }

    /** Each client adds at one node. Its SDK repeats a call for as long as it takes. */
    private void addAt(List<TestNode> nodes, String round, Callable<?> meanwhile) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> clients = new ArrayList<>();
            for (int number = 0; number < CLIENTS; number++) {
                DynamoDbClient client = DynamoDb.builder(
                                nodes.get(number % nodes.size()).url(), "any", "any")
                        .overrideConfiguration(
                                retries -> retries.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                        .maxAttempts(200)
                                        .circuitBreakerEnabled(false)
                                        .backoffStrategy(BackoffStrategy.fixedDelay(Duration.ofMillis(400)))
                                        .build()))
                        .build();
                String name = round + number + '-';
                clients.add(threads.submit(() -> IntStream.range(0, ADDS).forEach(i -> add(client, name + i))));
            }
            meanwhile.call();
            for (Future<?> client : clients) {
                client.get();
            }
        }
    }

    private void add(DynamoDbClient client, String element) {
        client.updateItem(update -> update.tableName("counts")
                .key(KEY)
                .updateExpression("ADD visits :one, visitors :who")
                .expressionAttributeValues(Map.of(":one", n(1), ":who", AttributeValue.fromSs(List.of(element)))));
        added.incrementAndGet();
    }

    private static void assertHas(TestNode node, int adds) {
        DynamoDbClient client = DynamoDb.at(node, "any", "any");
        DynamoDb.insist(() -> {
            Map<String, AttributeValue> item = client.getItem(
                            get -> get.tableName("counts").key(KEY).consistentRead(true))
                    .item();
            assertThat(item).containsEntry("visits", n(adds));
            assertThat(item.get("visitors").ss()).hasSize(adds);
        });
    }
}
