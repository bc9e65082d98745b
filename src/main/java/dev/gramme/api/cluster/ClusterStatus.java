package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The ring, its changes and its members, as one node sees them. */
@RegisterForReflection
@Schema
public record ClusterStatus(
        String cluster,

        @Schema(description = "The cluster's random id. Absent until all members have agreed on one.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Nullable
        String clusterId,

        @Schema(description = "Absent at a node that runs 0.9.") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        ClusterVersionStatus clusterVersion,

        String seenBy,

        @Schema(description = "This node's role in the cluster, as a sentence.")
        String standing,

        @JsonProperty(required = true) RingHead ring,
        @Nullable RingChange change,
        @Schema(description = "What the change waits for.") List<String> waitingFor,
        List<NodeChange> staged,

        @Schema(
                description = "The number of this node's partitions that may have lost data. The node compares"
                        + " them with their other owners.")
        int partitionsLacking,

        PurgeSums collection,

        @Schema(
                description = "The age of this node's oldest change that is not yet in its change stream. Absent if"
                        + " there is none.")
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        long changesLagMillis,

        List<String> problems,
        List<Member> members,

        @Schema(description = "Absent unless the nodes have --zone-round-trip.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<Site> sites,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable EvictedMember eviction,

        @Schema(description = "Absent at a node that runs 0.9.") @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        ErasureStatus erasure) {
    public ClusterStatus {
        sites = sites == null ? List.of() : sites;
    }
}
