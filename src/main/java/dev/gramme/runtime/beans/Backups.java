package dev.gramme.runtime.beans;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.node.admin.BackupReply;
import dev.gramme.protocol.node.admin.BackupRequest;
import dev.gramme.protocol.node.admin.RestoreOptions;
import dev.gramme.protocol.node.admin.RestoreOutcome;
import dev.gramme.protocol.snapshot.SnapshotReply;
import dev.gramme.protocol.snapshot.SnapshotStep;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Reads this node's data for a backup, and restores states from one. */
public interface Backups {
    /** Reads a page of a partition. */
    Uni<BackupReply> read(BackupRequest asked);

    /** Restores states, or reads them back. They are restored once they are durable and on their way to all owners. */
    Uni<RestoreOutcome> restore(RestoreOptions options, List<Message.KeyState> records);

    /** The promised fences that are not 0, by partition. */
    SortedMap<Integer, Long> promisedFences();

    /** The same without the promises for internal purges. The node restores nothing that is older. */
    SortedMap<Integer, Long> restoreFences();

    /**
     * For how long no transaction in this node's partitions has been partly written, at least; null if none ever was.
     */
    @Nullable
    Long millisSinceTransaction();

    /** Takes a step of a snapshot in all loops. */
    Uni<SnapshotReply> snapshot(long id, SnapshotStep step);

    /** Notes that a backup of the cluster has just been completed. */
    Uni<LastBackup> completed(long overdueAfterSeconds);
}
