package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.ListedPage;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a strict listing misses no key. It must show each key that was put with a strict quorum before the page
 * was asked for, unless a delete or an expiry may have hidden it since. {@link StrictReadsSeeWrites} says the same of
 * reads.
 */
public final class StrictListingsSeeWrites implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (ListedPage page : history.listedPages()) {
            for (Write put : history.writes()) {
                if (page.strict()
                        && !put.delete()
                        && page.covers(put.key())
                        && StrictReadsSeeWrites.isDue(
                                page.asReadOf(put.key()),
                                put,
                                history,
                                excuse -> history.tally().judges(getClass(), excuse))
                        && !page.shows(put.key())
                        && !mayBeHidden(put, page, history)) {
                    found.add(page.describe() + " misses " + put.key() + " with the acknowledged " + put);
                }
            }
        }
        return found;
    }

    /** Returns whether a delete, or a value that expires, may have replaced the put by the end of this page. */
    private static boolean mayBeHidden(Write put, ListedPage page, History history) {
        return put.ttlSeconds() > 0
                || history.writes().stream()
                        .filter(later -> later.delete() || later.ttlSeconds() > 0)
                        .filter(later -> later.key().equals(put.key()))
                        .filter(later -> history.replaces(later, put) || Bucket.isLastWriteWins(put.key()))
                        .anyMatch(later -> later.attempts().stream()
                                .anyMatch(attempt -> attempt.invokedNanos() <= page.answeredNanos()));
    }
}
