package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Stamp;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The changes that several nodes have applied, because a client or a node sent them again. Each such <em>attempt</em>
 * has a dot of its own. Only one of them acts, and whoever has seen one has seen them all. Mutable.
 */
final class Attempts {
    /** Of the changes that have left the journal, this many stay, because a stale replica may know only one attempt. */
    private static final int MAX_FORGOTTEN = 32;

    /** For each attempt, all those of its change. */
    private final NavigableMap<Dot, SortedSet<Stamp>> byDot = new TreeMap<>();

    /** Notes that these are attempts of one change. */
    void link(Collection<Stamp> attempts) {
        SortedSet<Stamp> all = new TreeSet<>(attempts);
        attempts.forEach(attempt -> all.addAll(byDot.getOrDefault(attempt.dot(), all)));
        if (all.size() > 1) {
            all.forEach(attempt -> byDot.put(attempt.dot(), all));
        }
    }

    /** Links the receipts that belong to the same change. After a day, its key may stand for another one. */
    void linkAmong(List<Receipt> receipts) {
        Map<Long, Receipt> byKey = new HashMap<>();
        for (Receipt receipt :
                receipts.stream().sorted(Comparator.comparing(Receipt::stamp)).toList()) {
            if (receipt.keyHash() != 0
                    && byKey.put(receipt.keyHash(), receipt) instanceof Receipt other
                    && other.digest() == receipt.digest()
                    && receipt.isWithinDayOf(other)) {
                link(List.of(receipt.stamp(), other.stamp()));
            }
        }
    }

    /** Returns the attempts of each change, the earliest change first. */
    List<SortedSet<Stamp>> all() {
        return byDot.entrySet().stream()
                .filter(each -> each.getKey().equals(each.getValue().first().dot()))
                .map(Map.Entry::getValue)
                .sorted(Comparator.comparing(SortedSet::first))
                .toList();
    }

    List<Dot> dotsOf(Dot attempt) {
        SortedSet<Stamp> all = byDot.get(attempt);
        return all == null ? List.of(attempt) : all.stream().map(Stamp::dot).toList();
    }

    /** Whether the dot's actor has made a later attempt of any such change. */
    boolean hasAnyAfter(Dot dot) {
        return byDot.higherKey(dot) instanceof Dot next && next.actor() == dot.actor();
    }

    /**
     * The earliest attempt acts. But one that has left the journal can't be undone, and so takes precedence.
     *
     * @param present the changes that count
     */
    boolean acts(Stamp attempt, CausalContext present, CausalContext forgotten) {
        return byDot.getOrDefault(attempt.dot(), Collections.emptySortedSet()).stream()
                .noneMatch(other -> !other.dot().equals(attempt.dot())
                        && present.covers(other.dot())
                        && (other.compareTo(attempt) < 0 || forgotten.covers(other.dot())));
    }

    /** Whether a forgotten attempt of the same change is later than a stamp. */
    boolean hasForgottenAfter(Dot attempt, Stamp stamp, CausalContext forgotten) {
        return byDot.getOrDefault(attempt, Collections.emptySortedSet()).stream()
                .anyMatch(other -> forgotten.covers(other.dot()) && other.compareTo(stamp) > 0);
    }

    /** Returns a context with all attempts of the changes of which it has one. */
    CausalContext completing(CausalContext seen) {
        List<Dot> missing = new ArrayList<>(0);
        byDot.forEach((dot, all) -> {
            if (!seen.covers(dot) && all.stream().anyMatch(other -> seen.covers(other.dot()))) {
                missing.add(dot);
            }
        });
        return seen.withDots(missing);
    }

    void dropOld(CausalContext forgotten) {
        all().reversed().stream()
                .filter(all -> all.stream().allMatch(attempt -> forgotten.covers(attempt.dot())))
                .skip(MAX_FORGOTTEN)
                .forEach(all -> all.forEach(attempt -> byDot.remove(attempt.dot())));
    }
}
