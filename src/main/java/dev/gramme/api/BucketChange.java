package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** New properties for a bucket. */
@RegisterForReflection
@Schema(
        description = "Omitted properties keep their values. You can send back a bucket as you read it: the fields"
                + " bucket, n and chosenQuorums are ignored, and default quorums stay defaults.")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BucketChange(
        @Nullable String bucket,

        @Schema(enumeration = {"siblings", "last-write-wins", "merge", "strong"}) @Nullable
        String conflictPolicy,

        @Schema(enumeration = {"siblings", "latest"}) @Nullable
        String resolve,

        @Nullable Integer n,

        @Schema(minimum = "0", description = "0 resets it to the default.") @Nullable
        Integer r,

        @Schema(minimum = "0", description = "0 resets it to the default.") @Nullable
        Integer w,

        @Schema(enumeration = {"sloppy", "strict", "local"}) @Nullable
        String quorum,

        @Schema(minimum = "0", maximum = "315360000") @Nullable
        Integer ttlSeconds,

        @Schema(enumeration = {"eventual", "strong"}) @Nullable
        String consistency,

        @Nullable Boolean records,

        @Schema(
                description = "All indexes of the bucket: any that you omit from this object are dropped, and the"
                        + " response lists them in droppedIndexes.")
        @JsonSetter(nulls = Nulls.SET)
        @Nullable
        Map<String, List<String>> indexes,

        @Nullable String table,

        @Schema(
                enumeration = {"keys", "history", "none"},
                description = "The type of the change stream. Changing it ends the current stream. history requires a"
                        + " strong bucket.")
        @Nullable
        String changes,

        @Schema(minimum = "1", maximum = "64", description = "The number of shards of a new stream; 1 by default.")
        @Nullable
        Integer shards) {}
