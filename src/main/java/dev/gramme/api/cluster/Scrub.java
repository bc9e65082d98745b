package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The progress and findings of a node's scrub, which reads everything on its disk to find corruption. */
@RegisterForReflection
@Schema
public record Scrub(
        @JsonProperty(required = true) String node,

        @Schema(description = "The number of parts that the last started scrub still has to read.")
        long left,

        @Schema(description = "The number of parts that it has to read in all.")
        long of,

        @Schema(description = "The number of records that were read and are intact.")
        long records,

        @Schema(description = "The number of bytes read.") long bytes,

        @Schema(description = "The number of damaged places found.")
        long findings,

        @Schema(description = "The time at which a scrub last finished, or never.")
        String complete,

        List<Finding> found) {

    /** A damaged place. */
    public record Finding(
            String file,

            @Schema(description = "The position in the file; null if the damage concerns the whole file.") @Nullable
            Long offset,

            String what,
            String at) {}
}
