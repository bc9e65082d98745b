package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** All nodes that the asked node knows, in order of id, including those outside the ring. */
@RegisterForReflection
@Schema
public record Members(
        String cluster,
        String seenBy,
        @JsonProperty(required = true) List<Member> members) {}
