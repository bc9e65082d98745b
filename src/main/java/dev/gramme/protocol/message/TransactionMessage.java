package dev.gramme.protocol.message;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.KeyLock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message for the recovery of transactions whose coordinator has stopped and left keys locked. These messages only
 * decide which node settles such a transaction, and when, so it is safe to lose, delay or repeat one.
 */
public sealed interface TransactionMessage extends Message {
    /** Lists all that the sender is working on, and replaces its previous list. */
    record Working(List<Attempt> attempts) implements TransactionMessage {}

    /** Asks an owner of the transactions' records to settle these locks. */
    record Overdue(List<LockedKey> locks) implements TransactionMessage {}

    /**
     * @param transaction the name of the record
     * @param dot as in {@link KeyLock#attempt}; null for all attempts of the transaction
     */
    record Attempt(Bytes transaction, @Nullable Dot dot) {}

    /** A lock with its key. An unfinished record counts as a lock on itself. */
    record LockedKey(Key key, KeyLock lock) {}
}
