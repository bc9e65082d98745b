package dev.gramme.runtime.loops;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends requests to loops, and brings the answers back to the callers. */
public final class LoopRequest {
    private LoopRequest() {}

    /**
     * Sends a request to a loop. The loop answers on any thread, and this method passes the answer to the caller's
     * Vert.x context.
     *
     * @param request receives the consumer of the answer
     */
    public static <T> Uni<T> ask(Consumer<Consumer<T>> request) {
        return Uni.createFrom().emitter(emitter -> request.accept(answerTo(emitter)));
    }

    /** Returns the consumer of the answer. It takes the answer on any thread, to this thread's Vert.x context. */
    static <T> Consumer<T> answerTo(UniEmitter<? super T> caller) {
        Context context = Vertx.currentContext();
        return answer -> runOn(context, () -> caller.complete(answer));
    }

    /** Queues the task for the context, or runs it at once if there is none. */
    static void runOn(@Nullable Context context, Runnable task) {
        if (context == null) {
            task.run();
        } else {
            context.runOnContext(ignored -> task.run());
        }
    }
}
