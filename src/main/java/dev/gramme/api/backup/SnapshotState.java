package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** A node's answer to one step of the snapshot by which a backup keeps transactions whole. */
@RegisterForReflection
@Schema
public record SnapshotState(
        @Schema(description = "Why the step has failed. Empty if it has succeeded.")
        String obstacle,

        @Schema(description = "The version of the node's ring.")
        long ringVersion,

        @Schema(description = "The number of a partition's owners that make a majority.")
        int majority) {}
