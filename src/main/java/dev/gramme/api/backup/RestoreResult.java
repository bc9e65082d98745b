package dev.gramme.api.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code gramme restore}.
 *
 * @param cluster the cluster that has the records now; absent if the backup was only checked
 */
@RegisterForReflection
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RestoreResult(
        String backup, long records, long bytes, @Nullable String cluster) {}
