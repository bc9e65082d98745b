package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Version;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks last-write-wins buckets: a write that ended before an acknowledged one began never appears in its place. This
 * also holds if the later write is a delete or has expired, and if a delayed duplicate of the earlier one arrives after
 * it.
 *
 * <p>Two writes may change places only if they are closer than the nodes' times were apart at that moment.
 */
public final class LaterWritesWin implements Checker {
    /**
     * A coordinator that handles a put within this time of the request may date it later than the versions that it
     * finds.
     */
    private static final long ADMISSION_NANOS = 300_000_000;

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();

        for (Write later : history.writes()) {
            if (!later.acknowledged() || !Bucket.isLastWriteWins(later.key())) {
                continue;
            }
            for (FinalState finalState : finalStates) {
                if (finalState.key().equals(later.key()) && AcknowledgedWritesSurvive.isBinding(later, history)) {
                    check(later, finalState.merged().siblings(), finalState.describe(history), history, found);
                }
            }
            for (Read read : history.reads()) {
                if (read.outcome() instanceof GetOutcome.Read answer
                        && StrictReadsSeeWrites.mustSee(read, later, history)
                        && !isExcused(read, history)) {
                    String where = read.describe();
                    check(later, answer.versions().siblings(), where, history, found);
                }
            }
        }
        return found;
    }

    /** A wiped founder that serves alone does not know the bucket's policy, and returns siblings. */
    private static boolean isExcused(Read read, History history) {
        return history.isOfLostBucket(read) && !history.tally().judges(LaterWritesWin.class, Excuse.CATALOGUE_MISSED);
    }

    private static void check(Write later, List<Version> siblings, String where, History history, List<String> found) {
        for (Version sibling : siblings) {
            Write shown = history.writeOf(sibling);
            long gapNanos = later.beganNanos() - datedNanos(shown);
            boolean hides = gapNanos > 0 && !history.ledger().isAltered(sibling.dot());
            long untilNanos = Math.max(
                    later.acknowledgedNanos(),
                    history.ledger().require(sibling.dot()).atNanos());
            boolean isByClocks = hides && history.times().mayReorder(gapNanos, shown.beganNanos(), untilNanos);
            if (history.tally().judges(LaterWritesWin.class, isByClocks ? Excuse.ORDERED_BY_CLOCKS : null) && hides) {
                found.add(history.ledger().require(sibling.dot()) + " hides the acknowledged " + later
                        + ", which began after it had ended: " + where);
            }
        }
    }

    /** Returns until when the write may have been dated. A node may still carry out an attempt without an answer. */
    private static long datedNanos(Write write) {
        return write.attempts().stream()
                .mapToLong(a -> a.outcome() == null
                        ? Long.MAX_VALUE
                        : Math.max(a.answeredNanos(), a.invokedNanos() + ADMISSION_NANOS))
                .max()
                .orElse(Long.MAX_VALUE);
    }
}
