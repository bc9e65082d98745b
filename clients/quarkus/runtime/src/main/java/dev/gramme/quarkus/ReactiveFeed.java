package dev.gramme.quarkus;

import dev.gramme.client.AsyncFeed;
import dev.gramme.client.Feed;
import dev.gramme.quarkus.runtime.CallerContext;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;

/** The changes of a bucket as a {@link Multi}, which holds no thread while it waits. {@link Feed} describes them. */
public class ReactiveFeed<T> {
    private final AsyncFeed<T> feed;

    ReactiveFeed(AsyncFeed<T> feed) {
        this.feed = feed;
    }

    public Uni<String> now() {
        return CallerContext.uni(feed::now);
    }

    public Multi<Feed.Event<T>> after(String position) {
        return CallerContext.multi(() -> feed.after(position));
    }

    public Multi<Feed.Event<T>> copyAndFollow() {
        return CallerContext.multi(feed::copyAndFollow);
    }
}
