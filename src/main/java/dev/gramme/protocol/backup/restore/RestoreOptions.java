package dev.gramme.protocol.backup.restore;

import dev.gramme.model.version.PurgeFence;

/**
 * Says how a node treats the keys that it is sent from a backup. It merges them with what it has, but refuses them if
 * tombstones were purged since the backup, because deleted values could then return.
 *
 * @param fence the backup's fence, which says which purges precede it;
 *     {@link dev.gramme.model.version.PurgeFence#HIGHEST} restores the keys even if they were deleted and purged since
 * @param isForeign whether the backup is known to be of another cluster. Its version of a strong key then can't be a
 *     write that this cluster's consensus has rejected, so the time alone decides which version stays
 * @param isCheck whether the keys were restored before, and are only read back now to verify that
 */
public record RestoreOptions(PurgeFence fence, boolean isForeign, boolean isCheck) {}
