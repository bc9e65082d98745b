package dev.gramme.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.http.dynamodb.request.Explanations;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.model.request.Failure;
import dev.gramme.model.table.Refusal;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class RequestRunnerTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final RequestRunner runner = new RequestRunner(registry, new AuditLog());
    private final Client client = Client.ofToken(
            "service",
            List.of(new Grant(
                    "all", new TreeSet<>(List.of(Permission.READ)), List.of(Grant.ALL), Grant.NEVER, 0, 0, "", false)),
            0);

    /** The request's Content-Length. */
    private @Nullable String length;

    private String uri = "/v1/kv/b/k";
    private long bytesRead;

    /** The delays of the timers that have been set, and their tasks. */
    private final List<Long> delaysMillis = new ArrayList<>();

    private final List<Handler<Long>> timers = new ArrayList<>();
    private final List<Reply> answered = new ArrayList<>();

    @SuppressWarnings("unchecked")
    private final Vertx vertx = stub(Vertx.class, (setTimer, given) -> {
        delaysMillis.add((Long) given[0]);
        timers.add((Handler<Long>) given[1]);
        return 0L;
    });

    private Uni<Reply> run(Uni<Reply> answer) {
        return runner.run(MeasuredOperation.GET, http(), () -> answer);
    }

    private RoutingContext http() {
        HttpServerRequest request = stub(HttpServerRequest.class, (method, given) -> switch (method) {
            case "uri" -> uri;
            case "method" -> HttpMethod.GET;
            case "response" -> stub(HttpServerResponse.class, (any, arguments) -> null);
            case "headers" -> MultiMap.caseInsensitiveMultiMap();
            case "bytesRead" -> bytesRead;
            case "getHeader" -> HeaderNames.FORWARDED_PREFIX.equals(given[0]) ? null : length;
            default -> null;
        });
        return stub(RoutingContext.class, (method, given) -> switch (method) {
            case "request" -> request;
            case "vertx" -> vertx;
            case "get" -> "gramme.client".equals(given[0]) ? client : null;
            default -> null;
        });
    }

    private interface Answers {
        @Nullable
        Object answer(String method, Object[] given);
    }

    private static <T> T stub(Class<T> type, Answers answers) {
        Object stub = Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, given) -> answers.answer(method.getName(), given));
        return type.cast(stub);
    }

    @Test
    void requests_whose_clients_have_gone_do_not_count_as_in_flight() {
        for (int i = 0; i < Client.MAX_IN_FLIGHT; i++) {
            run(Uni.createFrom().nothing()).subscribe().with(reply -> {}).cancel();
        }
        Reply reply = Reply.of(200, Reply.Ending.OK);
        assertEquals(
                200, run(Uni.createFrom().item(reply)).await().indefinitely().status());
        assertEquals(
                Client.MAX_IN_FLIGHT + 1,
                registry.get("gramme.request").tag("operation", "get").timer().count());
    }

    @Test
    void waiting_for_the_events_of_a_table_is_no_latency_of_its_api() {
        Uni<Reply> answer = Uni.createFrom().item(Reply.of(200, Reply.Ending.OK));
        runner.runDynamoDb("GetRecords", http(), () -> answer).await().indefinitely();

        assertEquals(
                0,
                registry.get("gramme.request")
                        .tag("operation", "dynamodb")
                        .timer()
                        .count());
        assertEquals(
                1,
                registry.get("gramme.request")
                        .tag("operation", "changes")
                        .timer()
                        .count());
    }

    private void send(int requests, Reply answer) {
        for (int i = 0; i < requests; i++) {
            run(Uni.createFrom().item(answer)).subscribe().with(answered::add);
        }
    }

    private static Reply problem(ProblemKind kind) {
        return ProblemReply.of(Problem.of(kind, "try again"), "/");
    }

    static List<Reply> refusals() {
        return List.of(
                problem(ProblemKind.OVERLOADED),
                ofDynamoDb(BodyMemory.exhausted()),
                ofDynamoDb(Refusal.of(Failure.OVERLOADED, "try again")));
    }

    private static Reply ofDynamoDb(Throwable failure) {
        return Replies.of(Replies.refusalOf(failure), Explanations.of(failure, "PutItem"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void a_few_refusals_are_answered_at_once_and_a_flood_of_them_late(Reply refusal) {
        send(RefusalPacer.PROMPT_REFUSALS, refusal);
        assertThat(timers).isEmpty();

        send(2_000, refusal);
        assertThat(timers).hasSizeGreaterThan(1_000);
        assertThat(answered).hasSize(RefusalPacer.PROMPT_REFUSALS + 2_000 - timers.size());

        timers.forEach(timer -> timer.handle(0L));
        assertThat(answered).hasSize(RefusalPacer.PROMPT_REFUSALS + 2_000).containsOnly(refusal);
    }

    @Test
    void other_answers_are_not_delayed_during_a_flood_of_refusals() {
        send(1_000, problem(ProblemKind.OVERLOADED));
        answered.clear();
        send(1_000, Reply.of(200, Reply.Ending.OK));
        send(1_000, problem(ProblemKind.UNAVAILABLE));
        send(1_000, problem(ProblemKind.TOO_MANY_REQUESTS));
        assertThat(answered).hasSize(3_000);
    }

    @ParameterizedTest
    @CsvSource({"'', 2500", "?timeout=60000, 2500", "?w=2&timeout=2000&r=1, 1000", "?timeout=400, 200"})
    void a_refusal_is_delayed_by_half_of_its_timeout_and_at_most_half_of_the_default(String query, long millis) {
        uri += query;
        send(1_000, problem(ProblemKind.OVERLOADED));
        assertThat(Collections.max(delaysMillis)).isEqualTo(millis);
    }

    @ParameterizedTest
    @CsvSource({"1000, 2048", "1040000, 32"})
    void delayed_refusals_are_bounded_in_number_and_in_bytes(long bodyBytes, int most) {
        bytesRead = bodyBytes;
        for (int flood = 0; flood < 2; flood++) {
            send(2 * RefusalPacer.SLOTS, problem(ProblemKind.OVERLOADED));
            assertThat(timers).hasSize(most);
            timers.forEach(timer -> timer.handle(0L));
            timers.clear();
        }
        assertThat(answered).hasSize(4 * RefusalPacer.SLOTS);
    }

    @Test
    void a_large_body_is_refused_while_others_take_its_memory() {
        length = Long.toString(Runtime.getRuntime().maxMemory() / 8);
        var first = run(Uni.createFrom().nothing()).subscribe().with(reply -> {});
        Uni<Reply> answer = Uni.createFrom().item(Reply.of(200, Reply.Ending.OK));
        assertEquals(503, run(answer).await().indefinitely().status());
        first.cancel();
        assertEquals(200, run(answer).await().indefinitely().status());
    }
}
