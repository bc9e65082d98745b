package dev.gramme.runtime.doctor;

import io.quarkus.runtime.annotations.RegisterForReflection;

/**
 * A problem that a node has recognised and worded itself, as {@code gramme status} shows it.
 *
 * @param rule the id of the {@link Rule} under which {@code gramme doctor} shows it, such as {@code disk-full}
 */
@RegisterForReflection
public record NodeProblem(String rule, String text) {}
