package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * Lost partitions: all their owners have lost data.
 *
 * @param partitions in ascending order
 */
@RegisterForReflection
@Schema
public record Losses(@JsonProperty(required = true) List<Integer> partitions) {}
