package dev.gramme.protocol.node;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.UnsentChanges;
import dev.gramme.protocol.transaction.Sweep;
import java.util.function.BiPredicate;

/**
 * Decides which states a {@linkplain dev.gramme.protocol.bulk bulk copy} may install without a merge. A state is
 * <em>plain</em> if merging it into an empty store would do nothing but store it. It is not if the merge would also
 * renew this node's actor, advance its clock, or add an entry to its outbox. Such states are left out of the copy, and
 * arrive later by an ordinary merge.
 *
 * @param actor of this node. It must renew its actor if it has lost versions of its own
 * @param wallMillis of this node. Its hybrid clock must advance if it sees a later version
 */
public record PlainStates(long actor, long wallMillis) implements BiPredicate<Key, VersionSet> {
    @Override
    public boolean test(Key key, VersionSet state) {
        return state.context().counterOf(actor) == 0
                && HybridLogicalClock.millis(state.latestTime()) < wallMillis
                && !needsOutbox(key, state);
    }

    private static boolean needsOutbox(Key key, VersionSet state) {
        return state.register() != null && (Sweep.unfinished(key, state) != null || UnsentChanges.areIn(state));
    }
}
