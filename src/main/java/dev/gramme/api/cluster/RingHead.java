package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A ring without the owners of its partitions. */
@RegisterForReflection
@Schema
public record RingHead(
        long version,
        String hash,
        int replicas,
        int partitions,
        List<String> members,

        @Schema(description = "The evicted member, which is not among the members. Absent if there is none.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String evicted) {}
