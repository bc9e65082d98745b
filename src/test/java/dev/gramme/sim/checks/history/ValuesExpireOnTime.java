package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.NodeTimes;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a value with a time to live appears in reads until it expires and not afterwards, and that other values
 * never expire. A renewal moves the expiry.
 *
 * <p>The time to live counts from the client's request, also if a version is minted late. The only tolerance is the
 * difference between the {@link NodeTimes} of the node that took the write and the node that took the read.
 */
public final class ValuesExpireOnTime implements Checker {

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
                boolean isShown = shown.siblings().contains(version);
                String problem = problem(read, version, isShown, history);
                history.tally()
                        .judges(
                                ValuesExpireOnTime.class,
                                problem.isEmpty() ? excuse(read, history.writeOf(version), isShown, history) : null);
                if (!problem.isEmpty()) {
                    found.add(history.ledger().require(version.dot()) + ", with a time to live of "
                            + history.writeOf(version).ttlSeconds() + " s, " + problem + ": " + read.key()
                            + " read through " + read.asked() + " from " + History.seconds(read.invokedNanos())
                            + " to " + History.seconds(read.answeredNanos()) + " by " + read.client());
                }
            }
        }
    }

    /** Returns why an answer has passed that is wrong by the true time; null if it is right within the precision. */
    private static @Nullable Excuse excuse(Read read, Write write, boolean isShown, History history) {
        long ttlNanos = write.ttlSeconds() * Timeline.SECOND;
        boolean isWrong = isShown
                ? read.invokedNanos() - ttlNanos > write.endedNanos()
                        && write.renewals().isEmpty()
                : read.answeredNanos() - ttlNanos < write.beganNanos();
        return ttlNanos > 0 && isWrong ? history.times().excuse(write.beganNanos(), read.answeredNanos()) : null;
    }

    private static String problem(Read read, Version version, boolean isShown, History history) {
        Write write = history.writeOf(version);
        if (write.ttlSeconds() == 0) {
            return isShown ? "" : "was left out although it never expires";
        }
        long madeNanos = history.ledger().require(version.dot()).atNanos();
        NodeTimes times = history.times();
        if (isShown) {
            // The versions of a retried write share the latest expiry among them.
            boolean mayLive = mayLive(read, write, madeNanos, times)
                    || history.ledger().ofWrite(write.number()).stream()
                            .anyMatch(known -> known.atNanos() <= read.answeredNanos()
                                    && known.version().content().expiresMillis()
                                            == version.content().expiresMillis()
                                    && mayLive(read, write, known.atNanos(), times));
            return mayLive ? "" : "was returned after it had expired";
        }
        // Once any node has seen it expire, only a stub may be left.
        long readerAhead =
                aheadMillis(read, times).reduce(times.reachedAheadMillis(madeNanos, read.answeredNanos()), Math::max);
        long readMillis = millis(read.answeredNanos()) + readerAhead + NodeTimes.ROUNDING_MILLIS;
        if (candidates(write, madeNanos)
                .allMatch(a -> readMillis
                        < endMillis(a.invokedNanos(), write.ttlSeconds())
                                + times.lowestAheadMillis(a, latestStartNanos(a, madeNanos)))) {
            return "was left out before it expired";
        }
        return write.renewals().stream().anyMatch(renewal -> mustLive(read, readMillis, renewal, history))
                ? "was left out although its expiry was renewed"
                : "";
    }

    private static boolean mayLive(Read read, Write write, long madeNanos, NodeTimes times) {
        long readMillis =
                millis(read.invokedNanos()) + aheadMillis(read, times).min().orElseThrow() - NodeTimes.ROUNDING_MILLIS;
        LongStream ends = candidates(write, madeNanos).mapToLong(a -> {
            long startNanos = latestStartNanos(a, madeNanos);
            return endMillis(startNanos, write.ttlSeconds()) + times.highestAheadMillis(a, startNanos);
        });
        LongStream renewedEnds = write.renewals().stream()
                .mapToLong(renewal -> endMillis(renewal.answeredNanos(), renewal.ttlSeconds())
                        + aheadMillis(renewal, times).max().orElse(0));
        return LongStream.concat(ends, renewedEnds).anyMatch(end -> readMillis <= end);
    }

    private static boolean mustLive(Read read, long readMillis, Write.ExpiryRenewal renewal, History history) {
        long endMillis = endMillis(renewal.invokedNanos(), renewal.ttlSeconds())
                + aheadMillis(renewal, history.times()).min().orElse(0);
        Excuse loss = history.losses()
                .excuseForMissing(
                        Holdings.withKey(read.key()),
                        Math.min(2, history.replicas()),
                        renewal.invokedNanos(),
                        renewal.answeredNanos(),
                        read.answeredNanos());
        return renewal.isKept()
                && read.strict()
                && read.invokedNanos() > renewal.answeredNanos()
                && readMillis < endMillis
                && history.tally().judges(ValuesExpireOnTime.class, loss);
    }

    /** Any attempt that began before the version was made may have made it. */
    private static Stream<Write.Attempt> candidates(Write write, long madeNanos) {
        return write.attempts().stream().filter(attempt -> attempt.invokedNanos() <= madeNanos);
    }

    /**
     * Returns the latest time at which the asked node may have accepted the request. A paused node may accept it long
     * after the client stopped waiting.
     */
    private static long latestStartNanos(Write.Attempt attempt, long madeNanos) {
        return attempt.outcome() == null ? madeNanos : Math.min(attempt.answeredNanos(), madeNanos);
    }

    private static LongStream aheadMillis(Read read, NodeTimes times) {
        return LongStream.concat(
                LongStream.of(read.aheadAtStartMillis(), read.aheadAtEndMillis()),
                times.during(read.asked(), read.invokedNanos(), read.answeredNanos())
                        .mapToLong(NodeTimes.Sample::aheadMillis));
    }

    private static LongStream aheadMillis(Write.ExpiryRenewal renewal, NodeTimes times) {
        return times.during(null, renewal.invokedNanos(), renewal.answeredNanos())
                .mapToLong(NodeTimes.Sample::latestAheadMillis);
    }

    private static long endMillis(long startNanos, int ttlSeconds) {
        return millis(startNanos) + ttlSeconds * 1_000L;
    }

    private static long millis(long nanos) {
        return nanos / Timeline.MILLI;
    }
}
