package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.EventContext;

/**
 * The in-memory side of an outbox consumer, to which the {@link OutboxScanner} hands the entries that it finds on disk.
 */
public interface ScanTarget {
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
