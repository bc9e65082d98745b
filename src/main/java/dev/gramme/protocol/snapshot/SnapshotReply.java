package dev.gramme.protocol.snapshot;

import java.util.List;

/**
 * The answer of a loop, or of a whole member, to a {@link SnapshotStep} of a backup.
 *
 * @param obstacle empty if the step has succeeded
 * @param ringVersion of its settled ring
 * @param majority of a partition's owners in that ring
 */
public record SnapshotReply(String obstacle, long ringVersion, int majority) {
    static final String BUSY = "transactions were still committing";
    static final String RING_CHANGES = "the ring is changing";

    public static SnapshotReply failed(String obstacle) {
        return new SnapshotReply(obstacle, 0, 0);
    }

    /** @param isCoordinating whether the member runs a transaction that writes */
    public static SnapshotReply ofMember(SnapshotStep step, boolean isCoordinating, List<SnapshotReply> loops) {
        for (SnapshotReply loop : loops) {
            if (!loop.isOk()) {
                return loop;
            }
        }
        if (loops.stream().distinct().count() > 1) {
            return failed(RING_CHANGES);
        }
        return step == SnapshotStep.HOLD && isCoordinating ? failed(BUSY) : loops.getFirst();
    }

    public boolean isOk() {
        return obstacle.isEmpty();
    }
}
