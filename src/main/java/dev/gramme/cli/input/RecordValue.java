package dev.gramme.cli.input;

import java.time.Instant;
import java.util.Arrays;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A value to write, with what a bucket keeps beside it.
 *
 * @param encoding the content coding, such as gzip; empty if there is none
 * @param ttl as in a batch: seconds or {@code never}; null for the bucket's default
 * @param expires when it expires; null if {@code ttl} decides
 */
public record RecordValue(
        byte[] bytes,
        String contentType,
        String encoding,
        SortedMap<String, String> metadata,
        @Nullable String ttl,
        @Nullable Instant expires) {
    /** Whether a reader gets the same from both. */
    public boolean isSameAs(RecordValue other) {
        return Arrays.equals(bytes, other.bytes)
                && contentType.equals(other.contentType)
                && encoding.equals(other.encoding)
                && metadata.equals(other.metadata)
                && (expires == null ? other.expires == null : expires.equals(other.expires));
    }

    public boolean isExpired(Instant now) {
        return expires != null && !expires.isAfter(now);
    }
}
