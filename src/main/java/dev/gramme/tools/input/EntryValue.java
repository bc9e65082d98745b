package dev.gramme.tools.input;

import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A value to write, with its metadata and expiry.
 *
 * @param encoding the content coding, such as gzip; empty if there is none
 * @param ttl as in a batch: seconds or {@code never}; null for the bucket's default
 * @param expires when it expires; null if {@code ttl} decides
 */
public record EntryValue(
        byte[] bytes,
        String contentType,
        String encoding,
        SortedMap<String, String> metadata,
        @Nullable String ttl,
        @Nullable Instant expires) {
    /** Whether a get would return the same for both. */
    public boolean isSameAs(EntryValue other) {
        return Arrays.equals(bytes, other.bytes)
                && contentType.equals(other.contentType)
                && encoding.equals(other.encoding)
                && metadata.equals(other.metadata)
                && Objects.equals(expires, other.expires);
    }

    public boolean isExpired(Instant now) {
        return expires != null && !expires.isAfter(now);
    }
}
