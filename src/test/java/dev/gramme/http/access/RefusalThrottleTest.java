package dev.gramme.http.access;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.FilteredServer;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefusalThrottleTest {
    private static final int PER_SECOND = 100;
    /** The answers that wait for their turn: those of 0.4 seconds. */
    private static final int WAITING = 40;

    private final RefusalThrottle wrongKeys = new RefusalThrottle(PER_SECOND);

    @Test
    void answers_to_wrong_keys_wait_for_their_turn() throws Exception {
        Vertx vertx = Vertx.vertx();
        HttpClient client = vertx.createHttpClient(new HttpClientOptions().setMaxPoolSize(PER_SECOND + WAITING));
        try (FilteredServer server = new FilteredServer(filters -> filters.register(
                http -> wrongKeys.inTurn(http, () -> http.response().end()), 0))) {
            Semaphore answers = new Semaphore(0);
            long startedNanos = System.nanoTime();
            for (int i = 0; i < PER_SECOND + WAITING; i++) {
                client.request(HttpMethod.GET, server.url().getPort(), "127.0.0.1", "/wrong")
                        .compose(HttpClientRequest::send)
                        .onSuccess(answered -> answers.release());
            }
            assertTrue(answers.tryAcquire(PER_SECOND + WAITING, 20, TimeUnit.SECONDS));
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
            assertTrue(tookMillis >= 1_000 * (WAITING - 2) / PER_SECOND, tookMillis + " ms");
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    /** Notes the names of all methods that are called on it, and on what these return. */
    private static Object stub(Class<?> type, List<String> calls) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            calls.add(method.getName());
            Class<?> returned = method.getReturnType();
            return returned.isInterface() ? stub(returned, calls) : returned == long.class ? 0L : null;
        });
    }

    @Test
    void connections_are_not_closed_any_more_after_a_flood() {
        List<String> calls = new ArrayList<>();
        RoutingContext http = (RoutingContext) stub(RoutingContext.class, calls);
        for (int i = 0; i < 100 * PER_SECOND; i++) {
            wrongKeys.inTurn(http, () -> {});
        }
        assertTrue(calls.contains("close"));
        assertTimeoutPreemptively(Duration.ofSeconds(5), () -> {
            do {
                calls.clear();
                wrongKeys.inTurn(http, () -> {});
            } while (!calls.contains("setTimer"));
        });
    }
}
