package dev.gramme.protocol.strong;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gramme.model.document.Change;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Terms;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How long a key remembers its requests. */
class DecisionTest {
    private static final Key KEY = Key.of("accounts", "ann");
    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final Change ONE_MORE = Change.patch(Bytes.utf8("{\"increment\":{\"/n\":1}}"));

    private VersionSet state = VersionSet.EMPTY;
    private long counter;

    /** Carries out the requests with these numbers in one round, and returns the outcome of the last one. */
    private PutOutcome round(long seconds, int first, int last) {
        Decision decision =
                new Decision(state, new NodeId("n1"), 2, () -> new Dot(7, ++counter), START_MILLIS + 1_000 * seconds);
        PutOutcome outcome = null;
        for (int number = first; number <= last; number++) {
            Action patch = ONE_MORE.asPatch(Bytes.utf8("request " + number));
            outcome = decision.carryOut(
                    new PutCommand(KEY, CausalContext.EMPTY, 0, patch, RequestOptions.DEFAULT).withMode(Terms.NONE));
        }
        state = decision.proposal(new Ballot(1, 7, counter));
        return outcome;
    }

    private String value() {
        return Decision.versionOf(state).content().value().text();
    }

    @Test
    void a_retry_counts_once_after_thousands_of_other_requests() {
        round(0, 1, 3_000);

        round(RecentRequests.ALL_SECONDS, 1, 1);

        assertEquals("{\"n\":3000}", value());
    }

    @Test
    void the_latest_requests_are_remembered_for_a_day_and_the_others_are_dropped() {
        round(0, 1, 1_000);

        round(86_400, 1_001 - RecentRequests.LASTING, 1_000);

        assertEquals("{\"n\":1000}", value());
        assertEquals(16 * RecentRequests.LASTING, Register.of(state).requests().size());
    }

    @Test
    void a_key_refuses_requests_rather_than_forget_one_early() {
        round(0, 1, 1);
        byte[] one = Register.of(state).requests().array();
        ByteWriter full = new ByteWriter(one.length * RecentRequests.MAX_REQUESTS);
        IntStream.range(0, RecentRequests.MAX_REQUESTS).forEach(i -> full.raw(one, 0, one.length));
        state = Register.proposed(new Ballot(1, 7, 1), Decision.versionOf(state), full.toBytes());

        assertEquals(Failure.OVERLOADED, ((PutOutcome.Failed) round(1, 2, 2)).failure());
        assertInstanceOf(PutOutcome.Written.class, round(RecentRequests.ALL_SECONDS + 1, 2, 2));
    }

    @Test
    void requests_from_a_clock_that_was_far_ahead_do_not_fill_the_key() {
        round(3_600, 1, 1_000);

        round(0, 1_001, 1_001);

        assertEquals(
                16 * (RecentRequests.LASTING + 1), Register.of(state).requests().size());
    }
}
