package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The outcome of a restore for a backup's access keys, by their names. */
@RegisterForReflection
@Schema
public record RestoredKeys(
        @Schema(description = "The keys that the cluster has now. If a name was taken, it ends with `.restored`.")
        List<String> restored,

        @Schema(description = "The keys that this cluster has revoked. They stay revoked.")
        List<String> revoked,

        @Schema(description = "The keys that were left out, because another key has their name.")
        List<String> conflicting) {}
