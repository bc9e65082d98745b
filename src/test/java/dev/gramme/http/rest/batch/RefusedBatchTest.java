package dev.gramme.http.rest.batch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.Reply;
import dev.gramme.http.RestLimits;
import dev.gramme.http.RestNode;
import dev.gramme.http.rest.kv.KvReads;
import dev.gramme.http.rest.kv.KvWrites;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.beans.Buckets;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Inject;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients can't see whether a batch counts as a refusal, except by its delay, so these tests run the job itself. */
@QuarkusTest
class RefusedBatchTest {
    private static final String PUT_AND_GET = """
            [{"op":"put","bucket":"b","key":"k","text":"v"}, {"op":"get","bucket":"b","key":"l"}]""";

    @Inject
    RestNode node;

    @Inject
    KvReads reads;

    @Inject
    KvWrites writes;

    @Inject
    IdempotencyKeys idempotencyKeys;

    @Inject
    RestLimits limits;

    @Inject
    Buckets buckets;

    @Inject
    OperationOutcomes outcomes;

    @BeforeEach
    void reset() {
        node.reset();
    }

    @Test
    void a_batch_whose_operations_were_all_refused_counts_as_a_refusal() {
        node.requests().nextPutEndsAs(new PutOutcome.Failed(Failure.OVERLOADED, "because of the test"));
        node.requests().nextGetEndsAs(new GetOutcome.Failed(Failure.OVERLOADED, "because of the test"));
        Reply reply = run(PUT_AND_GET);
        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.isOverloaded()).isTrue();
    }

    @Test
    void a_batch_that_was_partly_served_does_not() {
        node.requests().nextGetEndsAs(new GetOutcome.Failed(Failure.OVERLOADED, "because of the test"));
        assertThat(run(PUT_AND_GET).isOverloaded()).isFalse();
    }

    private Reply run(String json) {
        BodyMemory.Share memory = new BodyMemory(1 << 20).open();
        HttpServerRequest request = stub(HttpServerRequest.class, (self, method, given) -> switch (method.getName()) {
            case "uri" -> BatchResource.PATH;
            case "bytesRead" -> 0L;
            default -> null;
        });
        RoutingContext http = stub(RoutingContext.class, (self, method, given) -> switch (method.getName()) {
            case "request" -> request;
            case "get" -> "gramme.memory".equals(given[0]) ? memory : null;
            default -> null;
        });
        BatchBody body = BatchBody.parse(Bytes.of(json.getBytes(StandardCharsets.UTF_8)), bytes -> {});
        BatchPlan plan = new BatchPlan(body, "", /* idempotencyKey= */ null, http, buckets, limits.keyBytes());
        return new BatchJob(
                        plan,
                        /* asJson= */ false,
                        http,
                        node.requests(),
                        reads,
                        writes,
                        idempotencyKeys,
                        limits,
                        outcomes)
                .run(new RecentSizes())
                .await()
                .indefinitely();
    }

    private static <T> T stub(Class<T> type, InvocationHandler answers) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, answers));
    }
}
