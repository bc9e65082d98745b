package dev.gramme.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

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

    private Uni<Reply> run(Uni<Reply> answer) {
        HttpServerRequest request = stub(HttpServerRequest.class, (method, given) -> switch (method) {
            case "uri" -> "/v1/kv/b/k";
            case "method" -> HttpMethod.GET;
            case "bytesRead" -> 0L;
            case "getHeader" -> "X-Forwarded-Prefix".contentEquals((CharSequence) given[0]) ? null : length;
            default -> null;
        });
        RoutingContext http = stub(RoutingContext.class, (method, given) -> switch (method) {
            case "request" -> request;
            case "get" -> "gramme.client".equals(given[0]) ? client : null;
            default -> null;
        });
        return runner.run(MeasuredOperation.GET, http, () -> answer);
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
    void a_large_body_is_refused_while_others_take_its_memory() {
        length = Long.toString(Runtime.getRuntime().maxMemory() / 8);
        var first = run(Uni.createFrom().nothing()).subscribe().with(reply -> {});
        Uni<Reply> answer = Uni.createFrom().item(Reply.of(200, Reply.Ending.OK));
        assertEquals(503, run(answer).await().indefinitely().status());
        first.cancel();
        assertEquals(200, run(answer).await().indefinitely().status());
    }
}
