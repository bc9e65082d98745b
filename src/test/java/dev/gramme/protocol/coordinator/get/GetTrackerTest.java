package dev.gramme.protocol.coordinator.get;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.get.GetTracker.Decision;
import org.junit.jupiter.api.Test;

class GetTrackerTest {
    private final GetTracker two = GetTracker.waitingFor(2).withAsked().withAsked();

    private static VersionSet written(long actor) {
        Content content = Content.value(Bytes.utf8("v" + actor), "text/plain");
        return VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(actor, 1), 1, content));
    }

    @Test
    void r_replies_are_enough_and_are_merged() {
        GetTracker one = two.withReply(written(1));
        assertEquals(Decision.UNDECIDED, one.decision());
        GetTracker both = one.withReply(written(2));
        assertEquals(Decision.READ, both.decision());
        assertEquals(written(1).merge(written(2)), both.merged());
    }

    @Test
    void a_get_is_unavailable_when_all_have_answered_and_too_few_replies_count() {
        GetTracker refused = two.withReply(written(1)).withRefusal();
        assertEquals(Decision.UNAVAILABLE, refused.decision());
        assertEquals(Decision.UNDECIDED, refused.withAsked().decision());
    }

    @Test
    void an_empty_state_counts_as_a_reply() {
        assertEquals(
                Decision.READ,
                two.withReply(VersionSet.EMPTY).withReply(VersionSet.EMPTY).decision());
    }

    @Test
    void a_reply_without_a_request_is_rejected() {
        assertThrows(IllegalStateException.class, () -> GetTracker.waitingFor(1).withReply(VersionSet.EMPTY));
    }
}
