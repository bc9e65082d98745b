package dev.gramme.protocol.core.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.WriteId;
import java.util.List;

/**
 * The result of comparing this node's keys with hashes that another node has offered, in order to fetch only the keys
 * that differ.
 *
 * @param keys those to fetch: this node holds something else of them, or could not write them
 * @param pendingWrites identify writes to the commit log. Some of the other keys are equal only in memory so far, and
 *     count as stored when these writes are durable
 */
public record StateComparison(List<Key> keys, List<WriteId> pendingWrites) {}
