package dev.gramme.protocol.backup.restore;

import dev.gramme.model.version.PurgeFence;

/**
 * Says how a node treats the keys that it is sent from a backup. It merges them with what it has, but refuses them if
 * tombstones were purged since the backup, because deleted values could then return.
 *
 * @param fence the backup's fence, which says which purges precede it;
 *     {@link dev.gramme.model.version.PurgeFence#HIGHEST} restores the keys even if they were deleted and purged since
 * @param isForeign whether the backup is known to be of another cluster. A backup of this cluster may hold a write to a
 *     strong key that reached one owner and then lost in consensus, and restoring it would replace the acknowledged
 *     value. So there a version that is only slightly later does not win by its time alone. A foreign version can't be
 *     such a write, and the later one wins
 * @param isCheck whether the keys were restored before, and are only read back now to verify that
 */
public record RestoreOptions(PurgeFence fence, boolean isForeign, boolean isCheck) {}
