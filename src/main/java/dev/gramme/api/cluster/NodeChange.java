package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A change of one node, or of the number of replicas, that an operator has staged but not yet committed. */
@RegisterForReflection
@Schema
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NodeChange(
        @Schema(description = "Empty for a change of N.") String node,

        @Schema(enumeration = {"join", "leave", "replace", "remove", "weight", "zone", "replicas", "evict"})
        String change,

        @Schema(description = "The new weight, if that is the change.") @Nullable
        Integer weight,

        @Schema(description = "The node that takes the place of a replaced one.") @Nullable
        String successor,

        @Schema(description = "The new zone, if that is the change.") @Nullable
        String zone,

        @Schema(description = "The new N, if that is the change.") @Nullable
        Integer replicas) {}
