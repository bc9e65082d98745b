package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The root of one partition, with the fences that belong to it. */
@RegisterForReflection
@Schema
public record PartitionRoot(
        int partition,

        @Schema(description = "As `Gramme-Root`.") String root,

        @Schema(description = "As `Gramme-Stamp`.") long stamp,

        @Schema(description = "As `Gramme-Epoch`.") long epoch,

        @Schema(description = "As `Gramme-Dated`.") long dated) {}
