package dev.gramme.model.document.crdt;

import dev.gramme.model.document.crdt.ReferenceDocument.Change;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether the replicas of a {@link RandomHistory} have forgotten too much to let just the earliest attempt of
 * each change act. The key remembers a resent attempt, so an increment counts once although one side has forgotten it.
 */
final class ForgottenAttempts {
    private record Written(CausalContext context, CausalContext forgotten) {}

    /** The attempts of each change, the earliest first. */
    private final Map<String, List<Change>> attemptsByKey = new HashMap<>();

    private final Set<Change> resent = new HashSet<>();
    private final List<Written> versions = new ArrayList<>();

    /** @param after the document of the attempt's coordinator */
    void add(Change attempt, boolean isResent, Document after) {
        attemptsByKey
                .computeIfAbsent(attempt.request().key(), key -> new ArrayList<>())
                .add(attempt);
        if (isResent) {
            resent.add(attempt);
        }
        versions.add(new Written(after.context, after.forgotten));
    }

    /** @param hasRightFields whether only the expiry is wrong, or whether an empty document exists */
    boolean excusesDifference(boolean hasRightFields) {
        return attemptsByKey.values().stream()
                .filter(attempts -> attempts.size() > 1)
                .anyMatch(attempts -> mayActTwice(attempts)
                        || (mayActOtherwise(attempts) && (hasRightFields || !isIncrement(attempts.getFirst()))));
    }

    private boolean mayActTwice(List<Change> attempts) {
        return forgottenApart(attempts).size() > 1
                || attempts.stream()
                        .filter(attempt -> !resent.contains(attempt))
                        .anyMatch(attempt -> versions.stream().anyMatch(one -> one.forgotten.covers(dotOf(attempt))));
    }

    /**
     * A later attempt can't be undone any more, so it acts in place of the earliest. It has another time, and may have
     * seen other changes.
     */
    private boolean mayActOtherwise(List<Change> attempts) {
        return forgottenApart(attempts).stream().anyMatch(attempt -> !attempt.equals(attempts.getFirst()));
    }

    private static boolean isIncrement(Change change) {
        return change.request().body().startsWith("{\"increment\"");
    }

    /** Returns the attempts that some version has forgotten before it had met all the others. */
    private List<Change> forgottenApart(List<Change> attempts) {
        return attempts.stream()
                .filter(attempt -> versions.stream()
                        .anyMatch(version -> version.forgotten.covers(dotOf(attempt))
                                && !attempts.stream().allMatch(other -> version.context.covers(dotOf(other)))))
                .toList();
    }

    private static Dot dotOf(Change attempt) {
        return attempt.stamp().dot();
    }
}
