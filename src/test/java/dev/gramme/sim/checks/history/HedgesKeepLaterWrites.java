package dev.gramme.sim.checks.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that no duplicate of a hedged write replaces or outranks a write that began after it was acknowledged, and
 * that none makes a version once its key has forgotten it. Unlike {@link RetriesKeepLaterWrites}, this holds at every
 * node and however busy the key is.
 */
public final class HedgesKeepLaterWrites implements Checker {
    public static final String CLIENT = "hedger";

    /** The client can't make more writes before the deadline of a duplicate, whatever the key remembers. */
    private static final int WRITES_WITHIN_DEADLINE = 32;

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();

        List<Write> hedged = history.writes().stream()
                .filter(write -> write.client().equals(CLIENT) && write.acknowledged())
                .toList();
        for (VersionLedger.KnownVersion version : history.ledger().all()) {
            Write write = history.writes().get(version.write());
            if (hedged.contains(write)) {
                history.tally().judged(getClass());
                // The client makes one write at a time.
                List<Write> later = hedged.stream()
                        .filter(other -> other.key().equals(write.key()) && other.number() > write.number())
                        .toList();
                later.stream()
                        .filter(other -> write.hasSeen(other) || outranks(version, other))
                        .filter(other -> isBeyondSkew(version, write, other, history))
                        .limit(1)
                        .forEach(other -> found.add(version + " has undone the later " + other + " of " + write.key()));
                if (later.stream()
                                        .filter(other -> other.beganNanos() < version.atNanos())
                                        .count()
                                > WRITES_WITHIN_DEADLINE
                        && isBeyondSkew(version, write, later.getFirst(), history)) {
                    found.add(version + " has acted again, after " + write.key() + " had forgotten it");
                }
                if (isSecondOfItsActor(version, history)) {
                    found.add(version + " has acted again at a node that had made a version of it");
                }
            }
        }
        return found;
    }

    /** An actor has lost nothing, so it either recognises a duplicate or knows that it may have forgotten the write. */
    private static boolean isSecondOfItsActor(VersionLedger.KnownVersion copy, History history) {
        return !Bucket.isLastWriteWins(copy.key())
                && history.ledger().ofWrite(copy.write()).stream()
                        .anyMatch(first -> first.number() < copy.number()
                                && first.version().dot().actor()
                                        == copy.version().dot().actor());
    }

    private static boolean isBeyondSkew(VersionLedger.KnownVersion copy, Write hedged, Write later, History history) {
        boolean isByClocks = history.times()
                .mayReorder(
                        later.beganNanos() - hedged.acknowledgedNanos(),
                        hedged.beganNanos(),
                        Math.max(copy.atNanos(), later.acknowledgedNanos()));
        return history.tally().judges(HedgesKeepLaterWrites.class, isByClocks ? Excuse.ORDERED_BY_CLOCKS : null);
    }

    private static boolean outranks(VersionLedger.KnownVersion version, Write later) {
        return Bucket.isLastWriteWins(later.key())
                && later.attempts().stream()
                        .anyMatch(attempt -> attempt.outcome() instanceof PutOutcome.Written written
                                && written.time() <= version.version().time());
    }
}
