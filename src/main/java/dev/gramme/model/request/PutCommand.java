package dev.gramme.model.request;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import org.jspecify.annotations.Nullable;

/**
 * A client's put or delete.
 *
 * @param seen the context that the client sent; empty if it sent none
 * @param seenTime the highest hybrid logical time that the client has seen; 0 if none. The new version gets a higher
 *     one
 * @param content always has an idempotency key. If the client sent none, the first node creates one, so that a command
 *     can safely be forwarded twice. Its expiry is set together with {@code requestTime}, unless the client names one
 * @param requestTime the hybrid logical time at which the first node received the request; 0 until it is set. Every
 *     version that this put creates, however late, has this time, or the next one above those that it replaces
 * @param found what a read has found just before; null without one. A coordinator that changes a document must know
 *     what it replaces
 * @param terms null unless the bucket is strong
 */
public record PutCommand(
        Key key,
        CausalContext seen,
        long seenTime,
        Content content,
        RequestOptions options,
        long requestTime,
        @Nullable Found found,
        @Nullable Terms terms)
        implements ClientWrite {
    /**
     * The merged states of R replicas.
     *
     * @param fence the state is not older than this fence ({@link dev.gramme.protocol.core.PurgeFences})
     */
    public record Found(VersionSet state, long fence) {}

    /** A put in a bucket that is not strong. */
    public PutCommand(
            Key key,
            CausalContext seen,
            long seenTime,
            Content content,
            RequestOptions options,
            long requestTime,
            @Nullable Found found) {
        this(key, seen, seenTime, content, options, requestTime, found, null);
    }

    /** A put without a read before it. */
    public PutCommand(
            Key key, CausalContext seen, long seenTime, Content content, RequestOptions options, long requestTime) {
        this(key, seen, seenTime, content, options, requestTime, null);
    }

    /** A put that a client requests now. */
    public PutCommand(Key key, CausalContext seen, long seenTime, Content content, RequestOptions options) {
        this(key, seen, seenTime, content, options, 0);
    }

    /** Returns the command for a further step of a request whose earlier steps have taken so long. */
    public PutCommand after(long nanos) {
        return withTimeoutMillis(options.after(nanos).timeoutMillis());
    }

    public PutCommand withSeen(CausalContext otherSeen) {
        return new PutCommand(key, otherSeen, seenTime, content, options, requestTime, found, terms);
    }

    public PutCommand withOptions(RequestOptions other) {
        return new PutCommand(key, seen, seenTime, content, other, requestTime, found, terms);
    }

    public PutCommand withTimeoutMillis(int millis) {
        return withOptions(options.withTimeoutMillis(millis));
    }

    /** @param expiresMillis 0 for never */
    public PutCommand withRequestTime(long time, long expiresMillis) {
        return new PutCommand(key, seen, seenTime, content.withExpiry(expiresMillis), options, time, found, terms);
    }

    /** Returns the command with what a read has found. */
    public PutCommand withFound(GetOutcome.Read read) {
        Found state = new Found(read.replicaState(), read.fence());
        return new PutCommand(key, seen, seenTime, content, options, requestTime, state, terms);
    }

    /** Returns the command for a strong bucket. Its owners know what it replaces, so it needs no earlier read. */
    public PutCommand withTerms(Terms strong) {
        return new PutCommand(key, seen, seenTime, content, options, requestTime, null, strong);
    }
}
