package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.EventContext;

/**
 * The in-memory side of a feature that keeps unfinished work in the {@link Outbox} on disk, such as index updates.
 * Memory holds only some of its entries, and none after a restart. The {@link OutboxScanner} reads the others from
 * disk, and hands them to this interface.
 */
public interface ScanTarget {
    /** Returns the schedule that says when a scan should begin for this target. */
    ScanSchedule scans();

    /** The scan pauses while there is no room. */
    boolean hasRoom();

    /** Whether an entry of the shared outbox belongs to this consumer. */
    boolean owns(Key entry);

    /**
     * Takes one of its entries, which it may know already.
     *
     * @throws dev.gramme.protocol.core.UnreadableException if the entry can't be read now
     */
    void found(int partition, Key entry, EventContext event);
}
