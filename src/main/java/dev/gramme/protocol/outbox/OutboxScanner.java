package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans the {@link Outbox} of one data loop for the entries that a consumer does not have in memory: after a start, an
 * overflow or a failed delivery. Each consumer has a cursor of its own, which advances by one page in a tick.
 */
final class OutboxScanner {
    static final Knob PAGE = new Knob("page of an outbox scan", 128, 2);

    /** The entries of other consumers are only listed, not read. */
    private static final int SKIP_COST_BYTES = BackgroundBudget.KEY_COST_BYTES / 16;

    private final OutboxStore store;
    private final LoopPartitions loopPartitions;
    private final int partitions;
    private final List<Cursor> cursors = new ArrayList<>();

    /**
     * @param partitions the number of partitions in the ring
     */
    OutboxScanner(OutboxStore store, LoopPartitions loopPartitions, int partitions) {
        this.store = store;
        this.loopPartitions = loopPartitions;
        this.partitions = partitions;
    }

    /** @param budget limits background work in favour of clients; null for scans that are never throttled */
    void add(ScanTarget target, @Nullable BackgroundBudget budget) {
        cursors.add(new Cursor(target, budget));
    }

    void tick(EventContext event) {
        cursors.forEach(cursor -> cursor.advance(event));
    }

    boolean isScanning() {
        for (Cursor cursor : cursors) {
            if (cursor.isScanning()) {
                return true;
            }
        }
        return false;
    }

    private final class Cursor {
        private final ScanTarget target;
        private final @Nullable BackgroundBudget budget;

        /** The partition being scanned; beyond the last one between two scans. */
        private int partition = Integer.MAX_VALUE;

        /** The last entry that was listed in that partition; null at its beginning. */
        private @Nullable Key after;

        Cursor(ScanTarget target, @Nullable BackgroundBudget budget) {
            this.target = target;
            this.budget = budget;
        }

        boolean isScanning() {
            return partition < partitions;
        }

        void advance(EventContext event) {
            if (!isScanning() && target.scans().tryBegin(event.nanos())) {
                partition = loopPartitions.first();
            }
            while (isScanning() && !store.hasAny(partition)) {
                nextPartition();
            }
            if (isScanning() && target.hasRoom() && (budget == null || budget.isOpen(event.nanos()))) {
                try {
                    readPage(event);
                } catch (UnreadableException e) {
                    // This partition's outbox can't be read now, and must not hold up the others. Skip it, and return
                    // to it in another scan.
                    target.scans().request();
                    nextPartition();
                }
            }
        }

        private void readPage(EventContext event) {
            List<Key> page = store.list(partition, after, event.knob(PAGE));
            List<Key> owned = page.stream().filter(target::owns).toList();
            if (budget != null) {
                long skipped = page.size() - owned.size();
                budget.used(
                        (long) owned.size() * BackgroundBudget.KEY_COST_BYTES + skipped * SKIP_COST_BYTES,
                        event.nanos());
            }
            owned.forEach(entry -> target.found(partition, entry, event));
            if (page.size() < event.knob(PAGE)) {
                nextPartition();
            } else {
                after = page.getLast();
            }
        }

        private void nextPartition() {
            partition = loopPartitions.after(partition);
            after = null;
        }
    }
}
