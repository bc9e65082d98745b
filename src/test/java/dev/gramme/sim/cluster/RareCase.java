package dev.gramme.sim.cluster;

/** A situation that at least one of many seeds must reach. Otherwise the fault behind it would prove nothing. */
public enum RareCase {
    /** A request had to be answered within its site, while the link was up. */
    SITE_ANSWERED_ALONE,
    /** The same while a link was cut. */
    SITE_ANSWERED_DURING_CUT,
    /** A node lost its hints, and had some. */
    HINTS_LOST,
    /** A disk was wiped, and had data. */
    DISK_WIPED,
    /** A disk returned to an earlier state that differed. */
    DISK_ROLLED_BACK,
    /** A node learned from another member that its disk was rolled back. */
    ROLLBACK_NOTICED,
    /** A copied data directory replaced the original. */
    DISK_IMAGE_RESTORED,
    /** A restored backup had a value that was replaced after the backup. */
    REPLACED_VALUE_RESTORED,
    /** A restored backup had a value whose key was deleted after the backup. */
    DELETED_VALUE_RESTORED,
    /**
     * Nodes accepted a backup although they had purged tombstones since, because the deletes were older than the
     * backup.
     */
    BACKUP_RESTORED_AFTER_PURGE,
    BACKUP_COMPLETE_WITHOUT_A_MEMBER,
    BACKUP_COMPLETE_DURING_RING_CHANGE,
    SNAPSHOT_OF_TRANSACTIONS_ACCEPTED,
    /** A read found a corrupt state. */
    CORRUPT_RECORD_READ,
    /** The scrub found a corrupt state before any read did. */
    CORRUPT_RECORD_SCRUBBED,
    /** A node gave up a file with a bad sector. */
    BAD_SECTOR_SET_ASIDE,
    /** Partition files lost their latest commits. */
    FILES_TRUNCATED,
    /** A replica was down for most of the run. */
    LONG_ABSENCE,
    /** A read left out an expired value. */
    EXPIRED_VALUE_HIDDEN,
    /** A client that had seen a key as deleted wrote it again. */
    DELETED_KEY_REWRITTEN,
    /** A client listed a whole bucket before all faults were healed. */
    BUCKET_LISTED,
    /** A client got the answer to a batch, or gave up after several attempts. */
    BATCH_ENDED,
    /** A node found an earlier attempt of a request, and wrote nothing new. */
    REPEATED_REQUEST_RECOGNISED,
    /** A read reached no owner of a key that they all held. */
    OLD_KEY_READ_WITHOUT_OWNERS,
    /** A background delete was done. */
    BULK_DELETE_DONE,
    /** A background delete was cancelled before it was done. */
    BULK_DELETE_CANCELLED,
    /** A document had dozens of actors and forgotten changes when the faults began. */
    DOCUMENT_AGED,
    /** An owner rebuilt a document from a delta. */
    DELTA_APPLIED,
    /** An owner added a sibling to its others from a delta. */
    SIBLING_DELTA_APPLIED,
    /** An owner lacked the base of a put's delta. */
    DELTA_LACKED_BASE,
    /** A client wrote a document back twice in a row with the contexts that its writes had returned. */
    DOCUMENT_SAVED_WITHOUT_READS,
    /** Members returned after their removal from the ring. */
    REMOVED_MEMBERS_RETURNED,
    /** A member returned after its eviction had completed. */
    EVICTED_MEMBER_RETURNED,
    /** A node gained a partition whose owners were all removed by force. */
    ALL_OWNERS_REMOVED,
    /** A node restarted with a newer version than others. */
    NODE_UPGRADED,
    /** An upgraded node restarted with the previous release. */
    NODE_WENT_BACK,
    /** The version of an upgraded cluster took effect. */
    VERSION_RISEN,
    /** The queries of an index from before the upgrade switched to its new entries. */
    INDEX_REBUILT
}
