package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The last complete backup that a node has been told of. */
@RegisterForReflection
@Schema
public record LastBackup(
        @Schema(description = "The seconds since it ended.") long ageSeconds,

        @Schema(description = "The age at which the next backup is overdue.")
        long overdueAfterSeconds) {}
