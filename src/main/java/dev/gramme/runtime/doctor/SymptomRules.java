package dev.gramme.runtime.doctor;

import dev.gramme.model.text.Units;
import dev.gramme.runtime.vitals.Vitals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The checks of {@code gramme doctor} for symptoms that need no comparison between members: scarce resources, suffering
 * clients, and tasks without progress. They quote the causes that earlier rules have found, but don't depend on any.
 */
final class SymptomRules {
    private static final double SCARCE_SHARE = 0.9;
    private static final int MIN_REQUESTS = 5;
    private static final double MAX_FAILED_SHARE = 0.01;
    private static final double MAX_SLOW_SHARE = 0.05;

    private SymptomRules() {}

    static void resources(Evidence evidence, Findings findings) {
        evidence.vitals().forEach((node, vitals) -> {
            for (Vitals.Resource resource : vitals.resources()) {
                if (resource.used() > SCARCE_SHARE * resource.limit()) {
                    findings.add(
                            node,
                            node + " is running out of " + resource.name(),
                            "It uses " + resource.used() + " of " + resource.limit() + ". " + resource.advice());
                }
            }
        });
    }

    static void failingRequests(Evidence evidence, Findings findings) {
        requests(
                evidence,
                findings,
                Vitals.Requests::failed,
                MAX_FAILED_SHARE,
                "failed",
                "The error responses and the nodes' logs say why.");
    }

    static void slowRequests(Evidence evidence, Findings findings) {
        requests(
                evidence,
                findings,
                Vitals.Requests::slow,
                MAX_SLOW_SHARE,
                "took over a second",
                "`gramme top` shows what they waited for.");
    }

    private static void requests(
            Evidence evidence,
            Findings findings,
            ToLongFunction<Vitals.Requests> count,
            double maxShare,
            String what,
            String advice) {
        List<String> nodes = new ArrayList<>();
        long affected = 0;
        long all = 0;
        for (Map.Entry<String, Vitals> node : evidence.vitals().entrySet()) {
            Vitals.Requests requests = node.getValue().requests();
            long own = count.applyAsLong(requests);
            if (own > maxShare * requests.answered()) {
                nodes.add(node.getKey());
                affected += own;
                all += Math.max(own, requests.answered()); // A client may give up before its slow request is answered.
            }
        }
        if (affected >= MIN_REQUESTS) {
            findings.add(
                    nodes,
                    Findings.percent((double) affected / all) + " of the requests to " + Findings.names(nodes) + " "
                            + what,
                    "That is " + affected + " of " + all + " in the last " + Vitals.WINDOW_SECONDS + " s. "
                            + findings.causes(any -> true) + advice);
        }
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
