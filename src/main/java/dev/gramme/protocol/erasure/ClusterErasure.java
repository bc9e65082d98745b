package dev.gramme.protocol.erasure;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of erasure in the whole cluster, by the reports of its nodes.
 *
 * @param watermark the least one. A node that is silent had reached it when it last answered
 * @param round that of the node which is furthest behind, with the partitions left on all nodes in that step
 * @param holds the obstacles, and the remains that the last round has found
 */
public record ClusterErasure(Watermark watermark, ErasureReport.@Nullable Round round, List<Hold> holds) {
    /** @param answers those of the nodes that have answered */
    public static ClusterErasure of(
            NodeId self, ErasureReport own, SortedMap<NodeId, ErasureReport> answers, ClusterView view) {
        List<ErasureReport> reports = new ArrayList<>(List.of(own));
        List<Hold> holds = new ArrayList<>();
        for (NodeId node : ErasureRounds.nodesOf(view)) {
            if (node.equals(self)) {
                continue;
            }
            if (answers.get(node) instanceof ErasureReport report) {
                reports.add(report);
            } else if (view.version().hasRisen() && !node.equals(view.topology().evicted())) {
                holds.add(Hold.of(Hold.Cause.NODE_SILENT, node.name()));
            }
        }
        Watermark least = reports.stream()
                .filter(report ->
                        !report.watermark().isInherited() && !ErasureRounds.isAboutToReach(report, own.watermark()))
                .map(ErasureReport::watermark)
                .min(Comparator.comparingLong(Watermark::millis))
                .orElse(own.watermark());
        for (ErasureReport report : reports) {
            holds.addAll(report.obstacles());
            holds.addAll(report.watermark().roundMillis() == least.roundMillis() ? report.remains() : List.of());
        }
        ErasureReport.Round round = slowest(reports, least);
        if (round != null) {
            // A round may begin, but it stalls once there is a hint for such a member, or a rewrite does not fit.
            view.liveness().entrySet().stream()
                    .filter(member -> !member.getValue().writable())
                    .forEach(member -> holds.add(
                            Hold.of(Hold.Cause.NODE_FULL, member.getKey().name())));
        }
        return new ClusterErasure(least, round, Hold.combine(holds.stream()));
    }

    /**
     * Whether the watermark may be shown. A node that has started since it last answered may be on a restored disk.
     *
     * @param answeredBoots by node, its boot id when it was last asked, if it has answered
     */
    public static boolean isCurrent(NodeId self, Map<NodeId, Long> answeredBoots, ClusterView view) {
        return ErasureRounds.nodesOf(view).stream()
                .filter(node -> !node.equals(self) && view.bootId(node) != 0)
                .allMatch(node -> answeredBoots.getOrDefault(node, 0L) == view.bootId(node));
    }

    private static ErasureReport.@Nullable Round slowest(List<ErasureReport> reports, Watermark least) {
        List<ErasureReport.Round> rounds = reports.stream()
                .flatMap(report -> Stream.ofNullable(report.round()))
                .filter(round -> round.beganMillis() > least.roundMillis())
                .sorted(Comparator.comparingLong((ErasureReport.Round round) -> -round.beganMillis())
                        .thenComparing(ErasureReport.Round::step))
                .toList();
        if (rounds.isEmpty()) {
            return null;
        }
        ErasureReport.Round first = rounds.getFirst();
        int left = rounds.stream()
                .filter(round -> round.beganMillis() == first.beganMillis() && round.step() == first.step())
                .mapToInt(round -> round.progress().left())
                .sum();
        return first.at(first.step(), new StepProgress(left, List.of()));
    }
}
