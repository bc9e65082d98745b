package dev.gramme.protocol.readiness;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.cluster.NodeLoad;
import dev.gramme.protocol.readiness.Readiness.Situation;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a node that has just started unready until the following holds, but for 30 seconds at most, so that a cluster
 * can also start one node at a time.
 *
 * <ul>
 *   <li>It can reach the default quorums and an owner of every partition.
 *   <li>A majority has confirmed its ring, which requests with a strict quorum need.
 *   <li>In a new cluster, the other members have finished starting. After a restart, they have delivered their hints.
 * </ul>
 */
final class StartupWait {
    static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long MAX_FOR_REPORTS_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Handoff gives way to clients' requests, so after a long outage it can take longer than a restart should. */
    static final long MAX_FOR_HINTS_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Hints that have not become fewer for this long are for another node, or can't be delivered. */
    static final long STALLED_HINTS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private boolean isOver;

    /** Whether a probe in this node's first boot has found another member incomplete, or none complete. */
    private boolean isClusterNew;

    /** The fewest hints that the other members have reported together. */
    private long fewestHints = Long.MAX_VALUE;
    /** This node's uptime when {@link #fewestHints} was reported. */
    private long fewestHintsNanos;

    boolean isOver() {
        return isOver;
    }

    boolean needsReports(Situation node) {
        return !isOver && node.uptimeNanos() < MAX_NANOS && node.quorums().isComplete() && !isConfirmingRing(node);
    }

    void probe(Situation node, SortedMap<NodeId, Optional<NodeLoad>> reports) {
        if (needsReports(node)) {
            isOver = node.isFirstBoot() ? !isNewClusterIncomplete(node, reports) : !isTakingHints(node, reports);
        }
        isOver |= node.uptimeNanos() >= MAX_NANOS;
    }

    /**
     * Whether a majority of the members has yet to confirm this node's ring. If half of the members or more are down or
     * suspect, that can't happen soon, and is not waited for.
     */
    private static boolean isConfirmingRing(Situation node) {
        int absent = node.quorums().down().size() + node.quorums().suspects().size();
        return !node.view().isCurrent()
                && 2 * absent < node.view().ring().members().size();
    }

    /**
     * Whether other members are still delivering hints to this node. A report does not say which node its hints are
     * for, so this assumes that they are for this node as long as their number keeps falling.
     */
    private boolean isTakingHints(Situation node, SortedMap<NodeId, Optional<NodeLoad>> reports) {
        long hints = reports.entrySet().stream()
                .filter(report -> !report.getKey().equals(node.self()))
                .mapToLong(report -> report.getValue().map(NodeLoad::hints).orElse(0L))
                .sum();
        long nowNanos = node.uptimeNanos();
        if (reports.entrySet().stream()
                .anyMatch(report -> report.getValue().isEmpty() && node.view().isReadable(report.getKey()))) {
            // A member is up but has not reported, so the sum is incomplete. Its connection may not be open yet, but it
            // may also be too busy to report. So it is waited for only briefly.
            return nowNanos < MAX_FOR_REPORTS_NANOS || (hints > 0 && nowNanos < MAX_FOR_HINTS_NANOS);
        }
        if (hints < fewestHints) {
            fewestHints = hints;
            fewestHintsNanos = nowNanos;
        }
        return hints > 0 && nowNanos - fewestHintsNanos < STALLED_HINTS_NANOS && nowNanos < MAX_FOR_HINTS_NANOS;
    }

    /**
     * Whether this is a new cluster in which another member is silent or still comparing its empty partitions with the
     * other owners. A bucket can become strong only when all have finished.
     *
     * <p>A node that has lost its disk also starts without a saved ring, but need not wait. It is told apart by finding
     * some members complete and none incomplete.
     */
    private boolean isNewClusterIncomplete(Situation node, SortedMap<NodeId, Optional<NodeLoad>> reports) {
        int complete = 0;
        int incomplete = 0;
        int silent = 0;
        for (NodeId member : node.view().ring().memberIds()) {
            Optional<NodeLoad> report = reports.getOrDefault(member, Optional.empty());
            if (member.equals(node.self())) {
                continue;
            }
            if (report.isEmpty()) {
                silent++;
            } else if (report.get().incompletePartitions() > 0) {
                incomplete++;
            } else {
                complete++;
            }
        }
        if (incomplete > 0 || complete == 0) {
            isClusterNew = true;
        }
        return isClusterNew && incomplete + silent > 0;
    }
}
