package dev.gramme.protocol.erasure;

/** The steps of a round, in order. A node begins one only when all nodes have finished the one before. */
public enum ErasureStep {
    /** Delivers the hints, which may be all that is stored of a delete, and the outbox. */
    DELIVER,
    /**
     * Fetches what the other owners have, so that no replica has missed a delete. It ends when all members also have
     * the same bucket properties, with every request for an index check that is due.
     */
    COMPARE,
    /** Waits for the requested index checks, which may find stale entries. */
    CHECK_INDEXES,
    /** Delivers the index updates and notices that the repairs and checks have caused. */
    DELIVER_REPAIRED,
    /** Reads all states, notes their remains, and forgets those that nothing needs any more. */
    FORGET,
    /** Brings the results to owners that have missed them, or that have got an older state meanwhile. */
    COMPARE_FORGOTTEN,
    /** Raises each partition's purge fence, which ends the earlier requests and outdates their delayed messages. */
    FENCE,
    /** Delivers what those requests and their hints have left in the outboxes. */
    DELIVER_FORGOTTEN,
    /** Reads the partitions again that had something to forget. */
    AUDIT,
    /** Reads the pages of streams again. An old change may have left its key for a head that was read before. */
    AUDIT_HEADS,
    /** Reads them once more. A page may have left its head for a copy that was read before. */
    AUDIT_PAGES,
    /** Erases the log, the hint file and the partition files. */
    FILES,
    /** Shows that no node has received a file from another that had yet to erase it. */
    CONFIRM;

    boolean readsOnlyPages() {
        return this == AUDIT_HEADS || this == AUDIT_PAGES;
    }

    public boolean isInDataLoops() {
        return compareTo(FILES) < 0;
    }
}
