package dev.gramme.sim.checks.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Version;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no acknowledged write is lost. At the end, each key must have the write itself or one that may replace
 * it:
 * <ul>
 *   <li>a write whose writer had seen it;
 *   <li>in a last-write-wins bucket, a later write;
 *   <li>a delete of either kind that was purged since;
 *   <li>any write after it had expired.
 * </ul>
 *
 * <p>The checker ignores an acknowledgement by W disks if W or more that held the write may have lost it: through
 * lost disks, or through crashes at durability {@code interval}.
 */
public final class AcknowledgedWritesSurvive implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (FinalState finalState : finalStates) {
            for (Write write : history.writes()) {
                if (write.key().equals(finalState.key())
                        && write.acknowledged()
                        && isWronglyLost(write, finalState, history)) {
                    write.attempts().stream()
                            .filter(a -> a.acknowledged() && isBinding(write, a, history))
                            .findFirst()
                            .ifPresent(a -> found.add(write + " was acknowledged by " + a.asked() + " at "
                                    + History.seconds(a.answeredNanos()) + " (" + a.outcome() + ") and is lost: "
                                    + finalState.describe(history)));
                }
            }
        }
        return found;
    }

    private boolean isWronglyLost(Write write, FinalState finalState, History history) {
        Excuse excuse = excuse(write, history);
        boolean isLost = excuse == null && !survives(write, finalState, history);
        if (isLost && history.mayBeReplacedAfterExpiry(write, Long.MAX_VALUE)) {
            excuse = Excuse.REPLACED_AS_EXPIRED;
        }
        return history.tally().judges(getClass(), excuse) && isLost;
    }

    private static boolean survives(Write write, FinalState finalState, History history) {
        List<Version> last = new ArrayList<>(finalState.merged().siblings());
        last.addAll(history.purgedStates().versions(finalState.key(), Long.MAX_VALUE));
        for (Version each : last) {
            if (history.replaces(history.writeOf(each), write)) {
                return true;
            }
            if (finalState.lastWriteWins() && isLater(each, write, history)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether at least one acknowledgement of the write still counts after the losses of disks. */
    static boolean isBinding(Write write, History history) {
        return write.attempts().stream().anyMatch(a -> a.acknowledged() && isBinding(write, a, history));
    }

    /** Returns whether last-write-wins prefers this version to the acknowledged write. */
    static boolean isLater(Version last, Write write, History history) {
        return write.attempts().stream()
                .anyMatch(a -> a.outcome() instanceof PutOutcome.Written written
                        && last.isLaterThan(history.ledger().acknowledgedVersion(written)));
    }

    private static boolean isBinding(Write write, Write.Attempt attempt, History history) {
        return excuse(write, attempt, history) == null;
    }

    static @Nullable Excuse excuse(Write write, History history) {
        return isBinding(write, history)
                ? null
                : excuse(
                        write,
                        write.attempts().stream()
                                .filter(Write.Attempt::acknowledged)
                                .findFirst()
                                .orElseThrow(),
                        history);
    }

    private static @Nullable Excuse excuse(Write write, Write.Attempt attempt, History history) {
        if (!(attempt.outcome() instanceof PutOutcome.Written written)) {
            return history.losses()
                    .excuseForLosing(
                            Holdings.withKey(write.key()),
                            attempt.w(),
                            attempt.invokedNanos(),
                            attempt.answeredNanos());
        }
        return history.losses()
                .excuseForLosing(
                        write.key(),
                        written.dot(),
                        written.coordinator(),
                        attempt.w(),
                        attempt.invokedNanos(),
                        attempt.answeredNanos());
    }
}
