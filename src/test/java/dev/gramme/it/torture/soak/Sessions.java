package dev.gramme.it.torture.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.SplittableRandom;

/** A session store: values with a TTL in a last-write-wins bucket. Each is read before and after it expires. */
final class Sessions implements Churn {
    /** Large, so that even at a low rate the data outweighs the commit log. */
    static final int VALUE_BYTES = 192 << 10;

    private final SoakClient client;
    private final Plan plan;

    Sessions(SoakClient client, Plan plan) {
        this.client = client;
        this.plan = plan;
    }

    @Override
    public void create() {
        HttpResponse<String> answer = client.send(
                "/v1/buckets/sessions",
                http -> http.header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString("{\"conflictPolicy\":\"last-write-wins\"}")));
        assertThat(answer.statusCode()).as(answer::body).isBetween(200, 204);
    }

    @Override
    public void live(int number, Schedule schedule) throws InterruptedException {
        String path = "/v1/kv/sessions/session-" + number + "?quorum=strict";
        double earliestExpiry = schedule.seconds() + plan.ttl() - 1;
        put(path, number);
        double written = schedule.seconds();
        // The reads come at all ages, so some follow the reclaiming of the value, and some the purge.
        double age = new SplittableRandom(number).nextDouble(0.2, 1) * plan.ttl();

        schedule.awaitSecond(written + age);
        boolean isGone = !exists(path, number);
        assertThat(isGone && schedule.seconds() < earliestExpiry)
                .as("session %d is lost", number)
                .isFalse();

        schedule.awaitSecond(written + plan.ttl() + age);
        assertThat(exists(path, number))
                .as("session %d exists after its expiry", number)
                .isFalse();
    }

    private void put(String path, int number) {
        HttpResponse<String> answer = client.send(
                path,
                http -> http.header("Gramme-Ttl", Long.toString(plan.ttl()))
                        .header("Idempotency-Key", "session-" + number)
                        .PUT(HttpRequest.BodyPublishers.ofString(Payloads.of(number, VALUE_BYTES))));
        assertThat(answer.statusCode()).as(answer::body).isEqualTo(204);
    }

    private boolean exists(String path, int number) {
        HttpResponse<String> answer = client.send(path, HttpRequest.Builder::GET);
        if (answer.statusCode() != 404 && !answer.body().equals(Payloads.of(number, VALUE_BYTES))) {
            throw new AssertionError(
                    "session %d is wrong: %d %.300s".formatted(number, answer.statusCode(), answer.body()));
        }
        return answer.statusCode() != 404;
    }
}
