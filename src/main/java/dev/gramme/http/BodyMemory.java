package dev.gramme.http;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits how much of the heap the large bodies of all requests under way take together. A few hundred clients that send
 * large values at once would otherwise fill it, and the node would exit. Thread-safe.
 */
final class BodyMemory {
    /** Bodies up to this size do not count: 10,000 connections with one each take 160 MB. */
    private static final int SMALL_BYTES = 16 << 10;
    /** For a body that comes without its length, although it may turn out larger. */
    private static final int UNKNOWN_BYTES = 64 << 10;

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();

    BodyMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * How many bytes the request's body counts. One that is longer than the limit counts none: its operation refuses
     * it, or the operator has allowed values of that size.
     */
    long countOf(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        if (length == null) {
            return request.getHeader(HttpHeaders.TRANSFER_ENCODING) == null ? 0 : UNKNOWN_BYTES;
        }
        long size = length.length() > 18 ? Long.MAX_VALUE : Long.parseLong(length.trim());
        return size <= SMALL_BYTES || size > maxBytes ? 0 : size;
    }

    /** Returns false if the other bodies leave no room. */
    boolean take(long count) {
        if (count == 0 || bytes.addAndGet(count) <= maxBytes) {
            return true;
        }
        bytes.addAndGet(-count);
        return false;
    }

    void giveBack(long count) {
        bytes.addAndGet(-count);
    }
}
