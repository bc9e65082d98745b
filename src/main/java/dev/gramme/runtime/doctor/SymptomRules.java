package dev.gramme.runtime.doctor;

import dev.gramme.model.text.Units;
import dev.gramme.runtime.vitals.Vitals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The checks of {@code gramme doctor} for symptoms that need no comparison between members: suffering clients,
 * and tasks without progress. They quote the causes that earlier rules have found, but don't depend on any.
 */
final class SymptomRules {
    private static final int MIN_REQUESTS = 5;
    private static final double MAX_FAILED_SHARE = 0.01;
    private static final double MAX_SLOW_SHARE = 0.05;

    private record Affected(List<String> nodes, long requests, long ofAll) {}

    private SymptomRules() {}

    static boolean doClientsSuffer(Evidence evidence) {
        return failing(evidence).isPresent() || slow(evidence).isPresent();
    }

    static void failingRequests(Evidence evidence, Findings findings) {
        String advice =
                "This includes clients that gave up waiting. The error responses, `gramme top` and the nodes' logs say why.";
        failing(evidence).ifPresent(affected -> report(affected, "failed", advice, evidence, findings));
    }

    static void slowRequests(Evidence evidence, Findings findings) {
        String advice = "`gramme top` shows what they waited for.";
        slow(evidence).ifPresent(affected -> report(affected, "took over a second", advice, evidence, findings));
    }

    private static Optional<Affected> failing(Evidence evidence) {
        return beyond(MAX_FAILED_SHARE, Vitals.Requests::failed, evidence);
    }

    private static Optional<Affected> slow(Evidence evidence) {
        return beyond(MAX_SLOW_SHARE, Vitals.Requests::slow, evidence);
    }

    private static Optional<Affected> beyond(
            double maxShare, ToLongFunction<Vitals.Requests> count, Evidence evidence) {
        List<String> nodes = new ArrayList<>();
        long affected = 0;
        long all = 0;
        for (Map.Entry<String, Vitals> node : evidence.vitals().entrySet()) {
            Vitals.Requests requests = node.getValue().requests();
            long own = count.applyAsLong(requests);
            if (own > maxShare * requests.ended()) {
                nodes.add(node.getKey());
                affected += own;
                all += Math.max(own, requests.ended()); // The two are not read at the same moment.
            }
        }
        return affected < MIN_REQUESTS ? Optional.empty() : Optional.of(new Affected(nodes, affected, all));
    }

    private static void report(Affected affected, String what, String advice, Evidence evidence, Findings findings) {
        findings.add(
                affected.nodes,
                Findings.percent((double) affected.requests / affected.ofAll) + " of the requests to "
                        + Findings.names(affected.nodes) + " " + what,
                "That is " + affected.requests + " of " + affected.ofAll + " in the last " + Vitals.WINDOW_SECONDS
                        + " s. " + findings.causes(any -> true) + new RequestWaits(evidence).contention() + advice);
    }

    static void stalledTasks(Evidence evidence, Findings findings) {
        Map<String, SortedMap<String, Vitals.Stall>> byTask = new LinkedHashMap<>();
        evidence.vitals().forEach((node, vitals) -> {
            for (Vitals.Stall stall : vitals.stalls()) {
                byTask.computeIfAbsent(stall.task(), first -> new TreeMap<>()).put(node, stall);
            }
        });
        byTask.forEach((task, stalls) -> {
            Vitals.Stall longest = Collections.max(stalls.values(), Comparator.comparingLong(Vitals.Stall::seconds));
            findings.add(
                    stalls.keySet(),
                    task + " has made no progress on " + Findings.names(stalls.keySet()) + " for "
                            + Units.seconds(longest.seconds()),
                    findings.causes(any -> true) + longest.advice());
        });
    }
}
