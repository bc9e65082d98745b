package dev.gramme.protocol.core;

/**
 * Events that are counted: as metrics in production, and in the simulator as a proof that rare paths were taken. The
 * metrics are named after them, so they keep some words of the first release: a <em>collection</em> is a purge of
 * tombstones, a <em>range</em> a partition in transfer, a <em>former life</em> an earlier run, and <em>lacking</em>
 * means incomplete.
 */
public enum MetricEvent {
    PUT_FORWARDED,
    PUT_FORWARD_RETRIED,
    PUT_HEDGED,
    PUT_DECLINED,
    PROPOSER_RESIGNED,
    PUT_COORDINATED,
    /** Refused a forwarded put that was meant for an earlier run of this node. */
    FORMER_LIFE_REFUSED,
    PUT_COORDINATED_BY_FALLBACK,
    PUT_QUORUM_FAILED,
    PUT_INDETERMINATE,
    PUT_RETRY_COLLAPSED,
    PUT_MADE_SIBLINGS,
    /** Sent a put again to a new owner that could not store it at first. */
    PUT_ASKED_AGAIN,
    GET_COORDINATED,
    GET_HEDGED,
    GET_ASKED_AGAIN,
    GET_QUORUM_FAILED,
    GET_DIGEST_MATCHED,
    GET_DIGEST_DIFFERED,
    GET_ANSWERED_FROM_HINTS,
    GET_SIBLINGS_RETURNED,
    READ_REPAIR,
    /** Asked the owners of a strong key to accept a state. Several writes may share it. */
    STRONG_PROPOSED,
    /** Asked the owners of a strong key for promises first. */
    STRONG_PREPARED,
    /** Restarted a round, because another proposer had a higher ballot. */
    STRONG_OUTBID,
    /** Sent a read of a strong key to its proposer, because the owners did not agree. */
    STRONG_READ_UNSETTLED,
    /** A write or another transaction had to wait for the lock of a transaction. */
    LOCK_AWAITED,
    TRANSACTION_COMMITTED,
    TRANSACTION_REFUSED,
    TRANSACTION_FAILED,
    TRANSACTION_INDETERMINATE,
    /** Aborted an attempt whose coordinator was too slow or had stopped. */
    TRANSACTION_ABORTED,
    /** Made the releases of a committed transaction in place of its coordinator. */
    TRANSACTION_RECOVERED,
    /** Stored the record of a transaction that is about to write its values. */
    TRANSACTION_COMMIT_STORED,
    FALLBACK_ASKED,
    HINT_STORED,
    HINT_DELIVERED,
    REQUEST_TIMED_OUT,
    REQUEST_REFUSED_OVERLOADED,
    REQUEST_WAITED_FOR_DISK,
    REPLICA_WRITE,
    REPLICA_WRITE_CHANGED_NOTHING,
    /** Found two different versions with the same id: a fault that no checksum detects has altered one of them. */
    VERSION_ALTERED,
    /** A plain write to a strong key was copied to the lost-and-found bucket. */
    STRAY_WRITE_SAVED,
    ACTOR_RENEWED,
    MEMBER_DOWN,
    MEMBER_UP,
    RING_SETTLED,
    PROPOSAL_SUPERSEDED,
    PROPOSAL_WITHDRAWN,
    RANGE_PULLED,
    RANGE_OFFERED,
    /** Installed a bulk copy of a partition. */
    BULK_COPY_INSTALLED,
    /** Discarded an unfinished bulk copy. */
    BULK_COPY_DISCARDED,
    /** Deferred a request for a page of a partition, because clients wait. */
    RANGE_HELD_BACK,
    /** Deferred such a request for so long that its sender must ask again later. */
    RANGE_PUT_OFF,
    PARTITION_DROPPED,
    HINT_MOVED,
    HINT_HANDED_ON,
    /** The hints for an absent owner are too many or too old; counted once for each absence and loop. */
    HINT_BOUND_MET,
    /** Gave a hint for an absent owner to the other owners, and keeps it no longer. */
    HINT_RETIRED,
    REQUEST_NOT_OWNER,
    OWNER_ASKED_AS_FALLBACK,
    /** Deferred a request of an exchange, because clients wait. */
    EXCHANGE_HELD_BACK,
    EXCHANGE_FOUND_EQUAL,
    EXCHANGE_REPAIRED,
    EXCHANGE_FAILED,
    /** Answered a read from a partition that is incomplete here. */
    READ_OF_LACKING,
    /** An incomplete partition is complete again. */
    PARTITION_MENDED,
    /** Adopted a ring that lists this node as a member and that it does not know: all its partitions are incomplete. */
    RING_FORGOTTEN,
    /** Refused a state or a put that is older than a purge or one that this node has agreed to. */
    OUTDATED_REFUSED,
    /** Did not count the answer to a read, because it is older than a purge. */
    OUTDATED_ANSWER_PASSED_OVER,
    /** Committed a purge round, as its leader. */
    COLLECTION_COMMITTED,
    COLLECTION_GIVEN_UP,
    /** Purged a key that had only tombstones at all owners. */
    KEY_COLLECTED,
    /** Freed the bytes of an expired value before its purge. */
    VALUE_RECLAIMED,
    /** Heard of a purge that this node has not promised: its disk is another one, or an older one. */
    COLLECTION_UNKNOWN_HERE,
    /** This node has missed a purge that the other owners did not confirm, and has kept its data. */
    PURGE_OVERRULED,
    /** The owners of an index entry have stored a pending update of this node, which metric names call a debt. */
    INDEX_DEBT_PAID,
    /** A pending update has to wait, because owners of its entry did not store it. */
    INDEX_DEBT_PUT_OFF,
    /** An entry disagreed with its value, as a read confirmed, and was rewritten. */
    INDEX_ENTRY_OVERRIDDEN,
    /** Has built or checked the entries of one partition for one index. */
    INDEX_PARTITION_PASSED
}
