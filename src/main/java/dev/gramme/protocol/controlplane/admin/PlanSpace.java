package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.replica.DiskReserve;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the receivers of a {@link RingPlan} have room for their new partitions. The partitions that a member
 * gives away don't help it, because it deletes them only after the change.
 */
public final class PlanSpace {
    /** The rest of the free space is left for compactions, clients' writes and errors of the estimate. */
    private static final double MAX_SHARE_OF_FREE_SPACE = 0.8;

    private PlanSpace() {}

    /** Returns the free space below which a node is full. It keeps room to rewrite the file of any one partition. */
    public static long reserveBytes(long largestPartitionBytes) {
        return DiskReserve.BASE_BYTES + largestPartitionBytes;
    }

    /**
     * Describes each member that lacks room, without a remedy. The plan fits if there is none.
     *
     * @param freeBytes as the file system of a node reports them; null to skip the node
     * @param extraBytes see {@link KnownStorage#extraBytes}
     */
    static List<String> shortages(
            RingPlan plan, Function<NodeId, @Nullable Long> freeBytes, Map<NodeId, Long> extraBytes) {
        List<String> shortages = new ArrayList<>();
        for (RingPlan.Share share : plan.shares()) {
            if (share.gains() > 0 && freeBytes.apply(share.id()) instanceof Long free) {
                long extra = extraBytes.getOrDefault(share.id(), 0L);
                long spareBytes = free - reserveBytes(share.largestPartitionBytes());
                long roomBytes = (long) (MAX_SHARE_OF_FREE_SPACE * Math.max(0, spareBytes));
                // A node below its reserve is full already, so it lacks room even for partitions that are empty.
                if (spareBytes < 0 || share.bytesToReceive() + extra > roomBytes) {
                    shortages.add(share.id() + " would receive about " + Units.bytes(share.bytesToReceive())
                            + (extra == 0 ? "" : " and needs " + Units.bytes(extra) + " more after a failed attempt")
                            + ", but has room for only " + Units.bytes(roomBytes) + " (" + Units.bytes(free)
                            + " free, less its reserve and a margin)");
                }
            }
        }
        return shortages;
    }

    /** The warnings for an operator, who may commit the plan anyway. */
    public static List<String> warnings(RingPlan plan, Map<NodeId, Long> freeBytes) {
        return shortages(plan, freeBytes::get, Map.of()).stream()
                .map(shortage -> shortage + ". A full disk stalls the change: enlarge it first, or add a node to the"
                        + " same zone in this plan")
                .toList();
    }
}
