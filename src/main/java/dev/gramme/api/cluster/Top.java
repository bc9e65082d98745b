package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.function.Predicate;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The result of {@code gramme top}: the clients' traffic in the last 20 seconds, and recent slow requests. */
@RegisterForReflection
@Schema
public record Top(
        double readsPerSecond,
        double writesPerSecond,
        @Schema(description = "The busiest first.") List<BusyBucket> buckets,

        @Schema(description = "The hottest first. Records count for the key that they lie beneath.")
        List<HotKey> hotKeys,

        @Schema(description = "The largest keys that were read or written in the last minute.")
        List<LargeKey> largeKeys,

        @Schema(description = "The keys with the most siblings that were read or written in the last minute.")
        List<KeyWithSiblings> siblings,

        @Schema(description = "Those of the last 15 minutes, the newest first.")
        List<SlowRequest> slowRequests,

        @Schema(description = "Members whose traffic is missing, because they are down or do not answer.")
        List<String> silentNodes,

        @Schema(description = "Whether the names of keys are left out, which need the permission `admin`.")
        boolean keysHidden) {

    public static final int WINDOW_SECONDS = 20;

    /** Returns the same figures with the names of buckets and tables alone. */
    public Top withoutKeys() {
        return new Top(
                readsPerSecond,
                writesPerSecond,
                buckets,
                hotKeys.stream()
                        .map(key -> new HotKey(key.name.withoutKey(), key.readsPerSecond, key.writesPerSecond))
                        .toList(),
                largeKeys.stream()
                        .map(key -> new LargeKey(key.name.withoutKey(), key.bytes))
                        .toList(),
                siblings.stream()
                        .map(key -> new KeyWithSiblings(key.name.withoutKey(), key.siblings))
                        .toList(),
                slowRequests.stream().map(SlowRequest::withoutKey).toList(),
                silentNodes,
                true);
    }

    /** Returns the rows and the totals of some buckets only. */
    public Top limitedTo(Predicate<String> isShown) {
        List<BusyBucket> shown =
                buckets.stream().filter(row -> isShown.test(row.name.bucket)).toList();
        return new Top(
                shown.stream().mapToDouble(BusyBucket::readsPerSecond).sum(),
                shown.stream().mapToDouble(BusyBucket::writesPerSecond).sum(),
                shown,
                hotKeys.stream().filter(row -> isShown.test(row.name.bucket)).toList(),
                largeKeys.stream().filter(row -> isShown.test(row.name.bucket)).toList(),
                siblings.stream().filter(row -> isShown.test(row.name.bucket)).toList(),
                slowRequests.stream()
                        .filter(row -> isShown.test(row.name.bucket))
                        .toList(),
                silentNodes,
                keysHidden);
    }

    @Schema(name = "TopName", description = "A bucket, and perhaps one of its keys or records.")
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Name(
            String bucket,

            @Schema(description = "The table of DynamoDB's API that the bucket holds.") @Nullable
            String table,

            @Schema(description = "The key as text. Absent if it is not UTF-8.") @Nullable
            String key,

            @Nullable String keyBase64,

            @Schema(description = "The sort key as text. Absent if it is neither UTF-8 nor a table's number.") @Nullable
            String sort,

            @Nullable String sortBase64) {

        Name withoutKey() {
            return new Name(bucket, table, null, null, null, null);
        }

        public String bucketText() {
            return table == null ? bucket : "table " + table;
        }

        /** Names the key for people. The text may contain control characters. */
        public String text() {
            return bucketText() + "/" + (keyBase64 == null ? "…" : textOf(key, keyBase64))
                    + (sortBase64 == null ? "" : "/" + textOf(sort, sortBase64));
        }

        private static String textOf(@Nullable String text, String base64) {
            return text == null ? base64 + " (base64)" : text;
        }
    }

    @RegisterForReflection
    public record BusyBucket(
            Name name,
            double readsPerSecond,
            double writesPerSecond,
            double readBytesPerSecond,
            double writtenBytesPerSecond) {}

    @Schema(description = "The rates of a key are lower bounds.")
    @RegisterForReflection
    public record HotKey(Name name, double readsPerSecond, double writesPerSecond) {}

    @RegisterForReflection
    public record LargeKey(
            Name name,

            @Schema(description = "The stored size of all its values.")
            long bytes) {}

    @RegisterForReflection
    public record KeyWithSiblings(Name name, int siblings) {}

    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record SlowRequest(
            @Schema(description = "When it ended, in milliseconds since 1970.")
            long atMillis,

            @Schema(description = "The node that the client asked.")
            String node,

            @Schema(description = "As in the metrics, such as `put`, `batch` or `GetItem`.")
            String operation,

            @Schema(description = "Of several keys, the one that took longest.")
            Name name,

            @Schema(description = "The HTTP status; 0 if the client disconnected before the response.")
            int status,

            double millis,

            @Schema(description = "The longest first. Together they are the duration of the request.")
            List<Waited> waits,

            @Schema(description = "Absent unless the request was traced.") @Nullable
            String traceId) {

        /** Whether the client disconnected before the response. */
        public boolean wasAbandoned() {
            return status == 0;
        }

        SlowRequest withoutKey() {
            return new SlowRequest(atMillis, node, operation, name.withoutKey(), status, millis, waits, traceId);
        }
    }

    @Schema(name = "RequestWait")
    @RegisterForReflection
    public record Waited(
            @Schema(description = "`queue`, `disk`, `lock`, `replica` or `other`.")
            String kind,

            @Schema(description = "The replicas that had not answered yet.")
            List<String> nodes,

            double millis) {}
}
