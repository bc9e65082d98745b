package dev.gramme.it.torture.soak;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.it.harness.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.awaitility.Awaitility;

/**
 * A queue in a table with an index on the status. A job is open for half of its life, then done, and then deleted.
 * Before each change, the client asks for the head of the queue, which lies behind all tombstones.
 */
final class Jobs implements Churn {
    static final int VALUE_BYTES = 1 << 10;

    private static final String ALL_JOBS = """
            {"TableName":"jobs", "ConsistentRead":true,
             "KeyConditionExpression":"id = :v", "ExpressionAttributeValues":{":v":{"S":"queue"}}}""";
    private static final String OPEN_JOBS = """
            {"TableName":"jobs", "IndexName":"by_phase",
             "KeyConditionExpression":"phase = :v", "ExpressionAttributeValues":{":v":{"S":"open"}}}""";

    private final SoakClient client;
    private final Plan plan;

    /** The jobs that may exist: from before their put until their delete is acknowledged. */
    private final NavigableSet<Integer> stored = new ConcurrentSkipListSet<>();
    /** Likewise, until the change of their status is acknowledged. */
    private final NavigableSet<Integer> open = new ConcurrentSkipListSet<>();

    private int nextJob;

    Jobs(SoakClient client, Plan plan) {
        this.client = client;
        this.plan = plan;
    }

    @Override
    public void create() {
        client.call("CreateTable", """
                {"TableName":"jobs", "BillingMode":"PAY_PER_REQUEST",
                 "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}, {"AttributeName":"nr","KeyType":"RANGE"}],
                 "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},
                   {"AttributeName":"nr","AttributeType":"N"}, {"AttributeName":"phase","AttributeType":"S"}],
                 "GlobalSecondaryIndexes":[{"IndexName":"by_phase", "Projection":{"ProjectionType":"ALL"}, "KeySchema":
                   [{"AttributeName":"phase","KeyType":"HASH"}, {"AttributeName":"nr","KeyType":"RANGE"}]}]}
                """, "ResourceInUseException");
    }

    @Override
    public void live(int number, Schedule schedule) throws InterruptedException {
        int job = enqueue();
        // The conditions keep a delayed attempt from undoing the next step.
        client.call("PutItem", """
                {"TableName":"jobs", "ConditionExpression":"attribute_not_exists(nr)",
                 "Item":{"id":{"S":"queue"}, "nr":{"N":"%d"}, "phase":{"S":"open"}, "body":{"S":"%s"}}}
                """.formatted(job, Payloads.of(job, VALUE_BYTES)), "ConditionalCheckFailedException");

        schedule.awaitSecond(schedule.seconds() + plan.ttl() / 2.0);
        int oldestOpen = open.first();
        List<Integer> indexHead = query(OPEN_JOBS, 1);
        client.call("UpdateItem", """
                {"TableName":"jobs", "Key":{"id":{"S":"queue"}, "nr":{"N":"%d"}}, "UpdateExpression":"SET phase = :v",
                 "ConditionExpression":"attribute_exists(nr)", "ExpressionAttributeValues":{":v":{"S":"done"}}}
                """.formatted(job));
        open.remove(job);

        schedule.awaitSecond(schedule.seconds() + plan.ttl() / 2.0);
        int oldest = stored.first();
        List<Integer> head = query(ALL_JOBS, 1);
        client.call("DeleteItem", """
                {"TableName":"jobs", "Key":{"id":{"S":"queue"}, "nr":{"N":"%d"}},
                 "ConditionExpression":"phase = :v", "ExpressionAttributeValues":{":v":{"S":"done"}}}
                """.formatted(job), "ConditionalCheckFailedException");
        stored.remove(job);

        // These checks come last, so that a failure leaves no job at the head. An index may lag, so it may lack jobs.
        assertThat(indexHead).as("the first open job, from %d on", oldestOpen).allMatch(first -> first >= oldestOpen);
        assertThat(head)
                .as("the first job, from %d to %d", oldest, job)
                .anyMatch(first -> first >= oldest && first <= job);
    }

    /** Numbers the jobs in the order in which they enter the sets, because their threads may start in any order. */
    private synchronized int enqueue() {
        stored.add(nextJob);
        open.add(nextJob);
        return nextJob++;
    }

    /** Compares the table and its index with the jobs that are left. No request may be in flight. */
    void checkRemaining() {
        assertThat(query(ALL_JOBS, Integer.MAX_VALUE)).as("all jobs").isEqualTo(List.copyOf(stored));
        Awaitility.await("the index has the open jobs")
                .pollInterval(Duration.ofSeconds(1))
                .atMost(SoakClient.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(query(OPEN_JOBS, Integer.MAX_VALUE)).isEqualTo(List.copyOf(open)));
    }

    private List<Integer> query(String query, int limit) {
        ObjectNode request = ((ObjectNode) Values.json(query)).put("Limit", limit);
        List<Integer> jobs = new ArrayList<>();
        JsonNode page;
        do {
            page = client.call("Query", request.toString());
            for (JsonNode item : page.path("Items")) {
                int job = item.at("/nr/N").asInt();
                assertThat(item.at("/body/S").asText()).isEqualTo(Payloads.of(job, VALUE_BYTES));
                jobs.add(job);
            }
            request.set("ExclusiveStartKey", page.get("LastEvaluatedKey"));
        } while (jobs.size() < limit && page.has("LastEvaluatedKey"));
        return jobs;
    }
}
