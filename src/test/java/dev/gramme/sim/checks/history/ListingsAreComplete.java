package dev.gramme.sim.checks.history;

import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.ListedPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no listing shows a key twice or out of order, and that the last ones, made when the cluster had
 * converged, show exactly the keys that have a value. Keys with a value that expires are left out, also if that value
 * was purged between the listing and the final state.
 */
public final class ListingsAreComplete implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        SortedMap<Integer, SortedSet<Key>> shown = new TreeMap<>();
        SortedMap<Key, ListedPage> shownAtLast = new TreeMap<>();
        for (ListedPage page : history.listedPages()) {
            history.tally().judged(getClass());
            List<FullName> names =
                    page.page().entries().stream().map(ListOutcome.Entry::name).toList();
            if (!names.equals(names.stream().sorted(page.range().order()).toList())) {
                found.add(page.describe() + " is out of order: " + names);
            }
            page.page().entries().forEach(entry -> {
                Key key = Key.of(page.range().bucket(), entry.name(), page.partitions());
                if (!shown.computeIfAbsent(page.listing(), listing -> new TreeSet<>())
                                .add(key)
                        || !page.covers(key)) {
                    found.add(page.describe() + " shows " + key + " twice or in the wrong place");
                }
                if (page.last()) {
                    shownAtLast.put(key, page);
                }
            });
        }
        Set<String> listedBuckets = history.listedPages().stream()
                .filter(ListedPage::last)
                .map(page -> page.range().bucket())
                .collect(Collectors.toSet());
        finalStates.stream()
                .filter(finalState -> listedBuckets.contains(finalState.key().bucket()))
                .forEach(finalState -> check(finalState, shownAtLast.get(finalState.key()), history, found));
        return found;
    }

    private static void check(
            FinalState finalState, @Nullable ListedPage shownOn, History history, List<String> found) {
        boolean expires = finalState.merged().siblings().stream()
                .anyMatch(sibling -> sibling.content().expiresMillis() != 0);
        boolean hasValue = !finalState.merged().values().isEmpty();
        boolean hadValue = hasValue
                || (shownOn != null
                        && history.purgedStates().hasExpiredValueSince(finalState.key(), shownOn.invokedNanos()));
        if (!expires && hadValue != (shownOn != null)) {
            found.add("the last listing " + (hasValue ? "misses " : "shows ") + finalState.describe(history));
        }
    }
}
