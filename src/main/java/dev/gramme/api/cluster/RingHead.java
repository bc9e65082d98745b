package dev.gramme.api.cluster;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** A ring without the owners of its partitions. */
@RegisterForReflection
@Schema
public record RingHead(long version, String hash, int replicas, int partitions, List<String> members) {}
