package dev.gramme.protocol.message;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.KeyLock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message for the recovery of transactions whose coordinator has stopped and left keys locked.
 *
 * <p>If a lock stays for too long, an owner of the transaction status <i>settles</i> the transaction: it finishes it if
 * it has committed, and otherwise aborts it. These messages only decide which node does so, and when, so it is safe to
 * lose, delay or repeat one.
 */
public sealed interface TransactionMessage extends Message {
    /**
     * A heartbeat: the sender is still working on these attempts, so no other node need settle them. It replaces the
     * sender's previous list.
     */
    record Working(List<Attempt> attempts) implements TransactionMessage {}

    /** Asks an owner of the transactions' statuses to settle these locks. */
    record Overdue(List<LockedKey> locks) implements TransactionMessage {}

    /**
     * @param transaction the name of the transaction status
     * @param dot identifies the attempt, by the version of the status with which it began; null for all attempts of the
     *     transaction
     */
    record Attempt(Bytes transaction, @Nullable Dot dot) {}

    /**
     * A lock with its key. An unfinished status counts as a lock on itself: its coordinator may have stopped while no
     * key was locked, and then no other lock would lead anybody to settle it.
     */
    record LockedKey(Key key, KeyLock lock) {}
}
