package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.api.cluster.Top;
import dev.gramme.runtime.vitals.Vitals;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The input of every {@link Rule}: the status of the cluster and the reports of its members, gathered for one run of
 * {@code gramme doctor}.
 *
 * @param status as the asked node sees it
 * @param loads each member's clock, disk space and rebuild progress, among other figures
 * @param askingMillis how long it took to get the loads. Each member read its clock at some moment of that time, so
 *     even exact clocks may seem to differ by this much
 * @param facts by node, what it reports about its disk, its delays and its problems; silent nodes are absent
 * @param top the hottest keys and those with the most siblings, as in {@code gramme top}; null if unknown
 */
public record Evidence(
        ClusterStatus status,
        NodeLoads loads,
        long askingMillis,
        SortedMap<String, NodeFacts> facts,
        @Nullable Top top) {
    Stream<Member> ringMembers() {
        return status.members().stream().filter(Member::inRing);
    }

    /** By node, the load of those that reported it. */
    SortedMap<String, NodeLoads.Report> reportedLoads() {
        SortedMap<String, NodeLoads.Report> reported = new TreeMap<>();
        for (NodeLoads.Load load : loads.nodes()) {
            if (load.report() != null) {
                reported.put(load.node(), load.report());
            }
        }
        return reported;
    }

    /** A copy of the reported facts. If those of the asked node are missing, its status stands in for them. */
    SortedMap<String, NodeFacts> knownFacts() {
        SortedMap<String, NodeFacts> known = new TreeMap<>(facts);
        known.computeIfAbsent(status.seenBy(), asked -> NodeFacts.of(status));
        return known;
    }

    /** By node, the symptoms of those that reported them. */
    SortedMap<String, Vitals> vitals() {
        SortedMap<String, Vitals> reported = new TreeMap<>();
        facts.forEach((node, report) -> {
            if (report.vitals() != null) {
                reported.put(node, report.vitals());
            }
        });
        return reported;
    }

    /** Whether this member alone runs without sending a report, and no older version excuses that. */
    boolean isOnlyOneSilent(String node) {
        List<Member> running = ringMembers()
                .filter(member -> !member.liveness().equals("down"))
                .toList();
        List<String> silent = running.stream()
                .map(Member::id)
                .filter(id -> !facts.containsKey(id))
                .toList();
        return silent.equals(List.of(node))
                && running.stream().map(Member::program).distinct().count() == 1;
    }

    List<Whereabouts> absentMembers() {
        return ringMembers()
                .map(member -> Whereabouts.of(member, this))
                .filter(member -> member.state() != Whereabouts.State.PRESENT)
                .toList();
    }

    /** Why the asked node has no connection to this one; empty if it has one, or if that is unknown. */
    String linkError(String node) {
        return Optional.ofNullable(facts.get(status.seenBy()))
                .map(NodeFacts::vitals)
                .map(vitals -> vitals.peers().get(node))
                .map(Vitals.PeerView::error)
                .orElse("");
    }
}
