package dev.gramme.sim.checks.history;

import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.DocumentChange.Kind;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.StoredDocuments;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/** Checks that no node blames a put, a delete or a change of a document that has nothing wrong with it. */
public final class ValidWritesAreAccepted implements Checker {
    private static final int MANY_SIBLINGS = 32;
    private static final int MAX_ALTERNATING_SAVES = 128;

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Write write : history.writes()) {
            history.tally().judged(getClass());
            write.attempts().forEach(attempt -> check(write, attempt, history, found));
        }
        for (DocumentChange change : history.documents().changes()) {
            List<Write.Attempt> attempts = new ArrayList<>(change.write().attempts());
            boolean isOutdated = attempts.removeIf(attempt -> isRefusedAsOutdated(change, attempt, history));
            boolean isOutOfReach = attempts.removeIf(attempt -> isOutOfReach(change, attempt));
            Excuse ofReach = isOutOfReach ? Excuse.SLOPPY_QUORUM : null;
            history.tally().judges(getClass(), isOutdated ? Excuse.MEMORY_EXCEEDED : ofReach);
            attempts.removeIf(attempt -> hasFailedCondition(change, attempt, history));
            attempts.forEach(attempt -> check(change.write(), attempt, history, found));
        }
        return found;
    }

    private static void check(Write write, Write.Attempt attempt, History history, List<String> found) {
        if (attempt.outcome() instanceof PutOutcome.Failed failed && isWrong(failed.failure(), write, history)) {
            found.add(write + " of " + write.key() + " was refused: " + attempt);
        }
    }

    /**
     * A put or delete must read again if the document no longer remembers all changes since its context.
     */
    private static boolean isRefusedAsOutdated(DocumentChange change, Write.Attempt attempt, History history) {
        StoredDocuments stored = history.storedDocuments();
        return (change.kind() == Kind.PUT || change.kind() == Kind.DELETE)
                && hasFailed(attempt, Failure.READ_AGAIN)
                && change.write().contexts().stream()
                        .anyMatch(context -> context.ranges().size() > MAX_ALTERNATING_SAVES
                                || (!context.isEmpty()
                                        && stored.isOutdated(change.write().key(), context, attempt.answeredNanos())));
    }

    /** Only a client's own context can name changes that the replicas in reach lack. */
    private static boolean isOutOfReach(DocumentChange change, Write.Attempt attempt) {
        return change.write().hasOwnContext()
                && attempt.outcome() instanceof PutOutcome.Failed(Failure failure, String detail)
                && failure == Failure.READ_AGAIN
                && detail.equals(RefusedChangeException.OUT_OF_REACH);
    }

    /** A renewal needs a document, and a forced expiry one that has not changed since its read. */
    private static boolean hasFailedCondition(DocumentChange change, Write.Attempt attempt, History history) {
        Write write = change.write();
        if (change.kind() == Kind.EXPIRE) {
            return hasFailed(attempt, Failure.CHANGE_REFUSED)
                    && history.storedDocuments()
                            .versionsOf(write.key())
                            .anyMatch(version -> !write.seen().context().covers(version.dot()));
        }
        return change.kind() == Kind.RENEW && hasFailed(attempt, Failure.CONDITION_FAILED);
    }

    private static boolean hasFailed(Write.Attempt attempt, Failure failure) {
        return attempt.outcome() instanceof PutOutcome.Failed failed && failed.failure() == failure;
    }

    private static boolean isWrong(Failure failure, Write write, History history) {
        return switch (failure) {
            // ReachableQuorumsSucceed checks that only hedged duplicates are called late.
            case LATE_ATTEMPT -> false;
            // Blind writes pile up while reads fail. A few sides of a network partition then exceed the limit together.
            case TOO_MANY_SIBLINGS ->
                history.ledger().all().stream()
                        .noneMatch(known -> known.key().equals(write.key()) && known.siblings() >= MANY_SIBLINGS);
            // If faulty memory has altered the first attempt's value, its retry looks like another write.
            case IDEMPOTENCY_KEY_REUSED ->
                history.tally()
                        .judges(ValidWritesAreAccepted.class, history.ledger().excuseForAltered(write));
            default -> failure.isSameEverywhere();
        };
    }
}
