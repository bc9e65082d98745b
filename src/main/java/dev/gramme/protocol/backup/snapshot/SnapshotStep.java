package dev.gramme.protocol.backup.snapshot;

import dev.gramme.protocol.transaction.Transactions;
import java.util.Locale;

/**
 * The requests by which a backup takes a snapshot of the strong keys on all members, in their order. The snapshot must
 * contain each transaction whole or not at all, but each member fixes it at a slightly different moment. So the backup
 * pauses transactions, and has the members check that none has committed around those moments. Repeating a step does no
 * harm.
 */
public enum SnapshotStep {
    /** Holds back new transactions that write, and tells whether the earlier ones have ended. */
    HOLD,
    /** Begins to watch for commits. One that is stored before {@link #CONFIRM} makes the snapshot fail. */
    WATCH,
    /** Fixes the moment of the snapshot. From now on, the state of a strong key is saved before it changes. */
    CUT,
    /** Tells that no commit was seen since {@link #WATCH}, and stops watching. */
    CONFIRM,
    /**
     * Lets transactions run again, and tells whether the snapshot is still valid. The backup repeats this while it
     * reads, because a member discards a snapshot that it hears nothing of.
     */
    KEEP,
    /** Discards the snapshot. */
    END;

    /** The name in the REST API. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Holds or frees the transactions of a member, and returns whether one that writes is running. {@code END} frees
     * them too, because the backup may have failed before its first {@code KEEP}, and clients would wait until the hold
     * expires.
     */
    public boolean applyTo(Transactions transactions, long snapshot) {
        if (this == HOLD) {
            transactions.hold(snapshot, SnapshotAttempt.HOLD_MILLIS);
        } else if (this == KEEP || this == END) {
            transactions.lift(snapshot);
        }
        return transactions.isWriting();
    }
}
