package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A staged change of one node. */
@RegisterForReflection
@Schema
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NodeChange(
        String node,

        @Schema(enumeration = {"join", "leave", "replace", "remove", "weight"})
        String change,

        @Schema(description = "The new weight, if that is the change.") @Nullable
        Integer weight,

        @Schema(description = "The node that takes the place of a replaced one.") @Nullable
        String successor) {}
