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

    /**
     * By partition, the fence that this node has promised for purges of tombstones: it keeps no hint that is older.
     * Partitions without a promise are left out.
     */
    SortedMap<Integer, Long> promisedFences();

    /**
     * Like {@link #promisedFences}, but without the purges that remove nothing that a client wrote. The node restores
     * no state that is older, because that could bring back a deleted value.
     */
    SortedMap<Integer, Long> restoreFences();

    /**
     * A lower bound on the time since a transaction in this node's partitions was last only partly written; null if
     * none ever was.
     */
    @Nullable
    Long millisSinceTransaction();

    /** Takes a step of a snapshot in all loops. */
    Uni<SnapshotReply> snapshot(long id, SnapshotStep step);

    /** Notes that a backup of the cluster has just been completed. */
    Uni<LastBackup> completed(long overdueAfterSeconds);
}
