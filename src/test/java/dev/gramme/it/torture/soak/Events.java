package dev.gramme.it.torture.soak;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.SplittableRandom;

/** A table with a TTL. Each item must be there until it expires, and must be deleted soon afterwards. */
final class Events implements Churn {
    /** Unlike a session, an event is small enough to be stored within the SSTables. */
    static final int VALUE_BYTES = 8 << 10;

    /** An item may outlast its expiry by a turnover and this much, because failure detection is not shortened. */
    private static final int GRACE_SECONDS = 60;

    private final SoakClient client;
    private final Plan plan;

    Events(SoakClient client, Plan plan) {
        this.client = client;
        this.plan = plan;
    }

    @Override
    public void create() {
        client.call("CreateTable", """
                {"TableName":"events", "BillingMode":"PAY_PER_REQUEST",
                 "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                 "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"N"}]}""", "ResourceInUseException");
        client.call("UpdateTimeToLive", """
                {"TableName":"events",
                 "TimeToLiveSpecification":{"Enabled":true,"AttributeName":"expires"}}""", "already");
    }

    @Override
    public void live(int number, Schedule schedule) throws InterruptedException {
        double began = schedule.seconds();
        long expires = Instant.now().getEpochSecond() + plan.ttl();
        client.call("PutItem", """
                {"TableName":"events", "Item":{"id":{"N":"%d"}, "expires":{"N":"%d"}, "body":{"S":"%s"}}}
                """.formatted(number, expires, Payloads.of(number, VALUE_BYTES)));
        double due = Math.max(schedule.seconds(), began + plan.ttl());

        schedule.awaitSecond(began + new SplittableRandom(number).nextDouble() * plan.ttl());
        boolean isGone = !exists(number);
        assertThat(isGone && Instant.now().getEpochSecond() < expires)
                .as("event %d is lost", number)
                .isFalse();

        schedule.awaitSecond(due + plan.ttl());
        if (exists(number)) {
            schedule.awaitSecond(due + plan.turnover() + GRACE_SECONDS);
            assertThat(exists(number))
                    .as("event %d exists long after its expiry", number)
                    .isFalse();
        }
    }

    private boolean exists(int number) {
        JsonNode answer = client.call("GetItem", """
                {"TableName":"events", "Key":{"id":{"N":"%d"}}, "ConsistentRead":true}""".formatted(number));
        if (answer.has("Item") && !answer.at("/Item/body/S").asText().equals(Payloads.of(number, VALUE_BYTES))) {
            throw new AssertionError("event %d is wrong: %.300s".formatted(number, answer));
        }
        return answer.has("Item");
    }
}
