package dev.gramme.runtime.beans;

import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.node.admin.BackupReply;
import dev.gramme.protocol.node.admin.BackupRequest;
import dev.gramme.protocol.node.admin.RestoreOutcome;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.SortedMap;

/** Reads this node's data for a backup, and restores states from one. */
public interface Backups {
    /** Reads a page of a partition. */
    Uni<BackupReply> read(BackupRequest asked);

    /**
     * Restores states. The result comes when they are durable on this node, which passes them on to all owners of their
     * keys.
     *
     * @param fence the age of the backup: no state is older ({@link dev.gramme.protocol.core.PurgeFences}). With
     *     {@link dev.gramme.protocol.core.PurgeFences#HIGHEST} the node restores states of any age, and values that
     *     were deleted since come back.
     */
    Uni<RestoreOutcome> restore(long fence, List<Message.KeyState> records);

    /** The promised fences that are not 0, by partition. The node restores nothing that is older. */
    SortedMap<Integer, Long> promisedFences();
}
