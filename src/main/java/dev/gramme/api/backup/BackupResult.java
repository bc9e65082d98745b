package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;

/**
 * The result of {@code gramme backup}.
 *
 * @param backup its name
 * @param newFiles the number of files that this backup had to create
 * @param incomplete the partitions that may lack states
 * @param duringTransactions whether the backup may hold a part of a transaction
 * @param consistent whether it is certain not to
 * @param removed the backups that {@code --keep} has removed
 */
@RegisterForReflection
public record BackupResult(
        String backup,
        long records,
        long bytes,
        long newFiles,
        long newBytes,
        List<Integer> incomplete,
        boolean duringTransactions,
        boolean consistent,
        List<String> removed) {}
