package dev.gramme.client;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * The asynchronous form of a {@link Feed}. Each subscriber reads the stream by itself, as fast as it requests events,
 * until it cancels or the client is closed. Immutable and thread-safe.
 */
public class AsyncFeed<T> {
    private final Calls calls;
    private final BucketCursors<T> cursors;

    AsyncFeed(Calls calls, BucketCursors<T> cursors) {
        this.calls = calls;
        this.cursors = cursors;
    }

    /** See {@link Feed#now}. */
    public CompletionStage<String> now() {
        return calls.start(cursors.now());
    }

    /**
     * See {@link Feed#after}. The position {@code "now"} is resolved a moment after the subscription. To be sure to see
     * your own next write, wait for {@link #now} instead.
     */
    public Flow.Publisher<Feed.Event<T>> after(String position) {
        return CursorSubscription.publisher(calls, () -> cursors.after(position));
    }

    /** See {@link Feed#copyAndFollow}. */
    public Flow.Publisher<Feed.Event<T>> copyAndFollow() {
        return CursorSubscription.publisher(calls, cursors::copyAndFollow);
    }
}
