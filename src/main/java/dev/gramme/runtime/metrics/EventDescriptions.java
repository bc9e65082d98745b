package dev.gramme.runtime.metrics;

import dev.gramme.protocol.core.MetricEvent;

/** The help texts of the counters for each {@link MetricEvent}. */
final class EventDescriptions {
    private EventDescriptions() {}

    static String of(MetricEvent event) {
        return switch (event) {
            case PUT_FORWARDED -> "Writes that this node forwarded to an owner of the key";
            case PUT_HEDGED -> "Forwarded writes that also went to a second owner because the first was slow";
            case PUT_DECLINED ->
                "Forwarded writes that this node handed back, because they came late or its disk was slow";
            case PROPOSER_RESIGNED ->
                "Rounds for strong keys that this node gave up because its disk was slower than the others'";
            case PUT_FORWARD_RETRIED ->
                "Writes that this node forwarded to another owner because the first did not answer";
            case PUT_COORDINATED -> "Writes that this node coordinated as an owner of the key";
            case FORMER_LIFE_REFUSED ->
                "Forwarded writes refused because they were meant for an earlier run of this node";
            case PUT_COORDINATED_BY_FALLBACK ->
                "Writes that this node coordinated because no owner of the key could be reached";
            case PUT_QUORUM_FAILED -> "Writes that failed because too few nodes could be reached";
            case PUT_INDETERMINATE ->
                "Writes whose outcome is unknown because too few replicas acknowledged them in time";
            case PUT_RETRY_COLLAPSED -> "Retried writes that were deduplicated by their idempotency key";
            case PUT_MADE_SIBLINGS -> "Writes after which the key had siblings";
            case PUT_ASKED_AGAIN -> "Writes sent again to a node that could not take them at first";
            case GET_COORDINATED -> "Reads that this node coordinated";
            case GET_HEDGED -> "Reads that asked one more replica because another was slow";
            case GET_ASKED_AGAIN -> "Requests to replicas that a read repeated because no answer came";
            case GET_QUORUM_FAILED -> "Reads that failed because too few replicas answered";
            case GET_DIGEST_DIFFERED ->
                "Replicas that a get asked for their value after their digest matched no other answer";
            case GET_DIGEST_MATCHED ->
                "Read responses without data, because the replica's digest matched another replica's";
            case GET_ANSWERED_FROM_HINTS -> "Read responses that included hints for other nodes";
            case GET_SIBLINGS_RETURNED -> "Reads that returned siblings";
            case READ_REPAIR -> "Stale replicas that were repaired after a read";
            case STRONG_PROPOSED -> "States of strong keys that this node proposed; several writes may share one";
            case STRONG_PREPARED ->
                "Times that this node asked the owners of a strong key for promises before it proposed";
            case STRONG_OUTBID ->
                "Proposals for strong keys that were restarted because another owner proposed concurrently";
            case STRONG_READ_UNSETTLED -> "Reads of strong keys that needed a write, because the owners did not agree";
            case LOCK_AWAITED -> "Writes and transactions that had to wait for a key that a transaction had locked";
            case TRANSACTION_COMMITTED -> "Transactions that this node answered as committed";
            case TRANSACTION_REFUSED ->
                "Transactions that this node refused because of a condition, a value or their size";
            case TRANSACTION_FAILED -> "Transactions that failed at this node without any effect";
            case TRANSACTION_INDETERMINATE -> "Transactions that this node answered without knowing their outcome";
            case TRANSACTION_ABORTED ->
                "Attempts of transactions that this node aborted because their coordinator was silent";
            case TRANSACTION_RECOVERED ->
                "Times that this node completed a committed transaction because its coordinator was silent";
            case TRANSACTION_COMMIT_STORED ->
                "Commits of transactions that this node stored as an owner of their record";
            case FALLBACK_ASKED -> "Requests sent to a fallback in place of an owner";
            case HINT_STORED -> "Hints that this node stored for owners that missed a write";
            case HINT_DELIVERED -> "Hints that this node delivered to their owners";
            case REQUEST_TIMED_OUT -> "Requests that failed because their deadline passed";
            case REQUEST_REFUSED_OVERLOADED -> "Requests refused because this node had too many in flight";
            case REQUEST_WAITED_FOR_DISK ->
                "Requests of clients and other nodes that waited because their key was not in memory";
            case REPLICA_WRITE -> "Writes that this node received as a replica";
            case REPLICA_WRITE_CHANGED_NOTHING -> "Writes that this node received as a replica and already had";
            case STRAY_WRITE_SAVED -> "Plain writes to strong buckets that this node copied to gramme.lost-and-found";
            case VERSION_ALTERED -> "Versions of which two replicas held different contents; one copy was damaged";
            case ACTOR_RENEWED -> "Times that this node took a new actor because it may have forgotten writes";
            case MEMBER_DOWN -> "Times that this node marked another member as down";
            case MEMBER_UP -> "Times that this node marked another member as up again";
            case RING_SETTLED -> "Rings that became the settled ring of this node";
            case PROPOSAL_SUPERSEDED -> "Proposed rings that were superseded by another proposal";
            case PROPOSAL_WITHDRAWN -> "Proposed rings that an operator cancelled";
            case RANGE_PULLED -> "Partitions that this node received from their former owners";
            case BULK_COPY_INSTALLED -> "Partitions that this node received as files";
            case BULK_COPY_DISCARDED ->
                "Copies of partition files that were interrupted, and then repeated or replaced by a transfer of keys";
            case RANGE_OFFERED -> "Transfer requests in which a new owner listed the data that it already had";
            case RANGE_HELD_BACK -> "Transfer requests that were delayed in favour of client requests";
            case RANGE_PUT_OFF -> "Transfer requests that waited too long and were told to retry later";
            case PARTITION_DROPPED -> "Partitions that this node deleted because it no longer owns them";
            case HINT_MOVED -> "Hints passed on to the next owner of a partition after their delivery";
            case HINT_HANDED_ON -> "Hints for former owners passed on to the owners of the partition";
            case HINT_BOUND_MET -> "Times that the hints for an owner exceeded the limit for their size or age";
            case HINT_RETIRED -> "Hints for an owner that stays down, passed on to the other owners instead";
            case REQUEST_NOT_OWNER ->
                "Requests refused because this node does not own the key in the ring of the request";
            case OWNER_ASKED_AS_FALLBACK ->
                "Writes for which an owner in one ring took the place of an owner in the other, while the ring was"
                        + " changing";
            case EXCHANGE_HELD_BACK -> "Anti-entropy requests that were delayed in favour of client requests";
            case EXCHANGE_FOUND_EQUAL -> "Anti-entropy exchanges that found no difference";
            case EXCHANGE_REPAIRED -> "Anti-entropy exchanges that found and repaired differences";
            case EXCHANGE_FAILED -> "Anti-entropy exchanges that failed and will be retried";
            case READ_OF_LACKING -> "Read responses that were ignored because this node's partition is incomplete";
            case PARTITION_MENDED -> "Incomplete partitions that this node has rebuilt";
            case RING_FORGOTTEN ->
                "Times that this node relearned a ring in which it was already a member; its partitions then count as"
                        + " incomplete";
            case OUTDATED_REFUSED -> "Data refused because it was older than a purge of tombstones";
            case OUTDATED_ANSWER_PASSED_OVER ->
                "Read responses that were ignored because they were older than a purge of tombstones";
            case COLLECTION_COMMITTED -> "Purges of tombstones that this node led and completed";
            case COLLECTION_GIVEN_UP -> "Purges of tombstones that this node led and abandoned; they will be retried";
            case VALUE_RECLAIMED -> "Expired values whose bytes this node has freed before their purge";
            case KEY_COLLECTED -> "Keys whose tombstones this node has purged";
            case PURGE_OVERRULED -> "Missed purges that too few owners confirmed, so that this node kept its data";
            case COLLECTION_UNKNOWN_HERE ->
                "Partitions whose outdated data this node quarantined because it had missed a tombstone purge";
            case INDEX_DEBT_PAID -> "Index updates that this node has delivered to the entries' owners";
            case INDEX_DEBT_PUT_OFF ->
                "Index updates that were postponed because the entries' owners did not store them";
            case INDEX_ENTRY_OVERRIDDEN -> "Index entries that disagreed with their values and were rewritten";
            case INDEX_PARTITION_PASSED -> "Partitions whose entries this node has built or checked, for each index";
        };
    }
}
