package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The properties of a bucket. */
@RegisterForReflection
@Schema
public record Bucket(
        @JsonProperty(required = true) String bucket,

        @Schema(
                enumeration = {"siblings", "last-write-wins", "merge", "strong"},
                description =
                        "What happens to concurrent writes: the store keeps all of them as siblings, or"
                                + " only the last one, or merges them, because the values are JSON documents. A strong bucket has none.")
        String conflictPolicy,

        @Schema(
                enumeration = {"siblings", "latest"},
                description = "The default answer to reads of a key with siblings: all of them, or the latest.")
        String resolve,

        @Schema(description = "The number of copies of each key. It is the same for all buckets of the cluster.")
        int n,

        @Schema(minimum = "1", description = "The number of replicas that a read waits for.")
        int r,

        @Schema(minimum = "1", description = "The number of replicas that a write waits for.")
        int w,

        @Schema(
                minimum = "0",
                maximum = "315360000",
                description = "The time to live of values that are written without Gramme-Ttl, in seconds. With 0"
                        + " they never expire.")
        int ttlSeconds,

        @Schema(
                enumeration = {"eventual", "strong"},
                description = "Whether the bucket takes every write, or keeps the conditions of writes. Only an"
                        + " empty bucket can become strong, and it stays so.")
        String consistency,

        @Schema(description = "Whether sorted records may lie beneath the keys. Once true, it stays so.")
        boolean records,

        @Schema(
                description =
                        "The secondary indexes by name, each with the JSON Pointers of one field or two. In the first, the step ~* stands for each element of an array. Absent if there are none.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Map<String, List<String>> indexes,

        @Schema(
                description =
                        "The definition of a table of DynamoDB's API that lies in this bucket, for backups. Absent in other buckets.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String table,

        @Schema(description = "Only in the answer to a change: the indexes that it has dropped, if there are any.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> droppedIndexes) {
    public static final String EVENTUAL = "eventual";
    public static final String STRONG = "strong";

    public Bucket {
        // Nodes and backups of released programs lack these fields.
        resolve = resolve == null ? "siblings" : resolve;
        consistency = consistency == null ? EVENTUAL : consistency;
        indexes = indexes == null ? Map.of() : indexes;
        droppedIndexes = droppedIndexes == null ? List.of() : droppedIndexes;
    }
}
