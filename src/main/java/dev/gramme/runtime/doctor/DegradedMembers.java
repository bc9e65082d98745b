package dev.gramme.runtime.doctor;

import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.runtime.vitals.Vitals.Delay;
import dev.gramme.runtime.vitals.Vitals.Latency;
import dev.gramme.runtime.vitals.Vitals.PeerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    private static final int MIN_RESTARTS = 3;
    private static final double MIN_AVOIDED_SHARE = 0.8;
    private static final double MIN_AWAITED_SHARE = 0.6;
    private static final double MAX_THROTTLED_SHARE = 0.25;
    private static final String COMPARE = "Compare its CPU, disk and network with those of the other members.";

    /** @param what a clause about the member */
    private record Symptom(String what, String advice) {
        static Symptom of(Delay delay, Vitals own) {
            return new Symptom(
                    delay.what() + " " + Findings.percent(delay.share()) + " of the time",
                    delay.what().equals(Delay.PAUSED) ? causeOfPauses(own).orElse(delay.advice()) : delay.advice());
        }

        private static Optional<String> causeOfPauses(Vitals own) {
            double throttled = ResourceRules.machine(own).throttledShare();
            return throttled > MAX_THROTTLED_SHARE
                    ? Optional.of("Its CPU limit throttled it in " + Findings.percent(throttled)
                            + " of the scheduler's periods. Raise that limit.")
                    : ResourceRules.strainedHeap(own).map(heap -> "Raise `--memory`.");
        }
    }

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
        String further = symptoms.stream().skip(1).map(Symptom::what).collect(Collectors.joining("; "));
        findings.add(
                node,
                node + " is degraded: " + symptoms.getFirst().what,
                (further.isEmpty() ? "" : "Also, " + further + ". ")
                        + findings.causes(cause -> cause.nodes().contains(node))
                        + symptoms.getFirst().advice);
    }

    private List<Symptom> weakerSigns(String node, RequestWaits waits) {
        List<Symptom> symptoms = new ArrayList<>();
        if (waits.shareOf(node) > MIN_AWAITED_SHARE) {
            symptoms.add(new Symptom(
                    "slow requests waited for it " + Findings.percent(waits.shareOf(node)) + " of their time",
                    COMPARE));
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
                symptoms.add(new Symptom(
                        latency.what() + " typically takes " + Math.round(latency.millis()) + " ms", latency.advice()));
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
                    bad.getFirst().describe() + links.saturation(List.of(node))
                            + " Check its network, and whether its process gets enough CPU."));
        }
        String asked = evidence.status().seenBy();
        if (evidence.isOnlyOneSilent(node) && links.isFlawless(asked, node)) {
            symptoms.add(new Symptom(
                    "it answers the pings of " + asked + ", but sends no report",
                    "Either it hangs, or it can't connect to " + asked + ". Run `gramme doctor` at another node too."));
        }
        double avoided = avoidedShare(node);
        if (avoided >= MIN_AVOIDED_SHARE && avoided > 2 * usualAvoidedShare) {
            symptoms.add(new Symptom(
                    "it answers so late that requests avoided it " + Findings.percent(avoided) + " of the time",
                    COMPARE));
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
