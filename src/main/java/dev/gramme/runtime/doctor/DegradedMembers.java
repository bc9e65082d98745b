package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Explanation;
import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.runtime.vitals.Vitals.Delay;
import dev.gramme.runtime.vitals.Vitals.Latency;
import dev.gramme.runtime.vitals.Vitals.PeerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the members that run, but much worse than the others, by their own account or by that of their peers. Requests
 * route around such a member, so clients may notice nothing until a second one fails.
 *
 * <p>If clients suffer and nothing stands out, weaker signs count too: being the member that slow requests waited for,
 * and losing time as others do, for example on an overloaded host.
 */
final class DegradedMembers {
    private static final int MIN_ERRORS = 5;
    private static final double MIN_AVOIDED_SHARE = 0.8;
    private static final double MIN_AWAITED_SHARE = 0.6;

    private final SortedMap<String, Vitals> vitals;
    private final Evidence evidence;
    private final LinkMap links;
    private final Map<String, List<LinkMap.Link>> blamed;
    private final double usualAvoidedShare;

    private DegradedMembers(Evidence evidence) {
        this.evidence = evidence;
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
        boolean isExplained = members.links.hasBadLinks()
                || findings.hasPresentCause()
                || evidence.absentMembers().stream().anyMatch(away -> !away.hasLinks());
        for (String node : members.links.running()) {
            List<Symptom> symptoms = members.reportedBy(node);
            symptoms.addAll(members.seenByPeers(node));
            isExplained |= !symptoms.isEmpty();
            report(node, symptoms, findings);
        }
        if (!isExplained && RequestRules.doClientsSuffer(evidence)) {
            RequestWaits waits = new RequestWaits(evidence);
            members.links.running().forEach(node -> report(node, members.weakerSigns(node, waits), findings));
        }
    }

    private static void report(String node, List<Symptom> symptoms, Findings findings) {
        if (symptoms.isEmpty()) {
            return;
        }
        Symptom first =
                symptoms.stream().filter(Symptom::provesFault).findFirst().orElse(symptoms.getFirst());
        String further = symptoms.stream()
                .filter(other -> !other.equals(first))
                .map(Symptom::what)
                .collect(Collectors.joining("; "));
        Explanation explanation = first.explanation().alsoObserved(further.isEmpty() ? "" : "Also, " + further + ".");
        if (explanation.cause().isEmpty()) {
            explanation = explanation.possibly(
                    findings.causes(
                            cause -> cause.nodes().contains(node),
                            explanation.possibleCauses().toArray(String[]::new)),
                    explanation.check());
        }
        findings.add(
                node, node + (first.provesFault() ? " is degraded: " : " stands out: ") + first.what(), explanation);
    }

    private List<Symptom> weakerSigns(String node, RequestWaits waits) {
        List<Symptom> symptoms = new ArrayList<>();
        if (waits.shareOf(node) > MIN_AWAITED_SHARE) {
            symptoms.add(Symptom.awaited(waits.shareOf(node)));
        }
        if (evidence.facts().get(node) instanceof NodeFacts facts && facts.vitals() instanceof Vitals own) {
            Stream.concat(own.delays().stream(), Stream.of(facts.cpuWait()))
                    .filter(delay -> delay.share() > delay.harmlessShare())
                    .forEach(delay -> symptoms.add(Symptom.of(delay, own)));
        }
        return symptoms;
    }

    private List<Symptom> reportedBy(String node) {
        List<Symptom> symptoms = new ArrayList<>();
        Vitals own = vitals.get(node);
        if (own == null) {
            return symptoms;
        }
        for (Delay delay : own.delays()) {
            if (Outliers.standsOut(delay.share(), delay.harmlessShare(), usualShare(delay.what(), node))) {
                symptoms.add(Symptom.of(delay, own));
            }
        }
        links.delayBehindLinks(node)
                .map(delay -> Symptom.of(delay, own))
                .filter(symptom -> !symptoms.contains(symptom))
                .ifPresent(symptoms::add);
        for (Latency latency : own.latencies()) {
            if (vitals.size() > 1 && Outliers.isMuchSlower(latency.millis(), usualMillis(latency.what(), node))) {
                symptoms.add(Symptom.of(latency));
            }
        }
        own.errors().forEach((name, count) -> {
            if (count >= MIN_ERRORS) {
                symptoms.add(Symptom.errors(name, count));
            }
        });
        return symptoms;
    }

    private double usualShare(String what, String except) {
        return Outliers.usual(othersThan(except)
                .flatMap(other -> other.delays().stream())
                .filter(delay -> delay.what().equals(what))
                .mapToDouble(Delay::share));
    }

    private double usualMillis(String what, String except) {
        return Outliers.usual(othersThan(except)
                .flatMap(other -> other.latencies().stream())
                .filter(latency -> latency.what().equals(what))
                .mapToDouble(Latency::millis));
    }

    private Stream<Vitals> othersThan(String node) {
        return vitals.entrySet().stream()
                .filter(other -> !other.getKey().equals(node))
                .map(Map.Entry::getValue);
    }

    private List<Symptom> seenByPeers(String node) {
        List<Symptom> symptoms = new ArrayList<>();
        List<LinkMap.Link> bad = blamed.get(node);
        if (bad != null) {
            symptoms.add(new Symptom(
                    "its links with " + bad.size() + " nodes are slow or broken",
                    LinkMap.explain(bad.getFirst(), bad.getFirst().describe() + links.saturation(List.of(node))),
                    /* provesFault= */ true));
        }
        String asked = evidence.status().seenBy();
        if (evidence.isOnlyOneSilent(node) && links.isFlawless(asked, node)) {
            symptoms.add(Symptom.noReport(asked));
        }
        double avoided = avoidedShare(node);
        if (avoided >= MIN_AVOIDED_SHARE && avoided > 2 * usualAvoidedShare) {
            symptoms.add(Symptom.avoided(avoided));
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
