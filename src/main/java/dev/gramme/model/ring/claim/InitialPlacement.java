package dev.gramme.model.ring.claim;

import java.util.Arrays;

/**
 * Drafts the owners of a cluster's first ring, greedily, partition by partition. Each partition takes the nodes that
 * are furthest behind their {@link Quota}. Among those, it prefers nodes that have had few <em>meetings</em> with its
 * other owners and with those of the previous partition; two nodes meet when they own the same or adjacent partitions.
 * So when a node dies, many others share its work.
 *
 * <p>It may leave places open, which {@link PlacementRepair} fills.
 */
final class InitialPlacement {
    /**
     * How many missing places outweigh one more meeting of two nodes. Found by trial: a lower value mixes less, a
     * higher one leaves more to repair.
     */
    private static final double MEETING_PENALTY = 0.7;

    private final ClaimConstraints constraints;
    private final int[] quota;
    private final int[] count;
    private final int[][] meetings;

    private InitialPlacement(ClaimConstraints constraints, int[] quota) {
        this.constraints = constraints;
        this.quota = quota;
        this.count = new int[constraints.nodes()];
        this.meetings = new int[constraints.nodes()][constraints.nodes()];
    }

    static int[][] of(ClaimConstraints constraints, int[] quota) {
        return new InitialPlacement(constraints, quota).lists();
    }

    private int[][] lists() {
        int[][] lists = new int[constraints.partitions()][];
        int[] before = new int[0];
        for (int p = 0; p < lists.length; p++) {
            lists[p] = next(p, before);
            before = lists[p];
        }
        return lists;
    }

    private int[] next(int partition, int[] before) {
        int[] list = new int[constraints.width()];
        Arrays.fill(list, -1);
        int[] inZone = new int[constraints.zones()];
        for (int i = 0; i < list.length; i++) {
            int node = best(partition, list, before, inZone, list.length - i);
            if (node < 0) {
                break;
            }
            list[i] = node;
            count[node]++;
            inZone[constraints.zoneOf(node)]++;
        }
        for (int node : list) {
            meet(node, list);
            meet(node, before);
        }
        return list;
    }

    /**
     * Returns the best node for the next place of a partition; -1 if none fits. A node fits if it is below its quota,
     * is no owner yet, and its zone has room. It must also leave enough of the {@code open} places to the zones that
     * still need owners.
     *
     * @param before the owners of the previous partition
     */
    private int best(int partition, int[] list, int[] before, int[] inZone, int open) {
        int best = -1;
        double bestScore = Double.NEGATIVE_INFINITY;
        int needed = 0;
        for (int zone = 0; zone < inZone.length; zone++) {
            needed += Math.max(0, constraints.zoneLeast(zone) - inZone[zone]);
        }
        for (int node = 0; node < constraints.nodes(); node++) {
            int zone = constraints.zoneOf(node);
            boolean zoneNeedsOwner = inZone[zone] < constraints.zoneLeast(zone);
            if (count[node] < quota[node]
                    && inZone[zone] < constraints.zoneMost(zone)
                    && (zoneNeedsOwner || needed < open)
                    && ClaimConstraints.indexIn(list, node) < 0) {
                double behind = (double) quota[node] * (partition + 1) / constraints.partitions() - count[node];
                double score = behind - MEETING_PENALTY * (met(node, list) + met(node, before));
                if (score > bestScore) {
                    bestScore = score;
                    best = node;
                }
            }
        }
        return best;
    }

    /** Returns how much more often than expected {@code node} has met the nodes of {@code list}. */
    private double met(int node, int[] list) {
        double sum = 0;
        for (int other : list) {
            if (other == node) {
                // The node owns the previous partition too. That counts as a meeting, so that adjacent partitions tend
                // to have different owners.
                sum += 1;
            } else if (other >= 0) {
                // Each place of this node meets the owners of three partitions: its own and the two adjacent ones.
                sum += meetings[node][other] - (double) count[node] * 3 * constraints.width() * share(other);
            }
        }
        return sum;
    }

    private double share(int node) {
        return (double) quota[node] / ((double) constraints.partitions() * constraints.width());
    }

    private void meet(int node, int[] list) {
        for (int other : list) {
            if (node >= 0 && other >= 0) {
                meetings[node][other]++;
                meetings[other][node]++;
            }
        }
    }
}
