package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** New properties for a bucket. */
@RegisterForReflection
@Schema(
        description = "Properties that you leave out stay as they are. You can send back a bucket as you read it: the"
                + " fields bucket and n are ignored.")
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BucketChange(
        @Nullable String bucket,

        @Schema(enumeration = {"siblings", "last-write-wins", "merge", "strong"}) @Nullable
        String conflictPolicy,

        @Schema(enumeration = {"siblings", "latest"}) @Nullable
        String resolve,

        @Nullable Integer n,
        @Schema(minimum = "1") @Nullable Integer r,
        @Schema(minimum = "1") @Nullable Integer w,

        @Schema(minimum = "0", maximum = "315360000") @Nullable
        Integer ttlSeconds,

        @Schema(enumeration = {"eventual", "strong"}) @Nullable
        String consistency,

        @Nullable Boolean records,

        @Schema(
                description =
                        "All indexes of the bucket: those that you leave out of this object are dropped, and the answer names them in droppedIndexes.")
        @Nullable
        Map<String, List<String>> indexes,

        @Nullable String table) {}
