package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;

/** The result of {@code gramme backup --list}, the oldest backup first. */
@RegisterForReflection
public record BackupList(List<Listed> backups) {
    /** @param bytes the size of all its files, including those that it shares with other backups */
    public record Listed(
            String backup,
            String began,
            String ended,
            String scope,
            long records,
            long bytes,
            boolean complete,
            boolean consistent) {}
}
