package dev.gramme.api.backup;

import dev.gramme.api.KeyName;
import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** A key that shows something other than the backup's value after a restore, or whose delete it has undone. */
@RegisterForReflection
@Schema
public record KeptKey(
        KeyName name,

        @Schema(
                enumeration = {"newer", "deleted", "older", "revived"},
                description = "Whether the key has kept a later write, a later delete or an earlier version,"
                        + " or has the backup's value again in spite of a delete.")
        String reason) {}
