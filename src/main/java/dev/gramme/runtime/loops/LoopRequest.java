package dev.gramme.runtime.loops;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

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
        Executor context = RequestTasks.ofCurrentContext();
        return answer -> context.execute(() -> caller.complete(answer));
    }
}
