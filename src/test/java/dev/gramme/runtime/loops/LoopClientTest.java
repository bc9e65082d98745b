package dev.gramme.runtime.loops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.ObservedCoordinator;
import dev.gramme.http.rest.kv.MiniClusterCoordinator;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.runtime.beans.NotReadyException;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import jakarta.ws.rs.GET;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LoopClientTest {
    private static final GetCommand GET = new GetCommand(Key.of("b", "k"), RequestOptions.DEFAULT);

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final ObservedCoordinator node = new ObservedCoordinator(new MiniClusterCoordinator(new MiniCluster(1, 1)));
    private final RuntimeException bug = new IllegalStateException("a bug");
    private final CompletableFuture<Throwable> stopped = new CompletableFuture<>();
    private final LoopClient loop = new LoopClient(node, vertx, stopped::complete);

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void a_task_that_throws_stops_the_node_and_no_later_task_runs() throws Exception {
        AtomicBoolean hasRun = new AtomicBoolean();
        CompletableFuture<Void> drained = new CompletableFuture<>();

        loop.run(() -> {
            throw bug;
        });
        loop.run(() -> hasRun.set(true));
        vertx.runOnContext(drained::complete);
        drained.get();

        assertThat(stopped).isCompletedWithValue(bug);
        assertThat(hasRun).isFalse();
    }

    @Test
    void so_does_a_timer() throws Exception {
        loop.after(0, now -> {
            throw bug;
        });

        assertThat(stopped.get()).isSameAs(bug);
    }

    @Test
    void an_unexpected_failure_of_a_request_is_not_passed_off_as_a_refusal() throws Exception {
        node.failWith(bug);
        loop.get(GET, (outcome, now) -> stopped.cancel(false));

        assertThat(stopped.get()).isSameAs(bug);
    }

    @Test
    void a_node_that_is_stopping_only_refuses_requests() throws Exception {
        CompletableFuture<GetOutcome> answer = new CompletableFuture<>();
        node.failWith(new NotReadyException("the node is stopping"));
        loop.get(GET, (outcome, now) -> answer.complete(outcome));

        assertThat(answer.get()).isInstanceOf(GetOutcome.Failed.class);
        assertThat(stopped).isNotDone();
    }
}
