package dev.gramme.api.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The sender of a request, and its permissions. */
@RegisterForReflection
@Schema
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Identity(
        String cluster,
        String node,

        @Schema(description = "As in the audit log. Absent if the cluster has no access keys.") @Nullable
        String name,

        @Schema(description = "The client may do what any of these allows.")
        List<Granted> grants) {

    @Schema(name = "IdentityGrant")
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Granted(
            List<String> rights,
            List<String> buckets,

            @Schema(format = "date-time", description = "Absent if the key never expires.") @Nullable
            String ends) {}
}
