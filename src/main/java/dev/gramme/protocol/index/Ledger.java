package dev.gramme.protocol.index;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.Debts;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The debts of one loop. It notes new ones, and hands them out once they are durable. Memory holds only some of them:
 * the others, and those that could not be paid, are read from the disk later.
 */
final class Ledger {
    static final int MAX_IN_MEMORY = 16_384;

    private static final int PAGE = 128;
    private static final int RETRY_MILLIS = 1_000;

    private final Debts debts;
    private final int loop;
    private final int loops;
    private final int partitions;

    private final Map<Debt.Id, Debt> open = new HashMap<>();
    private final ArrayDeque<Debt> ready = new ArrayDeque<>();
    private final List<Debt> paid = new ArrayList<>();

    /** Whether the disk may have debts that the search under way will not meet. */
    private boolean isSearchWanted = true;

    private long searchNanos = Long.MIN_VALUE;

    /** Where the search goes on; beyond the last partition if there is none. */
    private int searchedPartition = Integer.MAX_VALUE;

    private @Nullable Key searchedEntry;

    /** @param partitions Q */
    Ledger(Debts debts, int loop, int loops, int partitions) {
        this.debts = debts;
        this.loop = loop;
        this.loops = loops;
        this.partitions = partitions;
    }

    /** The debts of one record of the log. */
    final class Notes implements WriteWaiter {
        private final List<Mutation> mutations = new ArrayList<>();
        private final Map<Debt, EntryState> noted = new LinkedHashMap<>();

        /** Owes {@code state} to an entry, after whatever was owed to it before. */
        void owe(int partition, Key entry, EntryState state, Debt.@Nullable Watcher watcher) {
            Debt.Id id = new Debt.Id(partition, entry);
            Debt debt = open.get(id);
            EntryState before = debt != null ? debt.owed : stored(id);
            EntryState owed = before == null ? state : state.after(before.time() - (before.agreesWith(state) ? 1 : 0));
            mutations.add(new Mutation.SetDebt(partition, entry, owed.toVersionSet()));
            if (debt == null && open.size() >= MAX_IN_MEMORY && watcher == null) {
                isSearchWanted = true;
                return;
            }
            debt = open.computeIfAbsent(id, first -> new Debt(id, owed));
            debt.owed = owed;
            if (watcher != null) {
                debt.watcher = watcher;
            }
            noted.put(debt, owed);
        }

        List<Mutation> mutations() {
            return mutations;
        }

        /** Writes the debts in a record of their own. */
        void persist(Effects out) {
            if (!mutations.isEmpty()) {
                out.await(out.persist(mutations), this);
            }
        }

        @Override
        public void writeEnded(long token, ReplicaStatus status, EventContext event) {
            // A write that failed stays visible, to clients too. So its debts are paid all the same.
            noted.forEach((debt, state) -> {
                if (debt.unsent == null || debt.unsent.time() <= state.time()) {
                    debt.unsent = state;
                }
                queueIfIdle(debt);
            });
        }

        @Override
        public boolean mayWaitForDisk() {
            return false;
        }
    }

    Notes notes() {
        return new Notes();
    }

    private @Nullable EntryState stored(Debt.Id id) {
        try {
            VersionSet state = debts.read(id.partition(), id.entry());
            return state == null ? null : EntryState.of(state);
        } catch (UnreadableException e) {
            // If the new debt is too early, the entry's owners contradict it.
            return null;
        }
    }

    private void queueIfIdle(Debt debt) {
        if (!debt.isBusy && debt.unsent != null && open.get(debt.id) == debt) {
            debt.isBusy = true;
            ready.add(debt);
        }
    }

    /** Returns a debt with an {@linkplain Debt#unsent unsent} state, which stays busy; null if there is none. */
    @Nullable
    Debt next() {
        return ready.poll();
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** The entry needs {@code sent} no longer. The debt ends, unless something else is owed by now. */
    void settled(Debt debt, EntryState sent) {
        debt.tellWatcher(true);
        if (debt.owed.equals(sent)) {
            paid.add(debt);
            debt.unsent = null;
            debt.paid = sent;
        } else {
            release(debt);
        }
    }

    /** Lets the debt go on with its next state. */
    void release(Debt debt) {
        debt.isBusy = false;
        queueIfIdle(debt);
    }

    /**
     * Leaves a debt on the disk that could not be paid.
     *
     * @param isSoon whether to try again without a change of the cluster's view
     */
    void putOff(Debt debt, boolean isSoon) {
        open.remove(debt.id, debt);
        debt.tellWatcher(false);
        isSearchWanted |= isSoon;
    }

    /** Drops the debts that were paid, in one record. */
    void dropPaid(Effects out) {
        List<Mutation> drops = new ArrayList<>();
        for (Debt debt : paid) {
            if (debt.owed.equals(debt.paid)) {
                debt.tellWatcher(true);
                open.remove(debt.id, debt);
                drops.add(new Mutation.DropDebt(debt.id.partition(), debt.id.entry()));
            } else {
                release(debt);
            }
        }
        paid.clear();
        if (!drops.isEmpty()) {
            out.persist(drops);
        }
    }

    /** Has all debts on the disk tried again. */
    void searchAgain() {
        isSearchWanted = true;
    }

    /** Takes a page of debts from the disk, if it may have some that are not in memory. Call this before any write. */
    void search(BackgroundBudget budget, EventContext event) {
        if (searchedPartition >= partitions && isSearchWanted && event.nanos() >= searchNanos) {
            isSearchWanted = false;
            searchNanos = event.nanosIn(RETRY_MILLIS);
            searchedPartition = loop;
        }
        while (searchedPartition < partitions && !debts.hasAny(searchedPartition)) {
            searchNextPartition();
        }
        if (searchedPartition < partitions && open.size() < MAX_IN_MEMORY / 2 && budget.isOpen(event.nanos())) {
            try {
                budget.used((long) takePage() * BackgroundBudget.KEY_COST_BYTES, event.nanos());
            } catch (UnreadableException e) {
                isSearchWanted = true;
                searchNextPartition();
            }
        }
    }

    /** Whether a search has more pages to read. */
    boolean isSearching() {
        return searchedPartition < partitions;
    }

    private int takePage() {
        List<Key> entries = debts.list(searchedPartition, searchedEntry, PAGE);
        for (Key entry : entries) {
            Debt.Id id = new Debt.Id(searchedPartition, entry);
            VersionSet state = open.containsKey(id) ? null : debts.read(searchedPartition, entry);
            if (state != null) {
                Debt debt = new Debt(id, EntryState.of(state));
                debt.unsent = debt.owed;
                open.put(id, debt);
                queueIfIdle(debt);
            }
        }
        if (entries.size() < PAGE) {
            searchNextPartition();
        } else {
            searchedEntry = entries.getLast();
        }
        return entries.size();
    }

    private void searchNextPartition() {
        searchedPartition += loops;
        searchedEntry = null;
    }
}
