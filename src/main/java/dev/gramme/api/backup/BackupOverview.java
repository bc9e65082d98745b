package dev.gramme.api.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.gramme.api.Bucket;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code GET /v1/backup}, with which a backup or a restore begins: the node's ring, buckets and
 * partitions, and the features that it supports. A <i>stamp</i> is a fence, which decides whether a backup is too old
 * to be restored.
 */
@RegisterForReflection
@Schema
public record BackupOverview(
        @JsonProperty(required = true) String cluster,

        @Schema(description = "The cluster's random id. Absent until all members have agreed on one.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Nullable
        String clusterId,

        String node,
        String hash,
        int partitions,
        int replicas,
        long ringVersion,
        int format,

        @Schema(description = "Whether the node supports part=root.")
        boolean roots,

        @Schema(description = "Whether the node supports part=leaves and reads of single leaves.")
        boolean leaves,

        @Schema(description = "Whether the node supports `GET /v1/backup/pages`.")
        boolean pages,

        long hints,

        @Schema(description = "The same hints, counted by the node that they are for.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Nullable
        Map<String, Long> hintsByOwner,

        @Schema(description = "The members that the node finds down.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        List<String> down,

        @Schema(description = "The number of partitions of which half of the owners or more are down.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        Integer partitionsWithoutMajority,

        @Schema(description = "The promised fence of each partition, if it is not 0.")
        Map<Integer, Long> stamps,

        @Schema(description = "The lowest `stamp` that the node restores in each partition, if it is not 0.")
        Map<Integer, Long> restoreStamps,

        @Schema(
                description =
                        "Whether the node reports `restoreStamps` and kept keys, and restores transaction records.")
        boolean keptKeys,

        List<Integer> owns,

        @Schema(description = "Other partitions, of which the node may hold writes that their owners lack.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Nullable
        List<Integer> handsOff,

        List<Bucket> buckets,

        @Schema(description = "With `roots=true`, the partitions in `owns` whose roots the node knows at the moment.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        List<PartitionRoot> partitionRoots,

        @Schema(
                description = "Milliseconds since a transaction was last partly written in the node's partitions."
                        + " Absent if none has run since the node started.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        Long millisSinceTransaction,

        @Schema(description = "Whether the node supports the parameter `only`, and backups of access keys.")
        boolean filters,

        @Schema(description = "The cluster's time, in milliseconds since 1970.")
        long timeMillis,

        @Schema(description = "The node's `--limits-key-bytes`.")
        int keyBytes,

        @Schema(description = "The node's `--limits-value-bytes`.")
        int valueBytes) {}
