package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that all nodes answer the last reads of a document, and with the same JSON. Their clocks may differ, so one
 * may still show a document, or one of two that were merged, that has expired for another.
 */
public final class DocumentsConverge implements Checker {
    /** @param expired how many of the key's siblings have expired for the reader */
    private record Moment(Key key, long expired) {}

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        Map<Moment, String> first = new HashMap<>();
        for (Read read : history.documents().reads()) {
            if (!read.isFinal()) {
                continue;
            }
            if (!(read.outcome() instanceof GetOutcome.Read answer)) {
                found.add("the healed cluster did not answer " + read);
                continue;
            }
            if (answer.visible().values().isEmpty()
                    && !answer.versions().values().isEmpty()) {
                continue;
            }
            String shown = answer.visible().values().stream()
                    .map(version -> version.content().value().text())
                    .toList()
                    .toString();
            long expired = answer.replicaState().siblings().stream()
                    .filter(sibling -> sibling.content().isExpired(answer.atMillis()))
                    .count();
            history.tally().judged(getClass());
            String before = first.putIfAbsent(new Moment(read.key(), expired), shown);
            if (before != null && !before.equals(shown)) {
                found.add(read.describe() + " shows " + shown + ", and another node " + before);
            }
        }
        return found;
    }
}
