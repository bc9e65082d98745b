package dev.gramme.sim.clients;

import dev.gramme.sim.engine.Timeline;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Waits for one answer until a timeout, and ignores an answer that comes later. */
public final class ReplyOrTimeout<T> implements Consumer<T> {
    private final Timeline timeline;
    private final long timeoutNanos;
    private final Consumer<@Nullable T> then;
    private boolean ended;

    /** @param then receives the answer, or null after the timeout */
    public ReplyOrTimeout(Timeline timeline, long timeoutNanos, Consumer<@Nullable T> then) {
        this.timeline = timeline;
        this.timeoutNanos = timeoutNanos;
        this.then = then;
    }

    public void run(Consumer<ReplyOrTimeout<T>> request) {
        timeline.after(timeoutNanos, () -> end(null));
        request.accept(this);
    }

    @Override
    public void accept(T answer) {
        end(answer);
    }

    private void end(@Nullable T answer) {
        if (!ended) {
            ended = true;
            then.accept(answer);
        }
    }
}
