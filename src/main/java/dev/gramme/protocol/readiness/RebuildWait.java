package dev.gramme.protocol.readiness;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.message.cluster.NodeLoad;
import dev.gramme.protocol.readiness.Readiness.Situation;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node that has started without its data unready until it is rebuilt, because an orchestrator may replace the
 * next disk as soon as all nodes are ready.
 *
 * <p>A rebuild needs every other owner. In a new or restored cluster all nodes rebuild, and one member that fails to
 * start would keep all others unready, although they serve. So a rebuild that has stalled is no longer waited for,
 * unless the node has met a member that had its data.
 */
final class RebuildWait {
    /** The members that have reported a lack of data. One that completes later is no better off than this node. */
    private final SortedSet<NodeId> lacking = new TreeSet<>();

    private final SortedSet<NodeId> intact = new TreeSet<>();

    /** The partitions that were left at the previous probe; null before the first. */
    private @Nullable Integer left;

    private long progressNanos;
    private boolean isOver;

    boolean isOver() {
        return isOver;
    }

    boolean needsReports(Situation node) {
        return !node.rebuild().isDone() && !isClusterNew(node) && intact.isEmpty();
    }

    void probe(Situation node, SortedMap<NodeId, Optional<NodeLoad>> reports) {
        RebuildStatus rebuild = node.rebuild();
        if (left != null && left != rebuild.left()) {
            progressNanos = node.uptimeNanos();
            // The node had all its data at the previous probe, and has given it up since.
            isOver &= left > 0;
        }
        left = rebuild.left();
        if (rebuild.isDone()) {
            isOver = true;
            lacking.clear();
            intact.clear();
            return;
        }
        reports.forEach((member, report) -> report.ifPresent(load -> note(member, load, node)));
        boolean isStalled = node.uptimeNanos() - progressNanos >= StartupWait.MAX_NANOS;
        if (!isOver && isStalled && node.quorums().isComplete()) {
            if (isClusterNew(node)) {
                lacking.addAll(reachedMembers(node));
                intact.clear();
            }
            isOver = lacking.containsAll(reachedMembers(node));
        }
        isOver &= !hasMetIntactMember(node);
    }

    private void note(NodeId member, NodeLoad load, Situation node) {
        Ring ring = node.view().topology().settled();
        if (member.equals(node.self()) || !ring.members().containsKey(member)) {
            return;
        }
        // A member that has only lost a file or two is in service, and has fewer incomplete partitions than this.
        long stalled = partitionsShared(ring, member, node.rebuild().missingSources());
        if (load.incompletePartitions() >= Math.max(1, stalled)) {
            lacking.add(member);
            intact.remove(member);
        } else if (!lacking.contains(member)) {
            intact.add(member);
        }
    }

    private static long partitionsShared(Ring ring, NodeId member, Set<NodeId> others) {
        return IntStream.range(0, ring.partitions())
                .filter(partition ->
                        ring.owns(member, partition) && !Collections.disjoint(ring.owners(partition), others))
                .count();
    }

    /** In a new cluster, a member that calls itself complete has only founded another ring. */
    private boolean hasMetIntactMember(Situation node) {
        return !isClusterNew(node) && !intact.isEmpty();
    }

    /** Whether the members of the first ring have never all met. A node that joins may not know the id yet. */
    private static boolean isClusterNew(Situation node) {
        return !node.hasClusterId() && node.view().topology().latest().version() <= 1;
    }

    private static List<NodeId> reachedMembers(Situation node) {
        return node.view().topology().settled().memberIds().stream()
                .filter(member -> !member.equals(node.self()) && node.view().mayAnswer(member))
                .toList();
    }
}
