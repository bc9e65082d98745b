package dev.gramme.protocol.node.admin;

import dev.gramme.model.request.Failure;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a request to restore states.
 *
 * <p>If {@link #isKept}, all states are durable, and the node that was asked will bring them to every owner.
 * Otherwise some of them may be durable; it does no harm to send them again.
 *
 * @param failure null if there was none; {@link Failure#CONDITION_FAILED} if a check has not found a value
 * @param outdated tombstones were purged since the backup, or are about to be, so the states may hold deleted values;
 *     nothing was stored
 * @param detail one line for operators; empty if all went well
 */
public record RestoreOutcome(@Nullable Failure failure, boolean outdated, String detail) {
    public static final RestoreOutcome KEPT = new RestoreOutcome(null, false, "");

    public RestoreOutcome(Failure failure, String detail) {
        this(failure, false, detail);
    }

    public boolean isKept() {
        return failure == null && !outdated;
    }
}
