package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.history.ValueChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells an erasure how old the events in a stored {@link Page} are, and empties the head of a quiet shard. */
public final class StoredEvents {
    /** How long a page lives until it expires. */
    public static final long PAGE_MILLIS = (Page.KEPT_SECONDS + Page.GRACE_SECONDS) * 1_000L;

    private final Version version;
    private final Page page;

    /** @param version a value of the bucket {@link ChangeStream#PAGES} */
    public StoredEvents(Version version) {
        this.version = version;
        this.page = Page.in(version);
    }

    /** No value or key in the page was deleted before this time; {@link Long#MAX_VALUE} if it has no events. */
    public long oldestMillis() {
        return page.entries().stream()
                .mapToLong(
                        entry -> entry.change() instanceof ValueChange change ? millisOf(change) : page.sinceMillis())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** When the change's old value was deleted or replaced, or has expired. */
    public static long millisOf(ValueChange change) {
        long expiresMillis = change.before().content().expiresMillis();
        return expiresMillis == 0 ? change.wallMillis() : Math.min(expiresMillis, change.wallMillis());
    }

    public long retainedUntilMillis() {
        return isHead() ? page.wallMillis() + PAGE_MILLIS : version.content().expiresMillis();
    }

    private boolean isHead() {
        return version.content().expiresMillis() == 0;
    }

    /**
     * Returns the write that appends an empty page, if this is a head whose events are past their retention; else null.
     * The head never expires, so it would keep them until the next write. Readers behind it go on as usual.
     *
     * <p>All notices from before that retention must have been answered, which shows that the page was settled.
     */
    public @Nullable PutCommand successor(Key head, long wallMillis) {
        if (!isHead() || page.entries().isEmpty() || retainedUntilMillis() > wallMillis) {
            return null;
        }
        Page.Link link = page.link();
        long stamp = link.nextStamp(wallMillis, version.dot().counter());
        Page empty = new Page(
                page.number() + 1,
                wallMillis,
                List.of(),
                new Page.Link(stamp, link.stamp(), link.first(), /* isLast= */ false));
        Content content = empty.encode().withIdempotencyKey(Bytes.utf8("empty/" + stamp));
        RequestOptions options = RequestOptions.DEFAULT.withTtlSeconds(TimeToLive.UNLIMITED);
        return new PutCommand(head, CausalContext.EMPTY, /* seenTime= */ 0, content, options)
                .withMode(Preconditions.replacing(version.dot()));
    }
}
