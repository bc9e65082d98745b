package dev.gramme.tools.rest;

import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Collects the body of a response, and fails if it stalls. A request's own timeout ends with the headers, so a node
 * that loses power after sending them would block a command forever.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class WatchedBody implements HttpResponse.BodySubscriber<byte[]> {
    private final HttpResponse.BodySubscriber<byte[]> bytes = HttpResponse.BodySubscribers.ofByteArray();
    private final CompletableFuture<byte[]> body =
            bytes.getBody().toCompletableFuture().copy();
    private final AtomicBoolean hasProgressed = new AtomicBoolean();
    private final Duration interval;

    /** @param interval some bytes must arrive in each period of this length */
    WatchedBody(Duration interval) {
        this.interval = interval;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        watch(subscription);
        bytes.onSubscribe(subscription);
    }

    private void watch(Flow.Subscription subscription) {
        body.handle((whole, failure) -> true)
                .completeOnTimeout(false, interval.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(hasEnded -> {
                    if (!hasEnded) {
                        checkProgress(subscription);
                    }
                });
    }

    private void checkProgress(Flow.Subscription subscription) {
        if (hasProgressed.getAndSet(false)) {
            watch(subscription);
        } else if (body.completeExceptionally(new HttpTimeoutException("the response has stalled"))) {
            subscription.cancel();
        }
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        hasProgressed.set(true);
        bytes.onNext(buffers);
    }

    @Override
    public void onError(Throwable failure) {
        bytes.onError(failure);
    }

    @Override
    public void onComplete() {
        bytes.onComplete();
    }

    @Override
    public CompletionStage<byte[]> getBody() {
        return body;
    }
}
