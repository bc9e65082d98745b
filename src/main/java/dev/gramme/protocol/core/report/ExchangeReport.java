package dev.gramme.protocol.core.report;

import dev.gramme.model.ring.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The result of an exchange: one anti-entropy session, in which two owners compare their Merkle trees of a partition
 * and repair the keys that differ.
 *
 * @param bucket the only bucket whose keys were repaired, because an operator asked for just that one; null for all
 * @param endedMillis wall-clock time
 * @param compared how many keys had their digests compared
 * @param repairedHere how many keys were stale at this node
 * @param repairedThere how many keys were stale at the peer
 * @param bytes about the size of all messages, both ways
 * @param tookNanos from the first message to the last
 */
public record ExchangeReport(
        int partition,
        NodeId peer,
        @Nullable String bucket,
        ExchangeStatus status,
        long endedMillis,
        long compared,
        long repairedHere,
        long repairedThere,
        long bytes,
        long tookNanos) {}
