package dev.gramme.runtime.loops;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns a callback-style request to a loop into a {@link Uni}. The loop may answer on any thread, but the caller must
 * continue on its own Vert.x context, so the answer is passed back there.
 */
public final class LoopRequest {
    private LoopRequest() {}

    /**
     * Sends a request when the result is subscribed to.
     *
     * @param request queues the work on a loop, and is given the callback for the answer
     */
    public static <T> Uni<T> ask(Consumer<Consumer<T>> request) {
        return Uni.createFrom().emitter(emitter -> request.accept(answerTo(emitter)));
    }

    /**
     * Returns a callback that any thread may call. It completes {@code caller} on the Vert.x context that is current
     * now.
     */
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
