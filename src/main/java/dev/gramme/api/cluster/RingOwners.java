package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A ring with the owners of its partitions. */
@RegisterForReflection
@Schema
public record RingOwners(
        @JsonUnwrapped RingHead ring,

        @Schema(description = "The owners of each partition, the most preferred first.")
        List<List<String>> owners,

        @Schema(description = "The new ring, while the ring is changing.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        RingOwners next) {}
