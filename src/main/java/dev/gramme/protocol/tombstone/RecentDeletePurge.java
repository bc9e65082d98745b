package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.reads.PolledLoad;
import java.util.List;

/**
 * A shortcut past the {@link PurgePass}: starts purge rounds for the keys whose deletes this loop has written itself
 * ({@link RecentDeletes}), without scanning the partitions for them. It is used only if tombstones are kept for no
 * longer than the pause between two passes. Not thread-safe.
 */
final class RecentDeletePurge {
    /** The most rounds that one event starts, so that requests need not wait long. */
    private static final int ROUNDS_PER_TICK = 4;
    /** The cost of purging a remembered key, so low that purges keep pace with deletes at the lowest rate. */
    private static final int KEY_COST_BYTES = 32;

    private final PurgeRounds rounds;
    private final PurgeLimits limits;
    private final PurgeStore purgeStore;
    private final BackgroundBudget budget;
    private final RecentDeletes deletes = new RecentDeletes();
    private boolean isWaiting;
    private final PolledLoad load = new PolledLoad();

    /** The keys of the next round, while they are being loaded. */
    private List<Key> keys = List.of();

    private int partitionOfKeys;

    RecentDeletePurge(PurgeRounds rounds, PurgeLimits limits, PurgeStore purgeStore, BackgroundBudget budget) {
        this.rounds = rounds;
        this.limits = limits;
        this.purgeStore = purgeStore;
        this.budget = budget;
    }

    /** Remembers a delete, unless it must wait for longer than a pass takes: then a pass finds it as soon. */
    void deleted(int partition, Key key, EventContext event) {
        if (limits.ageMillis() <= limits.passGapMillis()
                && rounds.leads(partition, event.cluster().view().topology().settled())) {
            deletes.add(partition, key, event.now().wallMillis());
        }
    }

    /** Whether deletes are due, and wait for their turn. */
    boolean isWaiting() {
        return isWaiting;
    }

    /** Starts the rounds that are due. Keys wait about as long as for a pass, so that a round has more of them. */
    void tick(boolean isPaused, EventContext event) {
        ClusterView view = event.cluster().view();
        long before = event.now().wallMillis() - limits.ageMillis();
        isWaiting = false;
        if (!keys.isEmpty() && !startRoundIfLoaded(event)) {
            return;
        }
        for (int i = 0; i < ROUNDS_PER_TICK && !isPaused; i++) {
            // A partition is due when its oldest delete has been old enough for half the pause between two passes.
            int next = deletes.next(before - limits.passGapMillis() / 2, which -> !rounds.isBegun(which));
            isWaiting = next >= 0 && rounds.canLead(view);
            // One place stays free for the pass.
            if (!isWaiting || rounds.size() >= PurgeRounds.MAX_ROUNDS - 1 || !budget.isOpen(event.nanos())) {
                return;
            }
            partitionOfKeys = next;
            keys = deletes.take(next, before, PurgeRound.KEYS_PER_ROUND);
            budget.used((long) keys.size() * KEY_COST_BYTES, event.nanos());
            if (!keys.isEmpty() && !startRoundIfLoaded(event)) {
                return;
            }
        }
    }

    /** Returns false while {@link #keys} are being loaded. If no round can begin, the keys are left to a pass. */
    private boolean startRoundIfLoaded(EventContext event) {
        if (!load.poll(keys, event)) {
            return false;
        }
        ClusterView view = event.cluster().view();
        int partition = partitionOfKeys;
        boolean leads =
                rounds.canLead(view) && rounds.leads(partition, view.topology().settled());
        PartitionPurge purge = leads ? rounds.begin(partition) : null;
        if (purge != null) {
            rounds.add(
                    purgeStore.purgeable(partition, keys, event.now().wallMillis(), limits.ageMillis()), purge, event);
        }
        keys = List.of();
        return true;
    }
}
