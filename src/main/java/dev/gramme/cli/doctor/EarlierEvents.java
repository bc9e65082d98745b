package dev.gramme.cli.doctor;

import dev.gramme.api.cluster.ClusterHistory;
import dev.gramme.api.cluster.ClusterHistory.Event;
import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.model.text.Printable;
import dev.gramme.model.text.Units;
import dev.gramme.tools.rest.RestClient;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Lists the findings of the last hour that have ended, and the restarts. Somebody who was paged often arrives after the
 * fault is over, when the diagnosis no longer shows it.
 */
final class EarlierEvents {
    private static final int MAX_LINES = 10;

    private final CompletableFuture<ClusterHistory> history;

    /** Asks for the history while the caller asks for the diagnosis, because both wait for members that hang. */
    EarlierEvents(RestClient restClient) {
        history = CompletableFuture.supplyAsync(
                () -> restClient.get("/v1/cluster/history", ClusterHistory.class), Thread::startVirtualThread);
    }

    /** Returns whole lines; empty if nothing has happened, or if the node is too old to keep a history. */
    String besides(Diagnosis diagnosis) {
        return history.handle((hour, failure) -> failure == null ? describe(hour, diagnosis) : "")
                .join();
    }

    private static String describe(ClusterHistory hour, Diagnosis diagnosis) {
        List<Event> ended = hour.events().stream()
                .filter(event -> !event.kind().equals(Event.RING))
                .filter(event -> diagnosis.findings().stream()
                        .noneMatch(finding -> finding.rule().equals(event.kind())
                                && finding.nodes().equals(event.nodes())))
                .sorted(Comparator.comparingLong(Event::untilSeconds).reversed())
                .toList();
        if (ended.isEmpty()) {
            return "";
        }
        String more = ended.size() > MAX_LINES ? "  The console shows " + (ended.size() - MAX_LINES) + " more.\n" : "";
        return ended.stream()
                .limit(MAX_LINES)
                .map(event -> line(event, hour.nowSeconds()))
                .collect(Collectors.joining("", "\nEarlier in the last hour:\n", more));
    }

    private static String line(Event event, long nowSeconds) {
        long lasted = event.untilSeconds() - event.fromSeconds();
        return "  " + Units.seconds(Math.max(0, nowSeconds - event.fromSeconds())) + " ago"
                + (lasted > 0 ? ", for " + Units.seconds(lasted) : "") + ": " + Printable.of(event.title()) + "\n";
    }
}
