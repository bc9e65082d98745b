package dev.gramme.protocol.hints;

import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.reads.PolledLoad;

/**
 * The progress of hinted handoff ({@link HintDelivery}) to one owner. Hints are sent in batches, partition by
 * partition. This class has the batch in flight, the pause after a failure, and the partition with which to go on.
 * {@link HintReassignment}, which redirects hints for partitions that this owner no longer owns, keeps its position
 * here too.
 */
final class DeliveryState {
    /** The hints of the last batch, even if it has timed out: a late reply still confirms its hint. */
    final PendingRequests.Group requests;

    final Backoff backoff = new Backoff(HintDelivery.FIRST_BACKOFF_MILLIS, HintDelivery.MAX_BACKOFF_MILLIS);

    /**
     * Loads this node's own states from the disk, for those hints of a batch that are empty and mean "send my own
     * replica".
     */
    final PolledLoad load = new PolledLoad(BackgroundWork.HINTS);
    /** Whether a hint of the current batch could not be read or delivered. */
    boolean failed;

    /**
     * Whether the last look found no hints in this data loop. {@link #backoff} then pauses for lack of work, and new
     * hints may end that pause. They must not end one after a failure, or a failing owner would get no rest.
     */
    boolean isDrained;

    /** When the current batch was sent. The pause after it grows with the time that it has taken. */
    long sentNanos;
    /**
     * The partition with which the next batch begins. After a failure, that is the one after the failed batch, so that
     * a hint that can't be delivered does not delay the others.
     */
    int partition;

    /** The partition after the current batch. */
    int nextPartition;
    /** The partition with which {@link HintReassignment} goes on. */
    int reassignPartition;
    /** How many hints to read for a batch. The number is small while hints are large, to keep few in memory. */
    int limit;

    /** When {@link HintReassignment} looks again. A look visits all partitions, so it is not repeated in every tick. */
    long nextReassignmentNanos = Long.MIN_VALUE;

    /** @param limit the size of a batch while hints are small */
    DeliveryState(PendingRequests.Group requests, int limit) {
        this.requests = requests;
        this.limit = limit;
    }
}
