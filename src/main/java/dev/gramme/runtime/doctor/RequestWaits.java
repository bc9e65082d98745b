package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.api.cluster.Top;
import dev.gramme.runtime.vitals.Vitals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Adds up the waits of the requests that have just taken over a second, from the members' slow logs. They point to a
 * member whatever is wrong with it, or to a bucket whose transactions wait for each other.
 */
final class RequestWaits {
    private static final int MIN_REQUESTS = 3;
    private static final double MIN_MILLIS = 1_000;
    private static final double MIN_LOCKED_SHARE = 0.3;

    private final Map<String, Double> shareByNode = new TreeMap<>();
    private final Map<String, Double> lockedShareByBucket = new TreeMap<>();

    RequestWaits(Evidence evidence) {
        Map<String, NodeLoads.Report> loads = evidence.reportedLoads();
        List<Top.SlowRequest> logged = evidence.top().slowRequests();
        List<Top.SlowRequest> recent = logged.stream()
                .filter(request -> request.millis() > MIN_MILLIS)
                .filter(request -> loads.get(request.node()) instanceof NodeLoads.Report load
                        && load.atMillis() - request.atMillis() < Vitals.WINDOW_SECONDS * 1_000L)
                .toList();
        if (recent.size() >= MIN_REQUESTS) {
            double allMillis =
                    recent.stream().mapToDouble(Top.SlowRequest::millis).sum();
            recent.forEach(request -> request.waits().forEach(wait -> add(request, wait, wait.millis() / allMillis)));
        }
    }

    private void add(Top.SlowRequest request, Top.Waited wait, double share) {
        switch (wait.kind()) {
            case "replica" ->
                wait.nodes()
                        .forEach(node ->
                                shareByNode.merge(node, share / wait.nodes().size(), Double::sum));
            // The slow log books the unexplained time of an abandoned request as queueing, which proves nothing.
            case "queue" -> shareByNode.merge(request.node(), request.wasAbandoned() ? 0 : share, Double::sum);
            case "disk" -> shareByNode.merge(request.node(), share, Double::sum);
            case "lock" -> lockedShareByBucket.merge(request.name().bucket(), share, Double::sum);
            default -> {}
        }
    }

    double shareOf(String node) {
        return shareByNode.getOrDefault(node, 0.0);
    }

    /** A sentence if they waited much for the locks of one bucket; otherwise empty. */
    Optional<String> contention() {
        return lockedShareByBucket.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(most -> most.getValue() >= MIN_LOCKED_SHARE)
                .map(most -> "Slow requests waited " + Findings.percent(most.getValue()) + " of their time for keys of "
                        + most.getKey() + " that other transactions had locked.");
    }
}
