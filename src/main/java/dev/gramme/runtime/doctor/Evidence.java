package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.api.cluster.RingChange;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.api.cluster.Top;
import dev.gramme.model.ring.RemovalAdvice;
import dev.gramme.runtime.vitals.Vitals;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The input of every {@link Rule}: the status of the cluster and the reports of its members, gathered for one run of
 * {@code gramme doctor}.
 *
 * @param status as the asked node sees it
 * @param loads each member's clock, disk space and rebuild progress, among other figures
 * @param askingMillis how long it took to get the loads. Each member read its clock at some moment of that time, so
 *     even exact clocks may seem to differ by this much
 * @param facts by node, what it reports about its disk, its delays and its problems; silent nodes are absent
 * @param top the hottest keys and those with the most siblings, as in {@code gramme top}
 */
public record Evidence(
        ClusterStatus status, NodeLoads loads, long askingMillis, SortedMap<String, NodeFacts> facts, Top top) {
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

    /** Whether this member alone runs without sending a report. */
    boolean isOnlyOneSilent(String node) {
        return ringMembers()
                .filter(member -> !member.liveness().equals("down") && !facts.containsKey(member.id()))
                .map(Member::id)
                .toList()
                .equals(List.of(node));
    }

    List<AbsenceStatus> absentMembers() {
        return ringMembers()
                .map(member -> AbsenceStatus.of(member, this))
                .filter(member -> member.state() != AbsenceStatus.State.PRESENT)
                .toList();
    }

    /** The members of the ring whose report is missing. They may know what would overturn a conclusion. */
    List<String> unreported() {
        return ringMembers()
                .map(Member::id)
                .filter(id -> !facts.containsKey(id))
                .toList();
    }

    /** The nodes that report a connection to this one. */
    List<String> connectedTo(String node) {
        SortedMap<String, Vitals> connected = vitals();
        connected
                .values()
                .removeIf(own -> !(own.peers().get(node) instanceof Vitals.PeerView view && view.downSeconds() == 0));
        return List.copyOf(connected.keySet());
    }

    /** If not, the asked node may be the one that is cut off. See {@link RemovalAdvice#reachesMajority}. */
    boolean reachesMajority() {
        List<String> members = status.ring().members();
        List<String> next = status.change() instanceof RingChange change && change.to() instanceof RingHead to
                ? to.members()
                : members;
        List<String> all =
                Stream.concat(members.stream(), next.stream()).distinct().toList();
        if (all.size() == 2) {
            return reached(all) > 0;
        }
        boolean mustComplete = !mayCancelChange() || members.size() == 1;
        return 2 * reached(members) > members.size() || (mustComplete && 2 * reached(next) > next.size());
    }

    private long reached(List<String> members) {
        return ringMembers()
                .filter(member ->
                        members.contains(member.id()) && !member.liveness().equals("down"))
                .filter(member -> !AbsenceStatus.hasAnnouncedStop(member))
                .count();
    }

    /** Whether no node reaches any of these. That is known only if every member that may be running has reported. */
    boolean mayAdviseRemoval(List<String> nodes) {
        return reachesMajority()
                && ringMembers()
                        .allMatch(member -> facts.containsKey(member.id())
                                || AbsenceStatus.of(member, this).isDown())
                && nodes.stream()
                        .allMatch(node ->
                                !facts.containsKey(node) && connectedTo(node).isEmpty())
                && status.members().stream()
                        .filter(member -> nodes.contains(member.id()))
                        .allMatch(member -> AbsenceStatus.of(member, this).isDown());
    }

    /** A sentence about removing the absent members, since a ring change waits for each; empty if it is not safe. */
    String removalAdvice() {
        List<String> absent = absentMembers().stream().map(AbsenceStatus::id).toList();
        return absent.isEmpty() || !mayAdviseRemoval(absent) ? "" : RemovalAdvice.sentence(absent) + ".";
    }

    /** Whether a ring change is in progress, and no member has locked it yet. */
    boolean mayCancelChange() {
        return status.change() instanceof RingChange change
                && change.members().stream()
                        .allMatch(member ->
                                List.of("none", "prepared", "received").contains(member.phase()));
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
