package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The ring that the staged membership changes would produce, which an operator reviews before committing it. */
@RegisterForReflection
@Schema
public record Plan(
        @Schema(description = "The name by which the plan is committed.") @JsonProperty(required = true)
        String plan,

        RingHead from,
        RingHead to,
        List<NodeChange> changes,

        @Schema(description = "Nodes that are permanently gone, or are evicted.")
        List<String> excluded,

        List<Share> shares,

        @Schema(description = "The number of partition copies that move to another node.")
        int moves,

        @Schema(description = "The minimum number of moves needed to reach these shares.")
        int leastMoves,

        @Schema(description = "The approximate size of the data that moves.")
        long bytesToMove,

        List<String> warnings,

        @Schema(description = "The owners of each partition after the change. Only with the parameter owners=true.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        List<List<String>> owners) {

    /** The partitions of one member before and after the change. */
    public record Share(String id, String zone, int weight, int before, int after, int gains, long bytesToReceive) {}
}
