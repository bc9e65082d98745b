package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.DocumentChange.Kind;
import dev.gramme.sim.history.Documents;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks documents that a put has created, and that nothing but an expiry removes from. An addition does not keep the
 * put's content beyond its time to live. If an addition survives a forced expiry, so does all that its client had read.
 * No document lives forever if all its changes had a time to live.
 */
public final class DocumentsExpireWhole implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Documents.Shown shown : history.documents().shown()) {
            List<DocumentChange> changes =
                    history.documents().changesOf(shown.read().key());
            if (!changes.isEmpty() && changes.stream().allMatch(DocumentsExpireWhole::expires)) {
                history.tally().judged(getClass(), 1);
                if (showsImmortal(shown.read())) {
                    found.add(shown.read().describe() + " shows a document that never expires: " + shown.content());
                }
            }
            if (changes.isEmpty() || changes.getFirst().kind() != Kind.PUT) {
                continue;
            }
            DocumentChange put = changes.getFirst();
            List<DocumentChange> later = changes.subList(1, changes.size());
            if (put.write().endedNanos() == Long.MAX_VALUE
                    || later.stream().anyMatch(change -> !isAdditionOrExpiryAfter(put, change))) {
                continue;
            }
            history.tally().judged(getClass());
            boolean isThere = shown.content().items().contains(put.write().name());
            if (isThere && later.size() <= 1 && hasExpired(put.write(), shown.read(), history)) {
                found.add(shown.read().describe() + " shows the expired " + put.write() + ": " + shown.content());
            }
            if (!isThere
                    && put.write().ttlSeconds() == 0
                    && later.stream()
                            .anyMatch(change -> change.hasSeen(put)
                                    && shown.content()
                                            .items()
                                            .contains(change.write().name()))) {
                found.add(shown.read().describe() + " shows only a part of the document: " + shown.content());
            }
        }
        return found;
    }

    private static boolean expires(DocumentChange change) {
        return change.write().ttlSeconds() > 0 && change.write().ttlSeconds() != TimeToLive.UNLIMITED;
    }

    private static boolean showsImmortal(Read read) {
        return read.outcome() instanceof GetOutcome.Read answer
                && answer.visible().values().stream()
                        .anyMatch(value -> value.content().expiresMillis() == 0);
    }

    private static boolean isAdditionOrExpiryAfter(DocumentChange put, DocumentChange change) {
        return (change.kind() == Kind.ADD || change.kind() == Kind.EXPIRE)
                && change.write().beganNanos() >= put.write().endedNanos();
    }

    private static boolean hasExpired(Write put, Read read, History history) {
        return put.ttlSeconds() > 0
                && put.attempts().stream().allMatch(attempt -> {
                    long lifeMillis = put.ttlSeconds() * 1_000L
                            + history.times().highestAheadMillis(attempt, attempt.answeredNanos())
                            - Math.min(read.aheadAtStartMillis(), read.aheadAtEndMillis())
                            + 2;
                    return read.invokedNanos() > attempt.answeredNanos() + lifeMillis * Timeline.MILLI;
                });
    }
}
