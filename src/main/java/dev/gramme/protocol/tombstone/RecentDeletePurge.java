package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.reads.PolledLoad;
import java.util.List;

/**
 * Purges the tombstones of recently deleted keys without scanning for them, once they are {@code limits.ageMillis()}
 * old.
 *
 * <p>Normally a {@link PurgePass} finds old tombstones by reading all data, and then pauses for
 * {@code limits.passGapMillis()}. A pass over much data takes long, which hardly matters if tombstones must wait for a
 * day anyway, but does if the age is short. So if the age is no longer than that pause, this class remembers each
 * delete in a partition that this node leads, and starts a round when the delete is old enough. A key may be forgotten
 * at any point, because a pass finds it later.
 *
 * <p>Each data loop has one instance. Not thread-safe.
 */
final class RecentDeletePurge {
    /** The most rounds that one tick starts, so that clients' requests on this loop need not wait long. */
    private static final int ROUNDS_PER_TICK = 4;
    /**
     * The bytes that each key is charged to the budget, which throttles background work. It is small, so that purges
     * keep up with deletes even when the budget is at its minimum.
     */
    private static final int KEY_COST_BYTES = 32;

    private final PurgeRounds rounds;
    private final PurgeLimits limits;
    private final PurgeStore purgeStore;
    private final BackgroundBudget budget;
    private final RecentDeletes deletes = new RecentDeletes();
    private boolean isWaiting;
    private final PolledLoad load = new PolledLoad();

    /** The keys of the next round, while {@link #load} reads their states from the disk into memory; else empty. */
    private List<Key> keys = List.of();

    private int partitionOfKeys;

    RecentDeletePurge(PurgeRounds rounds, PurgeLimits limits, PurgeStore purgeStore, BackgroundBudget budget) {
        this.rounds = rounds;
        this.limits = limits;
        this.purgeStore = purgeStore;
        this.budget = budget;
    }

    /** Remembers a delete, if the age for purges is short and this node leads the partition's rounds. */
    void deleted(int partition, Key key, EventContext event) {
        if (limits.ageMillis() <= limits.passGapMillis()
                && rounds.leads(partition, event.cluster().view().topology().settled())) {
            deletes.add(partition, key, event.now().wallMillis());
        }
    }

    /** Whether the last tick found a partition that is due. More may be, so the loop should tick again soon. */
    boolean isWaiting() {
        return isWaiting;
    }

    /**
     * Starts rounds for the partitions that are due. Call this regularly.
     *
     * @param isPaused whether to take no further keys, because a member that has purges disabled has refused a round
     */
    void tick(boolean isPaused, EventContext event) {
        ClusterView view = event.cluster().view();
        long before = event.now().confirmedMillis() - limits.ageMillis();
        isWaiting = false;
        if (!keys.isEmpty() && !startRoundIfLoaded(event)) {
            return;
        }
        for (int i = 0; i < ROUNDS_PER_TICK && !isPaused; i++) {
            // A partition is due once its oldest delete has been purgeable for half the pause between two passes.
            // Waiting lets more keys gather for one round. Partitions that are being purged already are skipped.
            int next = deletes.next(before - limits.passGapMillis() / 2, which -> !rounds.isBegun(which));
            isWaiting = next >= 0 && rounds.canLead(view);
            // Of the rounds that may run at the same time, one is left for the pass.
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

    /**
     * Hands {@link #keys} to a new round once their states are in memory, except those that are no longer purgeable. If
     * no round can begin, the keys are left to a pass.
     *
     * @return false if they are still being loaded, so that the next tick must call this again
     */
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
                    purgeStore.purgeable(partition, keys, event.now().confirmedMillis(), limits.ageMillis()),
                    purge,
                    event);
        }
        keys = List.of();
        return true;
    }
}
