package dev.gramme.runtime.doctor;

import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.runtime.vitals.Vitals.Delay;
import dev.gramme.runtime.vitals.Vitals.PeerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Finds the members that run, but much worse than the others, by their own account or by that of their peers. Requests
 * route around such a member, so clients may notice nothing until a second one fails.
 */
final class DegradedMembers {
    private static final int MIN_ERRORS = 5;
    private static final int MIN_RESTARTS = 3;
    private static final double MIN_AVOIDED_SHARE = 0.8;

    /** @param what a clause about the member */
    private record Symptom(String what, String advice) {}

    private final SortedMap<String, Vitals> vitals;
    private final LinkMap links;
    private final Map<String, List<LinkMap.Link>> blamed;
    private final double usualAvoidedShare;

    private DegradedMembers(Evidence evidence) {
        vitals = evidence.vitals();
        links = new LinkMap(evidence);
        blamed = links.blamed();
        usualAvoidedShare = links.running().stream()
                .mapToDouble(this::avoidedShare)
                .average()
                .orElse(0);
    }

    static void find(Evidence evidence, Findings findings) {
        DegradedMembers members = new DegradedMembers(evidence);
        for (String node : members.links.running()) {
            List<Symptom> symptoms = members.reportedBy(node);
            symptoms.addAll(members.seenByPeers(node));
            if (!symptoms.isEmpty()) {
                String further = symptoms.stream().skip(1).map(Symptom::what).collect(Collectors.joining("; "));
                findings.add(
                        node,
                        node + " is degraded: " + symptoms.getFirst().what,
                        (further.isEmpty() ? "" : "Also, " + further + ". ")
                                + findings.causes(cause -> cause.nodes().contains(node))
                                + symptoms.getFirst().advice);
            }
        }
    }

    private List<Symptom> reportedBy(String node) {
        List<Symptom> symptoms = new ArrayList<>();
        Vitals own = vitals.get(node);
        if (own == null) {
            return symptoms;
        }
        for (Delay delay : own.delays()) {
            if (Outliers.standsOut(delay.share(), delay.harmlessShare(), usualShare(delay.what(), node))) {
                symptoms.add(new Symptom(
                        delay.what() + " " + Findings.percent(delay.share()) + " of the time", delay.advice()));
            }
        }
        own.errors().forEach((name, count) -> {
            if (count >= MIN_ERRORS) {
                symptoms.add(new Symptom(
                        "it had " + count + " " + name + " within " + Vitals.WINDOW_SECONDS + " s", "Read its log."));
            }
        });
        return symptoms;
    }

    private double usualShare(String what, String except) {
        return Outliers.usual(vitals.entrySet().stream()
                .filter(other -> !other.getKey().equals(except))
                .flatMap(other -> other.getValue().delays().stream())
                .filter(delay -> delay.what().equals(what))
                .mapToDouble(Delay::share));
    }

    private List<Symptom> seenByPeers(String node) {
        List<Symptom> symptoms = new ArrayList<>();
        int restarts =
                links.viewsOf(node).stream().mapToInt(PeerView::restarts).max().orElse(0);
        if (restarts >= MIN_RESTARTS) {
            symptoms.add(new Symptom(
                    "it has restarted " + restarts + " times in five minutes",
                    "Read its log, and check whether it is killed for lack of memory or by a probe."));
        }
        List<LinkMap.Link> bad = blamed.get(node);
        if (bad != null) {
            symptoms.add(new Symptom(
                    "its links with " + bad.size() + " nodes are slow or broken",
                    bad.getFirst().describe() + " Check its network, and whether its process gets enough CPU."));
        }
        double avoided = avoidedShare(node);
        if (avoided >= MIN_AVOIDED_SHARE && avoided > 2 * usualAvoidedShare) {
            symptoms.add(new Symptom(
                    "it answers so late that requests avoided it " + Findings.percent(avoided) + " of the time",
                    "Compare its CPU, disk and network with those of the other members."));
        }
        return symptoms;
    }

    /** The share of the time that a majority of its peers reaches. */
    private double avoidedShare(String node) {
        double[] shares = links.viewsOf(node).stream()
                .mapToDouble(PeerView::avoidedShare)
                .sorted()
                .toArray();
        return shares.length == 0 ? 0 : shares[(shares.length - 1) / 2];
    }
}
