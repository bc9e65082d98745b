package dev.gramme.runtime.loops;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.function.Consumer;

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
        return answer -> {
            if (context == null) {
                caller.complete(answer);
            } else {
                context.runOnContext(ignored -> caller.complete(answer));
            }
        };
    }
}
