package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;

/**
 * The result of {@code gramme restore --quarantined}.
 *
 * @param records the number of states merged from all files, including deletes
 * @param files that were merged, wholly or in part
 * @param partlyUnreadable those of them that have states which could not be read
 * @param refused by the name of each file that was not merged, the reason
 */
@RegisterForReflection
public record MergeResult(
        String cluster,
        long records,
        List<String> files,
        List<String> partlyUnreadable,
        Map<String, String> refused,
        RestoreResult.Kept kept) {}
