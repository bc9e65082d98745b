package dev.gramme.protocol.backup;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's answer to a {@link BackupRequest}: one page of a partition.
 *
 * <p>Once a tombstone has been purged, restoring an older copy of its key would bring the deleted value back. So the
 * page comes with fences, by which a later restore can tell whether it is too old.
 *
 * @param status OK; NOT_OWNER if the node does not own the partition in either ring, or lacks the snapshot that was
 *     asked for; STORAGE_BROKEN if it can't read its store; INCOMPLETE if it may have lost some of the partition, and
 *     DAMAGED if it certainly has. Without OK the page is empty
 * @param fence the fence under which the page was read; a restore compares it with those of later purges
 * @param purgedFence the fence of the last purge that the node has carried out; NONE if there was none
 * @param dated a fence made from the present time ({@link dev.gramme.model.version.PurgeFence#ofBackup}), which is
 *     valid for a backup that has read all members. NONE while the ring changes, or while there are nodes outside the
 *     ring that may hold what no member does
 * @param root of the partition's Merkle tree, for {@link BackupSection#ROOT} and {@link BackupSection#LEAVES}; null if
 *     it is not known at the moment
 * @param leaves of that tree, for {@link BackupSection#LEAVES}; empty if they are not known at the moment
 */
public record BackupReply(
        ReplicaStatus status,
        ReplicaCondition condition,
        BackupPage page,
        PurgeFence fence,
        PurgeFence purgedFence,
        PurgeFence dated,
        @Nullable Long root,
        List<Long> leaves) {
    /**
     * Adds what is known of the Merkle tree. A refusal stays without it: the tree of a replica that has lost data must
     * not pass for the partition's.
     */
    BackupReply with(@Nullable Long knownRoot, List<Long> knownLeaves) {
        return status == ReplicaStatus.OK
                ? new BackupReply(status, condition, page, fence, purgedFence, dated, knownRoot, knownLeaves)
                : this;
    }

    public static BackupReply refused(ReplicaStatus status) {
        return new BackupReply(
                status,
                ReplicaCondition.UNCHECKED,
                new BackupPage(/* states= */ false, List.of(), /* complete= */ false),
                PurgeFence.NONE,
                PurgeFence.NONE,
                PurgeFence.NONE,
                /* root= */ null,
                List.of());
    }
}
