package dev.gramme.protocol.hints;

import dev.gramme.model.ring.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;

/** The state of hint delivery to one owner. */
final class DeliveryState {
    /**
     * A hint that was sent and not answered yet.
     *
     * @param pointer whether the hint pointed to this node's own state
     * @param digest of the state that was sent
     */
    record Sent(Hints.Hint hint, boolean pointer, long digest) {
        NodeId owner() {
            return hint.owner();
        }
    }

    /** Hints of the current batch that are not answered yet. */
    int waiting;

    boolean failed;
    /**
     * The partition with which the next batch begins. After a failure, that is the one behind the failed batch, so that
     * a hint that can't be delivered does not delay the others.
     */
    int partition;

    int nextPartition;
    /** The partition with which {@link HintReassignment} goes on. */
    int reassignPartition;
    /** How many hints to read for a batch. The number is small while hints are large, to keep few in memory. */
    int limit;

    long nextNanos = Long.MIN_VALUE;
    long timeoutNanos;
    long nextReassignmentNanos = Long.MIN_VALUE;
    long backoffMillis = HintDelivery.FIRST_BACKOFF_MILLIS;
    /** The hints of the last batch, even if it was given up: a late reply still confirms its hint. */
    final Map<Long, Sent> sent = new LinkedHashMap<>();

    /** @param limit the size of a batch while hints are small */
    DeliveryState(int limit) {
        this.limit = limit;
    }
}
