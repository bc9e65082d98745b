package dev.gramme.runtime.loops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.transport.Burst;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RequestTasksTest {
    private final Vertx vertx = Vertx.vertx();
    private final ContextInternal request = ((ContextInternal) vertx.getOrCreateContext()).duplicate();
    private final List<Object> done = new ArrayList<>();

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /** Runs the work in the request, waits for the steps that it queues, and returns how many tasks these took. */
    private int tasksOf(Runnable work) throws Exception {
        CompletableFuture<Integer> ended = new CompletableFuture<>();
        request.runOnContext(ignored -> {
            Burst.run(work);
            int tasks = ((SingleThreadEventExecutor) request.nettyEventLoop()).pendingTasks();
            request.runOnContext(later -> ended.complete(tasks));
        });
        return ended.get();
    }

    @Test
    void a_hundred_outcomes_reach_their_request_in_one_task_and_in_order() throws Exception {
        List<Integer> outcomes = IntStream.range(0, 100).boxed().toList();

        int tasks = tasksOf(() -> outcomes.forEach(outcome ->
                LoopRequest.ask(answer -> answer.accept(outcome)).subscribe().with(done::add)));

        assertThat(tasks).isEqualTo(1);
        assertThat(done).isEqualTo(outcomes);
    }

    @Test
    void a_step_that_throws_is_reported_and_the_others_run() throws Exception {
        vertx.exceptionHandler(failure -> done.add(failure.getMessage()));

        tasksOf(() -> {
            RequestTasks.ofCurrentContext().execute(() -> {
                throw new IllegalStateException("broken");
            });
            RequestTasks.ofCurrentContext().execute(() -> done.add("next"));
        });

        assertThat(done).containsExactly("broken", "next");
    }

    @Test
    void the_outcomes_of_different_requests_share_a_task_and_keep_their_contexts() throws Exception {
        List<ContextInternal> requests = List.of(request.duplicate(), request.duplicate(), request.duplicate());

        int tasks = tasksOf(() -> requests.forEach(each ->
                each.dispatch(() -> RequestTasks.ofCurrentContext().execute(() -> done.add(Vertx.currentContext())))));

        assertThat(tasks).isEqualTo(1);
        assertThat(done).isEqualTo(requests);
    }
}
