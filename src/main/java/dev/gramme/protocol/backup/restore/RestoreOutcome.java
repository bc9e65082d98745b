package dev.gramme.protocol.backup.restore;

import dev.gramme.model.request.Failure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's answer when it is sent a page of a backup's states. It either merges them with what it has or, in a
 * <em>check</em>, reads the keys back to verify an earlier restore.
 *
 * <p>If {@link #isRestored}, all states are durable, and the node that was asked will bring them to every owner.
 * Otherwise some of them may be durable; it does no harm to send them again.
 *
 * @param failure null if there was none; {@link Failure#CONDITION_FAILED} if a check has not found a value
 * @param outdated tombstones were purged since the backup, or are about to be, so the states may hold deleted values;
 *     none of them was merged
 * @param detail one line for operators; empty if all went well
 * @param kept the keys in which a check has found something other than the backup's value, such as a later write. That
 *     is no failure, because a restore does not overwrite
 */
public record RestoreOutcome(@Nullable Failure failure, boolean outdated, String detail, List<KeptValue> kept) {
    public static final RestoreOutcome RESTORED = new RestoreOutcome(/* failure= */ null, /* outdated= */ false, "");

    public static RestoreOutcome restored(List<KeptValue> kept) {
        return new RestoreOutcome(/* failure= */ null, /* outdated= */ false, "", List.copyOf(kept));
    }

    public RestoreOutcome(@Nullable Failure failure, boolean outdated, String detail) {
        this(failure, outdated, detail, List.of());
    }

    public RestoreOutcome(Failure failure, String detail) {
        this(failure, /* outdated= */ false, detail);
    }

    public boolean isRestored() {
        return failure == null && !outdated;
    }
}
