package dev.gramme.protocol.core.report;

import java.util.Locale;

/**
 * Events that are counted: as metrics in production, and in the simulator as a proof that rare paths were taken. A
 * metric is named after its event, unless it was released under another name.
 */
public enum MetricEvent {
    PUT_FORWARDED("Writes that this node forwarded to an owner of the key"),
    PUT_FORWARD_RETRIED("Writes that this node forwarded to another owner because the first did not answer"),
    PUT_HEDGED("Forwarded writes that also went to a second owner because the first was slow"),
    PUT_DECLINED("Forwarded writes that this node handed back, because they came late or its disk was slow"),
    PROPOSER_RESIGNED("Rounds for strong keys that this node gave up because its disk was slower than the others'"),
    PUT_COORDINATED("Writes that this node coordinated as an owner of the key"),
    EARLIER_BOOT_REFUSED(
            "former.life.refused", "Forwarded writes refused because they were meant for an earlier run of this node"),
    PUT_COORDINATED_BY_FALLBACK("Writes that this node coordinated because no owner of the key could be reached"),
    PUT_QUORUM_FAILED("Writes that failed because too few nodes could be reached"),
    PUT_INDETERMINATE("Writes whose outcome is unknown because too few replicas acknowledged them in time"),
    PUT_RETRY_COLLAPSED("Retried writes that were deduplicated by their idempotency key"),
    PUT_MADE_SIBLINGS("Writes after which the key had siblings"),
    PUT_ASKED_AGAIN("Writes sent again to a node that could not take them at first"),
    GET_COORDINATED("Reads that this node coordinated"),
    GET_HEDGED("Reads that asked one more replica because another was slow"),
    GET_ASKED_AGAIN("Requests to replicas that a read repeated because no answer came"),
    GET_QUORUM_FAILED("Reads that failed because too few replicas answered"),
    GET_DIGEST_MATCHED("Read responses without data, because the replica's digest matched another replica's"),
    GET_DIGEST_DIFFERED("Replicas that a get asked for their value after their digest matched no other answer"),
    GET_ANSWERED_FROM_HINTS("Read responses that included hints for other nodes"),
    GET_SIBLINGS_RETURNED("Reads that returned siblings"),
    READ_REPAIR("Stale replicas that were repaired after a read"),
    STRONG_PROPOSED("States of strong keys that this node proposed; several writes may share one"),
    STRONG_PREPARED("Times that this node asked the owners of a strong key for promises before it proposed"),
    STRONG_OUTBID("Proposals for strong keys that were restarted because another owner proposed concurrently"),
    STRONG_READ_UNSETTLED("Reads of strong keys that needed a write, because the owners did not agree"),
    LOCK_AWAITED("Writes and transactions that had to wait for a key that a transaction had locked"),
    TRANSACTION_COMMITTED("Transactions that this node answered as committed"),
    TRANSACTION_REFUSED("Transactions that this node refused because of a condition, a value or their size"),
    TRANSACTION_FAILED("Transactions that failed at this node without any effect"),
    TRANSACTION_INDETERMINATE("Transactions that this node answered without knowing their outcome"),
    TRANSACTION_ABORTED("Attempts of transactions that this node aborted because their coordinator was silent"),
    TRANSACTION_RECOVERED("Times that this node completed a committed transaction because its coordinator was silent"),
    TRANSACTION_COMMIT_STORED("Commits of transactions that this node stored as an owner of their record"),
    FALLBACK_ASKED("Requests sent to a fallback in place of an owner"),
    HINT_STORED("Hints that this node stored for owners that missed a write"),
    HINT_DELIVERED("Hints that this node delivered to their owners"),
    REQUEST_TIMED_OUT("Requests that failed because their deadline passed"),
    REQUEST_REFUSED_OVERLOADED("Requests refused because this node had too many in flight"),
    REQUEST_WAITED_FOR_DISK("Requests of clients and other nodes that waited because their key was not in memory"),
    REPLICA_WRITE("Writes that this node received as a replica"),
    REPLICA_WRITE_CHANGED_NOTHING("Writes that this node received as a replica and already had"),
    VERSION_ALTERED("Versions of which two replicas held different contents; one copy was damaged"),
    STRAY_WRITE_SAVED("Plain writes to strong buckets that this node copied to gramme.lost-and-found"),
    ACTOR_RENEWED("Times that this node took a new actor because it may have forgotten writes"),
    MEMBER_DOWN("Times that this node marked another member as down"),
    MEMBER_UP("Times that this node marked another member as up again"),
    RING_SETTLED("Rings that became the settled ring of this node"),
    PROPOSAL_SUPERSEDED("Proposed rings that were superseded by another proposal"),
    PROPOSAL_WITHDRAWN("Proposed rings that an operator cancelled"),
    PARTITION_PULLED("range.pulled", "Partitions that this node received from their former owners"),
    PARTITION_OFFERED("range.offered", "Transfer requests in which a new owner listed the data that it already had"),
    BULK_COPY_INSTALLED("Partitions that this node received as files"),
    BULK_COPY_DISCARDED(
            "Copies of partition files that were interrupted, and then repeated or replaced by a transfer of keys"),
    TRANSFER_THROTTLED("range.held.back", "Transfer requests that were delayed in favour of client requests"),
    TRANSFER_POSTPONED("range.put.off", "Transfer requests that waited too long and were told to retry later"),
    PARTITION_DROPPED("Partitions that this node deleted because it no longer owns them"),
    HINT_MOVED("Hints passed on to the next owner of a partition after their delivery"),
    HINT_HANDED_ON("Hints for former owners passed on to the owners of the partition"),
    /** Counted once for each absence and loop. */
    HINT_BOUND_MET("Times that the hints for an owner exceeded the limit for their size or age"),
    HINT_RETIRED("Hints for an owner that stays down, passed on to the other owners instead"),
    REQUEST_NOT_OWNER("Requests refused because this node does not own the key in the ring of the request"),
    OWNER_ASKED_AS_FALLBACK(
            "Writes for which an owner in one ring took the place of an owner in the other, while the ring was"
                    + " changing"),
    EXCHANGE_HELD_BACK("Anti-entropy requests that were delayed in favour of client requests"),
    EXCHANGE_FOUND_EQUAL("Anti-entropy exchanges that found no difference"),
    EXCHANGE_REPAIRED("Anti-entropy exchanges that found and repaired differences"),
    EXCHANGE_FAILED("Anti-entropy exchanges that failed and will be retried"),
    READ_OF_INCOMPLETE(
            "read.of.lacking", "Read responses that were ignored because this node's partition is incomplete"),
    PARTITION_REBUILT("partition.mended", "Incomplete partitions that this node has rebuilt"),
    RING_FORGOTTEN(
            "Times that this node relearned a ring in which it was already a member; its partitions then count as"
                    + " incomplete"),
    OUTDATED_REFUSED("Data refused because it was older than a purge of tombstones"),
    OUTDATED_ANSWER_PASSED_OVER("Read responses that were ignored because they were older than a purge of tombstones"),
    PURGE_COMMITTED("collection.committed", "Purges of tombstones that this node led and completed"),
    PURGE_ABANDONED(
            "collection.given.up", "Purges of tombstones that this node led and abandoned; they will be retried"),
    KEY_PURGED("key.collected", "Keys whose tombstones this node has purged"),
    VALUE_RECLAIMED("Expired values whose bytes this node has freed before their purge"),
    PURGE_MISSED(
            "collection.unknown.here",
            "Partitions whose outdated data this node quarantined because it had missed a tombstone purge"),
    PURGE_OVERRULED("Missed purges that too few owners confirmed, so that this node kept its data"),
    INDEX_UPDATE_DELIVERED("index.debt.paid", "Index updates that this node has delivered to the entries' owners"),
    INDEX_UPDATE_POSTPONED(
            "index.debt.put.off", "Index updates that were postponed because the entries' owners did not store them"),
    INDEX_ENTRY_OVERRIDDEN("Index entries that disagreed with their values and were rewritten"),
    INDEX_PARTITION_PASSED("Partitions whose entries this node has built or checked, for each index");

    private final String metric;
    private final String help;

    MetricEvent(String help) {
        this.metric = name().toLowerCase(Locale.ROOT).replace('_', '.');
        this.help = help;
    }

    MetricEvent(String metric, String help) {
        this.metric = metric;
        this.help = help;
    }

    /** Returns the name of the event's counter. */
    public String metric() {
        return "gramme." + metric;
    }

    /** Returns the help text of the event's counter. */
    public String help() {
        return help;
    }
}
