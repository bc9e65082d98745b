package dev.gramme.protocol.backup.snapshot;

import dev.gramme.model.text.Rejection;
import java.util.List;
import java.util.Optional;

/**
 * The answer to one {@link SnapshotStep}. Each data loop answers for its own partitions, and {@link #ofMember} combines
 * those answers into the node's. Successful replies differ only if they were given under different rings, which makes
 * the snapshot invalid.
 *
 * @param obstacle why the step has failed; empty if it has succeeded
 * @param ringVersion of the ring that is in force at the answering node
 * @param majority how many replicas of a partition are a majority in that ring
 */
public record SnapshotReply(Optional<Rejection> obstacle, long ringVersion, int majority) {
    static final String BUSY = "transactions were still committing";
    static final String RING_CHANGES = "the ring is changing";

    public static SnapshotReply failed(String obstacle) {
        return new SnapshotReply(Rejection.of(obstacle), /* ringVersion= */ 0, /* majority= */ 0);
    }

    /**
     * Returns the first failure among the loops' replies, or else the reply that they share.
     *
     * @param isCoordinating whether the member runs a transaction that writes. That fails the step {@code HOLD}, which
     *     asks whether all such transactions have ended
     */
    public static SnapshotReply ofMember(SnapshotStep step, boolean isCoordinating, List<SnapshotReply> loops) {
        for (SnapshotReply loop : loops) {
            if (!loop.isOk()) {
                return loop;
            }
        }
        // A new ring has reached only some loops. Their partitions would be judged by different owners and majorities.
        if (loops.stream().distinct().count() > 1) {
            return failed(RING_CHANGES);
        }
        return step == SnapshotStep.HOLD && isCoordinating ? failed(BUSY) : loops.getFirst();
    }

    /**
     * Whether transactions were still committing. The backup waits a moment for those, whereas other obstacles would
     * not go away so soon. The REST API has no code for this one, so this compares the text.
     */
    boolean isBusy() {
        return obstacle.equals(Rejection.of(BUSY));
    }

    public boolean isOk() {
        return obstacle.isEmpty();
    }
}
