package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Version;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks read-your-writes and monotonic reads for strict quorums with R + W &gt; N, and for local quorums within each
 * site. A strict read must return every write that was acknowledged by a strict quorum before the read began, or a
 * write whose writer had seen it. This holds for the writes of all clients, and so for two reads in a row.
 *
 * <p>It counts each pair of a read and an earlier write of its key.
 */
public final class StrictReadsSeeWrites implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Read read : history.reads()) {
            if (!read.strict() || !(read.outcome() instanceof GetOutcome.Read answer)) {
                continue;
            }
            for (Write write : history.writes()) {
                if (isDue(read, write, history, excuse -> history.tally().judges(getClass(), excuse))
                        && !shows(read, answer, write, history)) {
                    String promise = read.client().equals(write.client()) ? "read-your-writes" : "monotonic reads";
                    found.add(promise + ": " + read.key() + " read through " + read.asked() + " by " + read.client()
                            + " at R="
                            + read.r() + " from " + History.seconds(read.invokedNanos()) + " to "
                            + History.seconds(read.answeredNanos()) + " does not show the acknowledged " + write + " "
                            + write.attempts() + " but " + answer.versions());
                }
            }
        }
        return found;
    }

    static boolean mustSee(Read read, Write write, History history) {
        return isDue(read, write, history, Objects::isNull);
    }

    static boolean isDue(Read read, Write write, History history, Predicate<@Nullable Excuse> binds) {
        return read.strict()
                && write.key().equals(read.key())
                && write.attempts().stream()
                        .anyMatch(a -> a.acknowledged()
                                && a.strict()
                                && a.answeredNanos() < read.invokedNanos()
                                && history.quorumsMeet(a, read)
                                && binds.test(excuse(read, a, history)));
    }

    private static @Nullable Excuse excuse(Read read, Write.Attempt attempt, History history) {
        Losses losses = history.losses();
        if (read.asked() instanceof NodeId reader
                && losses.removals()
                        .hide(reader, history.isLocal(read), attempt.answeredNanos(), read.invokedNanos())) {
            return Excuse.REMOVED_WHILE_CUT_OFF;
        }
        return losses.excuseForMissing(
                Holdings.withWrite(read.key(), attempt),
                attempt.w(),
                attempt.invokedNanos(),
                attempt.answeredNanos(),
                read.invokedNanos(),
                read.answeredNanos());
    }

    private static boolean shows(Read read, GetOutcome.Read answer, Write write, History history) {
        List<Version> purged = history.purgedStates().versions(read.key(), read.answeredNanos());
        if (purged.stream().map(history::writeOf).anyMatch(last -> history.replaces(last, write))
                || (Bucket.isLastWriteWins(write.key())
                        && purged.stream().anyMatch(last -> AcknowledgedWritesSurvive.isLater(last, write, history)))) {
            return true;
        }
        for (Version sibling : answer.versions().siblings()) {
            if (history.replaces(history.writeOf(sibling), write)) {
                return true;
            }
            // Only last-write-wins buckets drop writes that nobody has seen. In the other bucket
            // AcknowledgedWritesSurvive finds such a loss at the end.
            if (answer.versions().siblings().size() == 1
                    && Bucket.isLastWriteWins(write.key())
                    && AcknowledgedWritesSurvive.isLater(sibling, write, history)) {
                return true;
            }
        }
        return history.mayBeReplacedAfterExpiry(write, read.answeredNanos());
    }
}
