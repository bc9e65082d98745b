package dev.gramme.protocol.deletion;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;

/**
 * The stored status of a bulk delete that the cluster runs by itself: the keys to delete, and how far it has got.
 *
 * @param id identifies it, also in URLs
 * @param began the versions from before this cutoff are deleted
 * @param node the node that saved this status, and so carries the delete out
 * @param revision grows whenever the status is saved
 * @param partition the partition to continue with; those before it are done
 * @param range the keys to delete
 * @param left the keys that are left in this partition
 * @param deleted the number of keys that were deleted
 * @param problem why it can't continue now; empty if it can
 */
public record BackgroundDelete(
        String id,
        DeleteCutoff began,
        State state,
        NodeId node,
        long revision,
        int partition,
        KeyRange range,
        KeyRange left,
        long deleted,
        String problem) {
    /** The bucket that holds the job statuses. Full nodes store them too, because they need deletes to shrink. */
    public static final String JOBS_BUCKET = "gramme-deletes";

    /** The order of the constants is part of the format of statuses. */
    public enum State {
        RUNNING,
        DONE,
        CANCELLED
    }

    /**
     * Returns the first status of a delete.
     *
     * @param partitions Q, the number of partitions of the ring
     */
    static BackgroundDelete begun(String id, DeleteCutoff began, NodeId node, KeyRange range, int partitions) {
        long revision = 1;
        long deleted = 0;
        int partition = range.firstPartition(partitions);
        return new BackgroundDelete(id, began, State.RUNNING, node, revision, partition, range, range, deleted, "");
    }

    public boolean isOver() {
        return state != State.RUNNING;
    }

    /**
     * Whether this status takes precedence over another status of the same delete. The first rule that tells them apart
     * decides: cancelled wins, then the earlier beginning, then being over, the higher revision, and the higher node
     * id. A cancellation comes first because the client was told that the delete has stopped. The node id only makes
     * all nodes choose the same status.
     */
    boolean overrides(BackgroundDelete other) {
        if ((state == State.CANCELLED) != (other.state == State.CANCELLED)) {
            return state == State.CANCELLED;
        }
        if (began.wallMillis() != other.began.wallMillis()) {
            // A retried request has begun the same delete at two nodes. The client may have written something in
            // between, which the later beginning would delete, so the earlier one wins.
            return began.wallMillis() < other.began.wallMillis();
        }
        if (isOver() != other.isOver()) {
            return isOver();
        }
        return revision != other.revision ? revision > other.revision : node.compareTo(other.node) > 0;
    }

    BackgroundDelete savedBy(NodeId saver) {
        return new BackgroundDelete(id, began, state, saver, revision + 1, partition, range, left, deleted, problem);
    }

    /**
     * Returns the status of the finished delete, without the ids of the last writes before it began, which are no
     * longer needed.
     */
    BackgroundDelete over(State end) {
        DeleteCutoff time = new DeleteCutoff(CausalContext.EMPTY, began.wallMillis());
        return new BackgroundDelete(id, time, end, node, revision, partition, range, left, deleted, "");
    }

    /** Returns the status after the keys up to {@code last} in the current partition are done. */
    BackgroundDelete behind(FullName last) {
        return new BackgroundDelete(id, began, state, node, revision, partition, range, left.behind(last), deleted, "");
    }

    /** Returns the status at the beginning of a partition. */
    BackgroundDelete in(int next) {
        return new BackgroundDelete(id, began, state, node, revision, next, range, range, deleted, "");
    }

    BackgroundDelete withOneMore() {
        return new BackgroundDelete(id, began, state, node, revision, partition, range, left, deleted + 1, problem);
    }

    BackgroundDelete waitingBecause(String reason) {
        return new BackgroundDelete(id, began, state, node, revision, partition, range, left, deleted, reason);
    }
}
