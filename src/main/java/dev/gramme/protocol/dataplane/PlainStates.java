package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.protocol.replica.StateTraits;
import dev.gramme.protocol.transaction.Sweep;

/**
 * Decides which keys a {@linkplain dev.gramme.protocol.filetransfer file transfer} may install. Such a transfer skips
 * the merge that each key's state normally goes through. That is safe only for a <em>plain</em> state, which a merge
 * into an empty store would do nothing but store. The others are left out, and arrive later by an ordinary merge. They
 * are the states that:
 *
 * <ul>
 *   <li>have seen a write of this node's own. The node has lost that write, so it must take a new actor;
 *   <li>have a time that is not in the past. The node's hybrid logical clock must advance beyond it;
 *   <li>belong to a strong key with an unfinished transaction, or with changes that its stream has not published. The
 *       node must note that work in its outbox.
 * </ul>
 *
 * @param actor this node's actor
 * @param wallMillis the present time at this node
 */
public record PlainStates(long actor, long wallMillis) implements FileTransferStore.Filter {
    @Override
    public boolean test(Key key, VersionSet state) {
        return state.context().counterOf(actor) == 0
                && HybridLogicalClock.millis(state.latestTime()) < wallMillis
                && !needsOutbox(key, state);
    }

    /** The same test on a summary of many states. It can't look into registers, so any register fails it. */
    @Override
    public boolean keepsAll(StateTraits traits) {
        return !traits.mayHaveSeen(actor)
                && HybridLogicalClock.millis(traits.latestTime()) < wallMillis
                && !traits.hasRegisters();
    }

    private static boolean needsOutbox(Key key, VersionSet state) {
        return state.register() != null && (Sweep.unfinished(key, state) != null || UnsentChanges.areIn(state));
    }
}
