package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a value with a time to live appears in reads until it expires and not afterwards, and that other values
 * never expire. A renewal moves the expiry.
 *
 * <p>The time to live counts from the client's request, also if a version is minted late. The only tolerance is the
 * difference between the wall clocks of the node that took the write and the node that took the read.
 */
public final class ValuesExpireOnTime implements Checker {
    /** Clocks are read in whole milliseconds. */
    private static final long ROUNDING_MILLIS = 2;

    private static final long NANOS_PER_MILLI = 1_000_000;

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        history.reads().forEach(read -> check(read, history, found));
        finalStates.forEach(finalState -> finalState.reads().forEach(read -> check(read, history, found)));
        return found;
    }

    private static void check(Read read, History history, List<String> found) {
        if (read.outcome() instanceof GetOutcome.Read answer) {
            VersionSet shown = answer.visible();
            for (Version version : answer.versions().siblings()) {
                String problem = problem(read, version, shown.siblings().contains(version), history);
                if (!problem.isEmpty()) {
                    found.add(history.ledger().require(version.dot()) + ", with a time to live of "
                            + history.writeOf(version).ttlSeconds() + " s, " + problem + ": " + read.key()
                            + " read through " + read.asked() + " from " + History.seconds(read.invokedNanos())
                            + " to " + History.seconds(read.answeredNanos()) + " by " + read.client());
                }
            }
        }
    }

    private static String problem(Read read, Version version, boolean shown, History history) {
        int ttlSeconds = history.writeOf(version).ttlSeconds();
        if (ttlSeconds == 0) {
            return shown ? "" : "was left out although it never expires";
        }
        VersionLedger.KnownVersion known = history.ledger().require(version.dot());
        // Any attempt that began before the version was made may have made it.
        List<Write.Attempt> candidates = history.writeOf(version).attempts().stream()
                .filter(attempt -> attempt.invokedNanos() <= known.atNanos())
                .toList();
        long ttlNanos = ttlSeconds * 1_000 * NANOS_PER_MILLI;
        List<Write.ExpiryRenewal> renewals = history.writeOf(version).renewals();
        if (shown
                && renewals.stream().noneMatch(renewal -> mayLiveAt(read.invokedNanos(), renewal))
                && candidates.stream()
                        .allMatch(a -> read.invokedNanos()
                                > latestStartNanos(a, known) + ttlNanos + clockErrorNanos(read, a, known, history))) {
            return "was returned after it had expired";
        }
        if (!shown
                && candidates.stream()
                        .allMatch(a -> read.answeredNanos()
                                < a.invokedNanos() + ttlNanos - clockErrorNanos(read, a, known, history))) {
            return "was left out before it expired";
        }
        if (!shown && renewals.stream().anyMatch(renewal -> mustLive(read, renewal, history))) {
            return "was left out although its expiry was renewed";
        }
        return "";
    }

    private static boolean mayLiveAt(long nanos, Write.ExpiryRenewal renewal) {
        return renewal.answeredNanos() == Long.MAX_VALUE
                || nanos
                        <= renewal.answeredNanos()
                                + (renewal.ttlSeconds() * 1_000L + ROUNDING_MILLIS) * NANOS_PER_MILLI;
    }

    private static boolean mustLive(Read read, Write.ExpiryRenewal renewal, History history) {
        return renewal.isKept()
                && read.strict()
                && !history.anyDiskLost()
                && read.invokedNanos() > renewal.answeredNanos()
                && read.answeredNanos()
                        < renewal.invokedNanos() + (renewal.ttlSeconds() * 1_000L - ROUNDING_MILLIS) * NANOS_PER_MILLI;
    }

    /**
     * Returns the latest time at which the asked node may have accepted the request. A paused node may accept it long
     * after the client stopped waiting.
     */
    private static long latestStartNanos(Write.Attempt attempt, VersionLedger.KnownVersion known) {
        return attempt.outcome() == null ? known.atNanos() : Math.min(attempt.answeredNanos(), known.atNanos());
    }

    private static long clockErrorNanos(
            Read read, Write.Attempt write, VersionLedger.KnownVersion known, History history) {
        long apartMillis = history.datings()
                .aheadMillis(write, latestStartNanos(write, known))
                .map(ahead -> Math.max(
                        Math.abs(read.aheadAtStartMillis() - ahead), Math.abs(read.aheadAtEndMillis() - ahead)))
                .max()
                .orElseThrow();
        return (apartMillis + ROUNDING_MILLIS) * NANOS_PER_MILLI;
    }
}
