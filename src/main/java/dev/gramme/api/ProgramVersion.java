package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;

/**
 * The result of {@code gramme version}.
 *
 * @param missingPatches those that a native executable lacks, because its GraalVM is not supported
 */
@RegisterForReflection
public record ProgramVersion(
        String version,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> missingPatches) {}
