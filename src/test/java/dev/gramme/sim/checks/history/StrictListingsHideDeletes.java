package dev.gramme.sim.checks.history;

import dev.gramme.model.ring.Key;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.ListedPage;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Checks that a strict listing shows no deleted key: of each key that it shows, there must be a value that no earlier
 * strict delete had seen. {@link DeletedValuesStayDeleted} says the same of reads.
 */
public final class StrictListingsHideDeletes implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (ListedPage page : history.listedPages()) {
            if (page.strict()) {
                page.page().entries().forEach(entry -> {
                    Key key = Key.of(page.range().bucket(), entry.name(), page.partitions());
                    BitSet deleted = deletedVersions(key, page, history);
                    if (!deleted.isEmpty() && !hasOtherValue(key, deleted, page, history)) {
                        found.add(page.describe() + " shows " + key + ", all of whose values were deleted before");
                    }
                });
            }
        }
        return found;
    }

    /** Returns the numbers of the versions that may not appear in a strict read at the time of the page. */
    private static BitSet deletedVersions(Key key, ListedPage page, History history) {
        BitSet deleted = new BitSet();
        for (Write delete : history.writes()) {
            if (delete.delete()
                    && StrictReadsSeeWrites.isDue(
                            page.asReadOf(key),
                            delete,
                            history,
                            excuse -> history.tally().judges(StrictListingsHideDeletes.class, excuse))) {
                deleted.or(delete.seen().versions());
            }
        }
        return deleted;
    }

    private static boolean hasOtherValue(Key key, BitSet deleted, ListedPage page, History history) {
        for (VersionLedger.KnownVersion known : history.ledger().all()) {
            if (known.key().equals(key)
                    && !known.version().content().tombstone()
                    && known.atNanos() <= page.answeredNanos()
                    && !deleted.get(known.number())) {
                return true;
            }
        }
        return false;
    }
}
