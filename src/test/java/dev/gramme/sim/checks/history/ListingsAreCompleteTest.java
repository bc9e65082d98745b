package dev.gramme.sim.checks.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.ListedPage;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ListingsAreCompleteTest {
    private static final Key KEY = Key.of("b", "k");
    private static final long LISTED_NANOS = 100;
    private static final long EXPIRES_MILLIS = 1;
    private static final Content EXPIRING =
            Content.value(Bytes.utf8("v"), "text/plain").withExpiry(EXPIRES_MILLIS);

    @Test
    void the_last_listing_may_show_a_value_that_expires_and_is_purged_later() {
        assertThat(violationsIfPurged(EXPIRING, LISTED_NANOS + 1)).isEmpty();
    }

    @Test
    void the_last_listing_must_not_show_a_value_that_was_purged_before() {
        assertThat(violationsIfPurged(EXPIRING, LISTED_NANOS - 1)).hasSize(1);
    }

    @Test
    void the_last_listing_must_not_show_a_tombstone_that_is_purged_later() {
        assertThat(violationsIfPurged(Content.delete(), LISTED_NANOS + 1)).hasSize(1);
    }

    /** Judges a last listing that shows a key of which nothing is left in the end. */
    private static List<String> violationsIfPurged(Content content, long purgedNanos) {
        History history = new History(3, 0);
        Dot dot = new Dot(1, 1);
        VersionSet state = new VersionSet(CausalContext.of(dot), List.of(new Version(dot, 1, content, true)));
        history.purgedStates().record(KEY, state, EXPIRES_MILLIS, purgedNanos);
        ListOutcome.Keys page = new ListOutcome.Keys(List.of(new ListOutcome.Entry(KEY.fullName(), null)), null);
        history.add(new ListedPage(
                1,
                true,
                0,
                1,
                KeyRange.all(KEY.bucket()),
                new NodeId("n1"),
                2,
                true,
                LISTED_NANOS,
                LISTED_NANOS,
                page));
        FinalState finalState = new FinalState(KEY, false, VersionSet.EMPTY, new TreeMap<>(), List.of());
        return new ListingsAreComplete().violations(history, List.of(finalState));
    }
}
