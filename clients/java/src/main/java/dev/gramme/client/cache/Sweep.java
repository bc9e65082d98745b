package dev.gramme.client.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.gramme.client.AsyncBucket;
import dev.gramme.client.Bucket;
import dev.gramme.client.Range;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Deletes some keys of a listing, a limited number at a time. */
final class Sweep implements Flow.Subscriber<Bucket.Entry<String>> {
    private static final int MAX_IN_FLIGHT = 64;

    private final AsyncBucket<String> bucket;
    private final Predicate<String> matches;
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    /** The deletes in flight, plus one for the listing. */
    private final AtomicInteger open = new AtomicInteger(1);

    private Sweep(AsyncBucket<String> bucket, Predicate<String> matches) {
        this.bucket = bucket;
        this.matches = matches;
    }

    static CompletableFuture<Void> run(AsyncBucket<String> bucket, String prefix, Predicate<String> matches) {
        Sweep sweep = new Sweep(bucket, matches);
        bucket.list(Range.all().prefix(prefix)).subscribe(sweep);
        return sweep.result.thenAccept(done -> {});
    }

    @Override
    public void onSubscribe(Flow.Subscription listing) {
        subscription.complete(listing);
        listing.request(MAX_IN_FLIGHT);
    }

    @Override
    public void onNext(Bucket.Entry<String> entry) {
        open.incrementAndGet();
        completedFuture(entry.key())
                .thenCompose(key -> matches.test(key) ? bucket.delete(key) : CompletableFuture.allOf())
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        subscription.join().request(1);
                        onComplete();
                    } else {
                        subscription.join().cancel();
                        onError(failure);
                    }
                });
    }

    @Override
    public void onError(Throwable failure) {
        result.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        if (open.decrementAndGet() == 0) {
            result.complete(true);
        }
    }
}
