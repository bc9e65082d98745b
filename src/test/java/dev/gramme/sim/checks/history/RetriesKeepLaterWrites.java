package dev.gramme.sim.checks.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Version;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks last-write-wins buckets: the retry of an acknowledged write never beats a write that was acknowledged after
 * it. Clients retry such a write when the first answer gets lost.
 *
 * <p>This holds for retries that reach the node that made the first version, while that node remembers the idempotency
 * key and has lost no data. A node that has not heard of the write carries the retry out as a new write with a new
 * time.
 */
public final class RetriesKeepLaterWrites implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();

        for (FinalState finalState : finalStates) {
            if (finalState.lastWriteWins()) {
                finalState.merged().siblings().forEach(last -> check(last, finalState, history, found));
            }
        }
        return found;
    }

    private static void check(Version last, FinalState finalState, History history, List<String> found) {
        Write retried = history.writeOf(last);
        history.tally().judged(RetriesKeepLaterWrites.class, retriedOthers(retried, history));
        for (Write write : history.writes()) {
            if (write != retried
                    && write.key().equals(finalState.key())
                    && hidesLaterWrite(last, retried, write, history)) {
                found.add("a retry undid a later write: " + retried + " " + retried.attempts() + " hides " + write + " "
                        + write.attempts() + ": " + finalState.describe(history));
            }
        }
    }

    /**
     * Returns whether {@code write} began after {@code retried} was acknowledged and beat its first version, but loses
     * to the version that a retry made.
     */
    private static boolean hidesLaterWrite(Version last, Write retried, Write write, History history) {
        return retried.attempts().stream()
                .filter(Write.Attempt::acknowledged)
                .filter(first ->
                        version(first, history).dot().actor() == last.dot().actor())
                .filter(first -> write.attempts().stream()
                        .anyMatch(later -> later.acknowledged()
                                && later.invokedNanos() > first.answeredNanos()
                                && version(later, history).isLaterThan(version(first, history))
                                && last.isLaterThan(version(later, history))))
                .anyMatch(first -> history.tally().judges(RetriesKeepLaterWrites.class, excuse(first, last, history)));
    }

    /** Counts the key's other writes that were retried after an acknowledgement, and have not won. */
    private static long retriedOthers(Write winner, History history) {
        return history.writes().stream()
                .filter(write -> write != winner && write.key().equals(winner.key()))
                .filter(write -> write.attempts().stream().anyMatch(a -> a.invokedNanos() >= write.acknowledgedNanos()))
                .count();
    }

    private static @Nullable Excuse excuse(Write.Attempt first, Version last, History history) {
        VersionLedger.KnownVersion retry = history.ledger().require(last.dot());
        return history.losses()
                                .excuseForMissing(
                                        Holdings.withKey(retry.key()),
                                        1,
                                        first.invokedNanos(),
                                        first.answeredNanos(),
                                        retry.atNanos())
                        != null
                ? Excuse.RETRY_FORGOTTEN
                : history.ledger().forgetting().excuseForRetry(version(first, history), retry);
    }

    private static Version version(Write.Attempt attempt, History history) {
        if (attempt.outcome() instanceof PutOutcome.Written written) {
            return history.ledger().acknowledgedVersion(written);
        }
        throw new IllegalArgumentException("not acknowledged: " + attempt);
    }
}
