package dev.gramme.api.cluster;

import io.quarkus.runtime.annotations.RegisterForReflection;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** A member that is evicted, or is due to be. Tombstones are not purged until it is back in the ring, or removed. */
@RegisterForReflection
@Schema
public record EvictedMember(
        String node,

        @Schema(enumeration = {"due", "copying", "away", "returned", "rejoining"})
        String stage,

        @Schema(description = "The stage, as a sentence.") String summary,

        @Schema(description = "Why the next stage has not begun, and what to do. Empty if it is about to begin.")
        String waitingFor) {}
