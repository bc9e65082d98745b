package dev.gramme.sim.checks.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.history.BulkDeletion;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Write;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BulkDeletesLeaveNothingTest {
    private static final Key KEY = Key.of("b", "k");
    private static final NodeId NODE = new NodeId("n1");
    private static final long SECOND = 1_000_000_000L;
    private static final int BEYOND_WINDOW = RetryWindow.DEFAULT.replacedWrites() + 1;

    private final History history = new History(3, 0);
    private final Write retried = history.write("c", KEY, false, CausalPast.NOTHING, 0);
    private final VersionSet firstAttempt = store(retried, new Dot(1, 1));
    private final VersionSet retry = store(retried, new Dot(2, 1));

    @Test
    void an_unacknowledged_duplicate_may_be_left_if_the_key_has_forgotten_its_write() {
        acknowledge(retry);
        writeAfter(history.pastOf(retry, null), BEYOND_WINDOW);

        assertThat(violationsIfLeft(firstAttempt)).isEmpty();
    }

    @Test
    void a_duplicate_must_not_be_left_while_the_key_remembers_its_write() {
        acknowledge(retry);
        writeAfter(history.pastOf(retry, null), 1);

        assertThat(violationsIfLeft(firstAttempt)).hasSize(1);
    }

    @Test
    void a_duplicate_must_not_be_left_if_no_version_of_its_write_was_replaced() {
        acknowledge(retry);
        writeAfter(CausalPast.NOTHING, BEYOND_WINDOW);

        assertThat(violationsIfLeft(firstAttempt)).hasSize(1);
    }

    @Test
    void the_acknowledged_version_must_not_be_left_however_busy_the_key_is() {
        acknowledge(retry);
        writeAfter(history.pastOf(firstAttempt, null), BEYOND_WINDOW);

        assertThat(violationsIfLeft(retry)).hasSize(1);
    }

    private VersionSet store(Write write, Dot dot) {
        Content content = Content.value(Bytes.utf8("v"), "text/plain").withIdempotencyKey(Bytes.utf8(write.name()));
        VersionSet state = new VersionSet(CausalContext.of(dot), List.of(new Version(dot, 1, content, true)));
        history.ledger().recordStored(NODE, KEY, state, SECOND, 0);
        return state;
    }

    private void acknowledge(VersionSet state) {
        Dot dot = state.siblings().getFirst().dot();
        PutOutcome written = new PutOutcome.Written(dot, 1, state.context(), NODE, 2, 0, 1, 0);
        retried.addAttempt(new Write.Attempt(NODE, 2, true, SECOND, 2 * SECOND, 0, written));
    }

    private void writeAfter(CausalPast seen, int writes) {
        for (int i = 0; i < writes; i++) {
            store(history.write("c", KEY, false, seen, 0), new Dot(3 + i, 1));
        }
    }

    private List<String> violationsIfLeft(VersionSet left) {
        BulkDeletion bulk = new BulkDeletion("d", KeyRange.all(KEY.bucket()), 2, 10 * SECOND);
        bulk.begun(10 * SECOND);
        bulk.done();
        history.add(bulk);
        FinalState finalState = new FinalState(KEY, false, left, new TreeMap<>(), List.of());
        return new BulkDeletesLeaveNothing().violations(history, List.of(finalState));
    }
}
