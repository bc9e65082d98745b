package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** How far a background delete has got. */
@RegisterForReflection
@Schema
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DeleteStatus(
        @Schema(description = "The path that shows the delete, at every node. DELETE cancels it there.")
        @JsonProperty(required = true)
        String link,

        String bucket,

        @Schema(
                description =
                        "The beginning of the keys to delete; empty for the whole bucket. Absent for records, and if it is not UTF-8.")
        @Nullable
        String prefix,

        @Schema(description = "The beginning of the keys in Base64, if it is not UTF-8.") @Nullable
        String prefixBase64,

        @Schema(description = "The key whose records are deleted. Absent for a delete of keys, and if it is not UTF-8.")
        @Nullable
        String key,

        @Schema(description = "That key in Base64, if it is not UTF-8.") @Nullable
        String keyBase64,

        @Schema(description = "The lowest sort key to delete, percent-encoded. Absent if there is no such bound.")
        @Nullable
        String from,

        @Schema(
                description =
                        "The sort key from which on records stay, percent-encoded. Absent if there is no such bound.")
        @Nullable
        String to,

        @Schema(enumeration = {"running", "done", "cancelled"})
        String state,

        @Schema(description = "The number of keys that were deleted.")
        long deleted,

        @Schema(description = "The share of the bucket that was searched, from 0 to 1.")
        double progress,

        @Schema(description = "The time at which the delete began. Values that were written later stay.")
        String began,

        @Schema(description = "The reason for which the delete can't go on now. It tries again by itself.") @Nullable
        String waitingFor) {}
