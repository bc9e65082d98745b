package dev.gramme.api.backup;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code gramme backup --list}, the oldest backup first.
 *
 * @param unreadable the backups whose manifests are damaged
 * @param oldestData no file in the location holds a value that was deleted or replaced before this time; null if
 *     there are no files
 */
@RegisterForReflection
public record BackupList(
        List<Listed> backups,
        List<Source> clusters,
        List<String> unreadable,
        @Nullable String oldestData) {
    /**
     * @param bytes the size of all its files, including those that it shares with other backups
     * @param complete whether nothing of it is known to be missing or damaged
     * @param damaged whether one of its files is gone, or was found damaged
     * @param spared why {@code --keep} spares it: {@code collapse} if most values vanished around its time, or {@code
     *     other-cluster}; null if it does not
     */
    public record Listed(
            String backup,
            String began,
            String ended,
            String scope,
            long records,
            long bytes,
            boolean complete,
            boolean consistent,
            boolean damaged,
            @Nullable String clusterId,
            @Nullable String spared) {
        public Listed sparedFor(String reason) {
            return new Listed(
                    backup, began, ended, scope, records, bytes, complete, consistent, damaged, clusterId, reason);
        }
    }

    /**
     * A cluster, as its last backup describes it.
     *
     * @param dynamodb whether it has tables
     * @param restoresAccessKeys whether that backup has the secrets of the access keys
     * @param setup null if an older version made the backup
     */
    public record Source(
            String cluster,
            @Nullable String clusterId,
            String lastBackup,
            int partitions,
            int replicas,
            boolean dynamodb,
            boolean restoresAccessKeys,
            @Nullable ClusterSetup setup) {}
}
