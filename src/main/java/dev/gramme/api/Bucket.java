package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The properties of a bucket. */
@RegisterForReflection
@Schema
public record Bucket(
        @JsonProperty(required = true) String bucket,

        @Schema(
                enumeration = {"siblings", "last-write-wins", "merge", "strong"},
                description = "How concurrent writes are handled. siblings keeps all of them, last-write-wins keeps the"
                        + " latest, and merge combines them as JSON documents. A strong bucket applies writes in order,"
                        + " so none conflict.")
        String conflictPolicy,

        @Schema(
                enumeration = {"siblings", "latest"},
                description = "What reads return by default if a key has siblings: all of them, or the latest.")
        String resolve,

        @Schema(description = "The number of copies of each key. It is the same for all buckets of the cluster.")
        int n,

        @Schema(minimum = "1", description = "The number of replicas that a read waits for.")
        int r,

        @Schema(minimum = "1", description = "The number of replicas that a write waits for.")
        int w,

        @Schema(
                description =
                        "Which of r and w were set explicitly; the others follow the cluster's defaults. Absent if"
                                + " neither was.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @JsonSetter(nulls = Nulls.SET)
        @Nullable
        List<String> chosenQuorums,

        @Schema(
                enumeration = {"sloppy", "strict", "local"},
                description =
                        "The quorum type of requests that do not set quorum. A request with r or w is never local."
                                + " Absent if it is sloppy.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String quorum,

        @Schema(
                minimum = "0",
                maximum = "315360000",
                description = "The time to live of values that are written without Gramme-Ttl, in seconds. With 0"
                        + " they never expire.")
        int ttlSeconds,

        @Schema(
                enumeration = {"eventual", "strong"},
                description =
                        "eventual accepts every write without a condition; strong orders all writes. Only an empty"
                                + " bucket can become strong, and stays so until it is dropped.")
        String consistency,

        @Schema(description = "Whether keys can have sorted records. Once enabled, this can't be disabled.")
        boolean records,

        @Schema(
                description =
                        "The secondary indexes by name, each with the JSON Pointers of one field or two. In the first, the step ~* stands for each element of an array. Absent if there are none.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        Map<String, List<String>> indexes,

        @Schema(
                description = "The definition of the DynamoDB table that is stored in this bucket, for backups. Absent"
                        + " in other buckets.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String table,

        @Schema(
                enumeration = {"keys", "history"},
                description = "The type of the change stream. Absent if there is none.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String changes,

        @Schema(description = "The number of shards of the stream. Absent if there is none.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        Integer shards,

        @Schema(format = "date-time", description = "When the bucket was last dropped. Absent if it never was.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String dropped,

        @Schema(description = "True while that drop is in progress, and the name can't be used. Otherwise absent.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        Boolean dropping,

        @Schema(description = "Only in the response to a PUT: the indexes that it dropped, if any.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> droppedIndexes) {
    public static final String EVENTUAL = "eventual";
    public static final String STRONG = "strong";
    public static final String SIBLINGS = "siblings";
    public static final String LAST_WRITE_WINS = "last-write-wins";

    public Bucket {
        // Backups of older versions lack these fields.
        resolve = resolve == null ? "siblings" : resolve;
        consistency = consistency == null ? EVENTUAL : consistency;
        indexes = indexes == null ? Map.of() : indexes;
        droppedIndexes = droppedIndexes == null ? List.of() : droppedIndexes;
    }

    /** Returns the fields of this bucket's JSON, without an R or W that only shows the cluster's default. */
    public Map<String, Object> chosenFields() {
        Map<String, Object> fields = Json.fields(this);
        for (String quorum : List.of("r", "w")) {
            if (!chosenNumbers().containsKey(quorum)) {
                fields.remove(quorum);
            }
        }
        return fields;
    }

    /** Returns R and W by their names, as far as somebody chose them. In old backups, only the number tells. */
    public SortedMap<String, Integer> chosenNumbers() {
        SortedMap<String, Integer> chosen = new TreeMap<>();
        if (table == null && !consistency.equals(STRONG)) {
            Map.of("r", r, "w", w).forEach((name, number) -> {
                if (chosenQuorums != null && chosenQuorums.contains(name)) {
                    chosen.put(name, number);
                }
            });
        }
        return chosen;
    }
}
