package dev.gramme.sim.checks.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.history.Bucket;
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
 * <p>This holds for retries that reach the node that made the first version or an owner that has received it, while
 * that node remembers the idempotency key and has lost no data. A node that has not heard of the write carries the
 * retry out as a new write with a new time.
 */
public final class RetriesKeepLaterWrites implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();

        for (Write write : history.writes()) {
            if (Bucket.isLastWriteWins(write.key()) && write.attempts().size() > 1 && write.acknowledged()) {
                List<VersionLedger.KnownVersion> versions = history.ledger().ofWrite(write.number());
                // All other retries have made no version.
                history.tally().judged(getClass(), Math.max(0, write.attempts().size() - Math.max(1, versions.size())));
                versions.stream()
                        .filter(version -> !version.isStandIn())
                        .forEach(version -> check(version, write, history, found));
            }
        }
        return found;
    }

    private void check(VersionLedger.KnownVersion retry, Write retried, History history, List<String> found) {
        for (Write.Attempt first : retried.attempts()) {
            Write hidden = first.acknowledged() ? hiddenBy(retry, first, history) : null;
            if (hidden != null && history.tally().judges(getClass(), excuse(first, retry, history))) {
                found.add("a retry undid a later write: " + retry + " " + retried.attempts() + " hides " + hidden + " "
                        + hidden.attempts());
            }
        }
    }

    /** Returns a write that began after the first attempt was acknowledged and beat it, but loses to the retry. */
    private static @Nullable Write hiddenBy(VersionLedger.KnownVersion retry, Write.Attempt first, History history) {
        return history.writes().stream()
                .filter(write -> write.number() != retry.write() && write.key().equals(retry.key()))
                .filter(write -> write.attempts().stream()
                        .anyMatch(later -> later.acknowledged()
                                && later.invokedNanos() > first.answeredNanos()
                                && version(later, history).isLaterThan(version(first, history))
                                && retry.version().isLaterThan(version(later, history))))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Excuse excuse(Write.Attempt first, VersionLedger.KnownVersion retry, History history) {
        Version original = version(first, history);
        VersionSet held = history.ledger().forgetting().stateBefore(retry);
        Bytes idempotencyKey = Bytes.utf8(history.writeOf(retry.version()).name());
        boolean isHeld = held.find(idempotencyKey) != null || held.replaced().find(idempotencyKey) != null;
        if (!isHeld && original.dot().actor() != retry.version().dot().actor()) {
            return Excuse.ORDERED_BY_CLOCKS;
        }
        boolean isLost = !isHeld
                && history.losses()
                                .excuseForMissing(
                                        Holdings.withKey(retry.key()),
                                        1,
                                        first.invokedNanos(),
                                        first.answeredNanos(),
                                        retry.atNanos())
                        != null;
        return isLost ? Excuse.RETRY_FORGOTTEN : history.ledger().forgetting().excuseForRetry(original, retry);
    }

    private static Version version(Write.Attempt attempt, History history) {
        if (attempt.outcome() instanceof PutOutcome.Written written) {
            return history.ledger().acknowledgedVersion(written);
        }
        throw new IllegalArgumentException("not acknowledged: " + attempt);
    }
}
