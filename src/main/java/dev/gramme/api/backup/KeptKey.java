package dev.gramme.api.backup;

import dev.gramme.api.KeyName;
import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** A key that shows something other than the backup's value after a restore. */
@RegisterForReflection
@Schema
public record KeptKey(
        KeyName name,

        @Schema(
                enumeration = {"newer", "deleted", "older"},
                description = "Whether the key has kept a later write, a later delete or an earlier version.")
        String reason) {}
