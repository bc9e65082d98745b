package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * The root of one partition's Merkle tree, with the numbers that a backup page of it would have in its headers. The
 * last three are fences, which order the partition's tombstone purges.
 */
@RegisterForReflection
@Schema
public record PartitionRoot(
        int partition,

        @Schema(description = "As `Gramme-Root`.") String root,

        @Schema(description = "As `Gramme-Stamp`.") long stamp,

        @Schema(description = "As `Gramme-Epoch`.") long epoch,

        @Schema(description = "As `Gramme-Dated`.") long dated) {}
