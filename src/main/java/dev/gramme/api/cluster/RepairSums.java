package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The totals of the anti-entropy exchanges that a node began, in each of which two owners compare a partition. */
@RegisterForReflection
@Schema
public record RepairSums(
        @JsonProperty(required = true) String node,

        @Schema(description = "The number of exchanges of the last started repair that are still to come.")
        long left,

        @Schema(description = "The number of exchanges by result.")
        Map<String, Long> exchanges,

        long keysCompared,
        long keysRepairedHere,
        long keysRepairedThere,
        long bytes) {}
