package dev.gramme.api.cluster;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;

/**
 * The repairs of all members.
 *
 * @param unanswered the members that did not answer
 */
@RegisterForReflection
public record ClusterRepairs(List<Repairs> nodes, List<String> unanswered) {}
