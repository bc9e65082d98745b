package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.EventContext;

/** The memory of a consumer, which takes the entries that a scan finds on the disk. */
public interface ScanTarget {
    ScanSchedule scans();

    /** The scan pauses while there is no room. */
    boolean hasRoom();

    boolean owns(Key entry);

    /**
     * Takes one of its entries, which it may know already.
     *
     * @throws dev.gramme.protocol.core.UnreadableException if the entry can't be read now
     */
    void found(int partition, Key entry, EventContext event);
}
