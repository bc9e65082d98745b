package dev.gramme.sim.checks.history;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks that no node blames a put, a delete or a document's addition that has nothing wrong with it. */
public final class ValidWritesAreAccepted implements Checker {
    private static final int MANY_SIBLINGS = 32;

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        Stream.concat(history.writes().stream(), history.documents().additions())
                .forEach(write -> {
                    history.tally().judged(getClass());
                    for (Write.Attempt attempt : write.attempts()) {
                        if (attempt.outcome() instanceof PutOutcome.Failed failed
                                && isWrong(failed.failure(), write, history)) {
                            found.add(write + " of " + write.key() + " was refused: " + attempt);
                        }
                    }
                });
        return found;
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
            case IDEMPOTENCY_KEY_REUSED -> !history.ledger().isAnyAltered(write);
            default -> failure.isSameEverywhere();
        };
    }
}
